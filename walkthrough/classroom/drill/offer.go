package drill

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"

	"kuberow/internal/base/screen"
	"kuberow/walkthrough/classroom/play"
)

// A drill on a terminal is kept until it is solved or given up. With piped input, every run starts a new one.

// chooseAttempt offers the latest unfinished drill that fits o. It returns that drill's options, or o with a new
// directory. Dir stays empty if nothing can be saved.
func chooseAttempt(ctx context.Context, o Options) (Options, error) {
	home, err := play.AttemptsHome("drills")
	if err != nil {
		play.WarnUnsaved(err)
		return o, nil
	}
	if saved, found := findUnfinished(home, o); found {
		fmt.Printf("You have not finished the drill with seed %s. Press Enter to resume it.\n", saved.Seed)
		if !screen.Confirm(ctx, os.Stdin, os.Stdout, "Delete it and start a new one?") {
			return saved, ctx.Err()
		}
		if !play.AttemptAt(saved.Dir).Closed() {
			return o, errors.New("that drill is now open in another terminal")
		}
		if err := play.DiscardAttempt(saved.Dir); err != nil {
			return o, err
		}
	}
	o.Dir, err = os.MkdirTemp(home, "drill-")
	return o, err
}

func findUnfinished(home string, o Options) (Options, bool) {
	dirs := play.ClosedAttempts(home)
	slices.SortFunc(dirs, func(a, b string) int { return lastRan(b).Compare(lastRan(a)) })
	for _, dir := range dirs {
		var saved savedDrill
		err := savedFile.Read(dir, &saved)
		anyDrill := o.Seed == "" && o.Faults == 0
		sameDrill := o.Faults == saved.Faults && (o.Seed == "" || o.Seed == saved.Seed)
		switch {
		case errors.Is(err, os.ErrNotExist):
			if !lastRan(dir).IsZero() { // it was killed during its setup
				_ = play.DiscardAttempt(dir) // the next start tries again
			}
		case err != nil:
			fmt.Fprintln(os.Stderr, "kuberow: warning: a saved drill cannot be resumed:", err)
		case saved.Admin == o.Admin && (anyDrill || sameDrill):
			return Options{Seed: saved.Seed, Faults: saved.Faults, Admin: saved.Admin, Dir: dir}, true
		}
	}
	return Options{}, false
}

// closeAttempt keeps or discards the directory from chooseAttempt, after the cluster has stopped.
func (s *session) closeAttempt() error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.finished {
		return play.DiscardAttempt(s.options.Dir)
	}
	fmt.Printf("Your work is saved. To resume, run: %s\n", s.options.levelCommand())
	return nil
}
