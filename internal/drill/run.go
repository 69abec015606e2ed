package drill

import (
	"context"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"strconv"
	"time"

	"kuberow/walkthrough/play"
)

// kubeconfigVariable is set in a drill's shell. Unlike KUBECONFIG, the student has no reason to change it.
const kubeconfigVariable = "KUBEROW_DRILL_KUBECONFIG"

// Options select a drill.
type Options struct {
	Seed   string // empty for a random one
	Faults int    // at most MaxFaults; 0 lets the seed decide
}

// command returns the command line that repeats the drill.
func (o Options) command() string {
	if o.Faults == 0 {
		return "kuberow drill --seed " + o.Seed
	}
	return fmt.Sprintf("kuberow drill --seed %s --faults %d", o.Seed, o.Faults)
}

// Run starts a drill on the standard streams, and returns when the student leaves its shell.
func Run(ctx context.Context, o Options) (err error) {
	all, err := loadFaults()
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
	d, err := open(attended)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, d.desk.Close()) }()
	if err := d.breakShop(attended, choose(all, o.Seed, o.Faults)); err != nil {
		return err
	}
	result := d.check(attended)
	if !isSymptom(result) {
		return errors.Join(errors.New("could not break the shop"), result)
	}
	if err := os.Setenv(kubeconfigVariable, d.desk.Cluster().Kubeconfig()); err != nil {
		return err
	}
	ignoreInterrupts()
	s := &session{drill: d, options: o, started: time.Now(), result: result}
	return s.run(attended)
}

// Inside reports whether this process was started from a drill's shell.
func Inside() bool { return play.Inside() && os.Getenv(kubeconfigVariable) != "" }

// Check sends requests to the shop from inside a drill's shell, prints the result, and reports whether they succeeded.
func Check(ctx context.Context, out io.Writer) (bool, error) {
	c, err := newClient(os.Getenv(kubeconfigVariable))
	if err != nil {
		return false, err
	}
	result := c.check(ctx)
	if result != nil && !isSymptom(result) {
		return false, result
	}
	_, err = fmt.Fprintln(out, describe(result))
	return result == nil, err
}
