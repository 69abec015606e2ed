package lesson

import (
	"context"
	"errors"
	"fmt"
	"io"
	"runtime"
	"slices"
	"strings"
	"sync/atomic"

	"kuberow/internal/base/screen"
	"kuberow/walkthrough/classroom/play"
)

// Trying a lesson: whoever writes one gives right and wrong ways through the exercise. The first is typed after all that the README has, the others on
// copies of the cluster as it was when the exercise began, which a student gets by kuberow lesson back. At first some fact must be false, after a right way none, and after a wrong way only those that lesson.yaml names.

// Entry is one way through a lesson.
type Entry struct {
	Number int
	Red    []string // the facts that end up false; nil for a right answer
	typed  []string
}

// Entries gives all ways: the right ones first.
func (l *Lesson) Entries() (all []Entry) {
	for _, solve := range l.Solve {
		all = append(all, Entry{len(all) + 1, nil, lines(solve)})
	}
	for _, w := range l.Wrong {
		all = append(all, Entry{len(all) + 1, w.Red, lines(w.Type)})
	}
	return all
}

// Follow types all that the lesson asks for, and then an entry. The error says what is not as it must be.
func (a *Attempt) Follow(ctx context.Context, e Entry, types func(line string) error) error {
	for !a.exercising() {
		step := a.step
		typed := a.typed
		if err := types(a.awaited()); err != nil {
			return err
		}
		if a.step == step && a.typed == typed {
			return fmt.Errorf("the lesson did not advance after %s; a command must end in \"# fails\" "+
				"if, and only if, it is meant to fail", a.awaited())
		}
	}
	return a.way(ctx, e, types)
}

// way types an entry, at the beginning of the exercise. However that is done, the facts must come out as they should.
func (a *Attempt) way(ctx context.Context, e Entry, types func(line string) error) error {
	if a.missing() < 0 {
		return errors.New("the exercise is already solved when it starts")
	}
	for _, line := range e.typed {
		if err := types(a.names.ReplaceContext(ctx, line)); err != nil {
			return err
		}
	}
	if e.Red != nil && a.solved {
		return errors.New("the lesson accepted a wrong answer")
	}
	var red []string
	for i, f := range a.facts {
		if !f.true {
			red = append(red, a.Checks[i].Fact)
		}
	}
	if !slices.Equal(slices.Sorted(slices.Values(red)), slices.Sorted(slices.Values(e.Red))) {
		return fmt.Errorf("failing checks: got %q, want %q", red, e.Red)
	}
	return a.Desk.Check(ctx)
}

// Again goes another way, on the cluster as it was when the exercise began. show gets all that a student would see.
func (a *Attempt) Again(ctx context.Context, e Entry, show io.Writer) error {
	b, err := a.back(ctx)
	if err != nil {
		return err
	}
	return errors.Join(b.way(ctx, e, b.types(ctx, show)), b.Desk.Close())
}

// types gives what types a line as a student would.
func (a *Attempt) types(ctx context.Context, show io.Writer) func(line string) error {
	return func(line string) error {
		words, err := play.Words(line)
		if err != nil {
			return err
		}
		output, status, err := a.Desk.Type(ctx, line)
		if err != nil {
			return err
		}
		said := a.Ran(ctx, words, status)
		fmt.Fprintf(show, "$ %s\n%s%s\n", line, strings.ReplaceAll(output, "\r\n", "\n"), said)
		if strings.Contains(said, checkerFailed) {
			return errors.New(strings.TrimSpace(said))
		}
		return nil
	}
}

// Test tries all entries of some lessons, as many lessons at a time as there are cores, and prints a line for each entry.
func Test(ctx context.Context, all []*Lesson, verbose bool, out io.Writer) error {
	turns := make(chan struct{}, runtime.GOMAXPROCS(0))
	results := make([]chan string, len(all))
	var failed atomic.Int64
	for i := range all {
		results[i] = make(chan string, 1)
	}
	go func() {
		for i, l := range all {
			turns <- struct{}{}
			go func() {
				var told strings.Builder
				failed.Add(int64(l.try(ctx, verbose, &told)))
				results[i] <- told.String()
				<-turns
			}()
		}
	}()
	for _, result := range results {
		fmt.Fprint(out, screen.Escape(<-result))
	}
	if n := failed.Load(); n > 0 {
		return fmt.Errorf("%d of the sample answers did not have the result that lesson.yaml expects; see the output above", n)
	}
	return nil
}

// try goes all ways of a lesson, and gives the number of those that fail.
func (l *Lesson) try(ctx context.Context, verbose bool, out io.Writer) (failed int) {
	a, err := l.Start(ctx, l.Name, screen.Screen{})
	if err != nil {
		fmt.Fprintf(out, "FAILED  %s\n        %v\n", l.Name, l.suggestTrust(err))
		return 1
	}
	defer a.Desk.Close()
	for _, e := range l.Entries() {
		var shown strings.Builder
		if e.Number == 1 {
			shown.WriteString(a.heading() + a.prose(a.opening) + a.task())
			err = a.Follow(ctx, e, a.types(ctx, &shown))
		} else {
			err = a.Again(ctx, e, &shown)
		}
		way := "right"
		if e.Red != nil {
			way = "wrong: " + strings.Join(e.Red, "; ")
		}
		if err == nil {
			fmt.Fprintf(out, "ok      %s %d  %s\n", l.Name, e.Number, way)
		} else {
			failed++
			fmt.Fprintf(out, "FAILED  %s %d  %s\n        %v\n", l.Name, e.Number, way, l.suggestTrust(err))
		}
		if verbose || err != nil {
			fmt.Fprintln(out, shown.String())
		}
		if !a.exercising() {
			break // there is nothing to go back to
		}
	}
	return failed
}
