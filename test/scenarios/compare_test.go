package scenarios

import (
	"errors"
	"slices"
	"strings"
	"sync"

	"k8s.io/apimachinery/pkg/types"
)

// A pair has the two control planes that are compared.
type pair struct{ upstream, own *cluster }

// An outcome has the histories of both sides. They are equal, except perhaps for the last state.
type outcome struct {
	upstream, own history
	difference    string   // from upstream's last state to kuberow's
	stalls        []string // the entries of those that upstream had on the way
}

// compare runs a plan on both sides, one command at a time, until their states differ.
func (p pair) compare(commands plan) (o outcome, err error) {
	namespace := newNamespace()
	theirs, err := p.upstream.newWorld(namespace)
	if err != nil {
		return o, err
	}
	defer theirs.close()
	ours, err := p.own.newWorld(namespace)
	if err != nil {
		return o, err
	}
	defer ours.close()
	phase := func(lines []string, most int) {
		end := len(o.own) + most
		for _, line := range lines {
			if err == nil && o.difference == "" && len(o.own) < end {
				err = o.advance(theirs, ours, line)
			}
		}
	}
	phase(commands.start, len(commands.start))
	phase(commands.random, *steps)
	phase(commands.finish, len(commands.finish))
	return o, err
}

// confirmStall returns the entry of the stall that explains why upstream's world differs from a step, or "".
func (w *world) confirmStall(with step, difference string) (string, error) {
	responsesDiffer := strings.Contains(difference, " "+responsePrefix) // no sync can change that
	if difference == "" || responsesDiffer || !w.cluster.isUpstream {
		return "", nil
	}
	for _, s := range stalls {
		if !s.when.MatchString(with.command + "\n" + difference) {
			continue
		}
		switch equal, err := w.catchesUp(s, with); {
		case err != nil:
			return "", err
		case equal:
			return s.entry, nil
		}
	}
	return "", nil
}

// catchesUp reports whether a world reaches the state of a step after a harmless edit of an object.
func (w *world) catchesUp(s stall, with step) (equal bool, err error) {
	if len(w.list(s.resource)) == 0 {
		return false, nil
	}
	for _, edit := range []string{"metadata: {annotations: {sync: now}}", "metadata: {annotations: {sync: null}}"} {
		if _, err := w.sendPatch(types.MergePatchType, s.resource, s.name, edit); err != nil {
			return false, err
		}
	}
	w.touch()
	err = settle(func() bool {
		equal = slices.Equal(w.state(with.response()), with.state)
		return equal
	}, w)
	return equal, err
}

func (o *outcome) advance(theirs, ours *world, line string) error {
	ourResponse, err := ours.do(line, "")
	if err != nil || ourResponse == noEffect {
		return err
	}
	theirResponse, err := theirs.do(line, ourResponse)
	if err != nil {
		return err
	}
	var want, got []string
	err = settle(func() bool {
		want = theirs.state(theirResponse)
		got = ours.state(ourResponse)
		return slices.Equal(want, got)
	}, theirs, ours)
	if err != nil {
		return err
	}
	entry, err := theirs.confirmStall(step{line, got}, delta(want, got))
	if entry != "" {
		o.stalls = append(o.stalls, entry)
		want = got
	}
	o.upstream = append(o.upstream, step{line, want})
	o.own = append(o.own, step{line, got})
	o.difference = delta(want, got)
	return err
}

// reproduces reports whether a cluster goes through a history in any of several attempts, which run in growing batches.
func (c *cluster) reproduces(h history, attempts int) (bool, error) {
	for size := 2; attempts > 0; size *= 3 {
		differences := make([]string, min(size, attempts))
		attempts -= size
		err := concurrently(len(differences), func(i int) (err error) {
			differences[i], err = c.replay(h)
			return err
		})
		if err != nil || slices.Contains(differences, "") {
			return err == nil, err
		}
	}
	return false, nil
}

func concurrently(count int, do func(int) error) error {
	errs := make([]error, count)
	var running sync.WaitGroup
	for i := range count {
		running.Go(func() { errs[i] = do(i) })
	}
	running.Wait()
	return errors.Join(errs...)
}
