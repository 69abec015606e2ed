package drill

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"strconv"
	"time"

	"kuberow/internal/base/screen"
	"kuberow/walkthrough/classroom/play"
)

// Options select a drill.
type Options struct {
	Seed   string // empty for a random one
	Faults int    // at most MaxFaults; 0 lets the seed decide
	Admin  bool   // break the cluster, and not the shop's objects
	Dir    string // where to keep the drill, or resume it from; if empty, Run chooses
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
	personal := o.Dir == "" && screen.Of(os.Stdin).Terminal && screen.Of(os.Stdout).Terminal
	if personal {
		if o, err = chooseAttempt(ctx, o); err != nil {
			return err
		}
	}
	if o.Seed == "" {
		o.Seed = strconv.Itoa(1 + rand.IntN(999_999))
	}
	verb := "Starting"
	if o.Dir != "" && !lastRan(o.Dir).IsZero() {
		verb = "Resuming"
	}
	fmt.Printf("%s the drill with seed %s...\n\n", verb, o.Seed)
	attended, stop := play.Attended(ctx) // once the shell runs, Ctrl-C is for the commands in it
	defer stop()
	ignoreInterrupts := context.AfterFunc(ctx, stop)
	faults := choose(all, o.Seed, o.Faults)
	s, err := resume(attended, o, faults)
	if err == nil && s == nil {
		s, err = begin(attended, o, faults)
	}
	if err != nil {
		return err
	}
	ignoreInterrupts()
	if err := errors.Join(s.run(attended), s.desk.Close()); err != nil || !personal || o.Dir == "" {
		return err
	}
	return s.closeAttempt()
}

// begin starts a new cluster, and breaks it.
func begin(ctx context.Context, o Options, faults []fault) (_ *session, err error) {
	d, err := open(ctx, o)
	if err != nil {
		return nil, err
	}
	defer func() {
		if err != nil {
			err = errors.Join(err, d.desk.Close())
		}
	}()
	if err := d.breakShop(ctx, faults); err != nil {
		return nil, err
	}
	result := d.check(ctx)
	if !isSymptom(result) {
		return nil, errors.Join(errors.New("could not break the shop"), result)
	}
	s := &session{drill: d, options: o, started: time.Now(), result: result}
	return s, s.save()
}
