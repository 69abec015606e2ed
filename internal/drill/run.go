package drill

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"strconv"
	"time"

	"kuberow/walkthrough/play"
)

// Options select a drill.
type Options struct {
	Seed   string // empty for a random one
	Faults int    // at most MaxFaults; 0 lets the seed decide
	Admin  bool   // break the cluster, and not the shop's objects
	Dir    string // where to keep the drill, or resume it from; empty for a temporary one
}

// command returns the command line that repeats the drill.
func (o Options) command() string {
	if o.Faults == 0 {
		return o.levelCommand() + " --seed " + o.Seed
	}
	return fmt.Sprintf("%s --seed %s --faults %d", o.levelCommand(), o.Seed, o.Faults)
}

// levelCommand returns the command line that starts another drill of the same level.
func (o Options) levelCommand() string {
	if o.Admin {
		return "kuberow drill --level admin"
	}
	return "kuberow drill"
}

// Run starts a drill on the standard streams, and returns when the student leaves its shell.
func Run(ctx context.Context, o Options) (err error) {
	all, err := loadFaults(o.Admin)
	if err != nil {
		return err
	}
	if o.Seed == "" {
		o.Seed = strconv.Itoa(1 + rand.IntN(999_999))
	}
	fmt.Printf("Starting the drill with seed %s...\n\n", o.Seed)
	attended, stop := play.Attended(ctx) // once the shell runs, Ctrl-C is for the commands in it
	defer stop()
	ignoreInterrupts := context.AfterFunc(ctx, stop)
	faults := choose(all, o.Seed, o.Faults)
	if s, err := resume(attended, o, faults); err != nil {
		return err
	} else if s != nil {
		ignoreInterrupts()
		return errors.Join(s.run(attended), s.desk.Close())
	}
	d, err := open(attended, o)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, d.desk.Close()) }()
	if err := d.breakShop(attended, faults); err != nil {
		return err
	}
	result := d.check(attended)
	if !isSymptom(result) {
		return errors.Join(errors.New("could not break the shop"), result)
	}
	ignoreInterrupts()
	s := &session{drill: d, options: o, started: time.Now(), result: result}
	if err := s.save(); err != nil {
		return err
	}
	return s.run(attended)
}
