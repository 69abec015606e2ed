package ripple_test

import (
	"context"
	"fmt"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"kuberow/sqlstore"
	"kuberow/walkthrough/inspect/ripple"
)

// A command line is told of when it has settled, whatever others do; and again, whole, when it writes once more.
func TestWhatIsFollowedIsToldWhenItHasSettled(t *testing.T) {
	w := newWritten(t)
	by := func(command string, origin int64) a {
		return a{sqlstore.Request{User: "admin", Agent: "kubectl", Command: command, Verb: "create", Origin: origin}, "/registry/configmaps/default/" + command, `{"kind":"ConfigMap"}`}
	}
	slow, quick := w.write(by("slow", 0)), w.write(by("quick", 0))
	w.write(a{sqlstore.Request{User: "system:node:node-1", Agent: "kubelet"}, "/registry/leases/kube-node-lease/node-1", `{"kind":"Lease"}`}) // nobody's
	var told []string
	settled := map[int64]bool{quick: true}
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	f := ripple.Follower{
		DB: w.Reader(), Pause: time.Millisecond,
		Settled: func(_ context.Context, revision int64) (bool, error) { return settled[revision], nil },
	}
	f.Tell = func(rows []ripple.Row) error {
		told = append(told, fmt.Sprintf("%s %d", rows[0].Command, len(rows)))
		switch len(told) {
		case 1:
			settled[slow] = true
		case 2: // settled, and then it writes again
			w.write(by("slow", slow))
		case 3: // a write that comes between a look and its reading is told of, and once
			var late int64
			f.Settled = func(_ context.Context, revision int64) (bool, error) {
				if late == revision {
					w.write(by("late", late), by("last", 0))
					late = 0
				}
				return true, nil
			}
			late = w.write(by("late", 0))
		case 5:
			stop()
		}
		return nil
	}
	if err := f.Follow(ctx, slow-1); err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff([]string{"quick 1", "slow 1", "slow 2", "late 2", "last 1"}, told); diff != "" {
		t.Errorf("told (-want +got):\n%s", diff)
	}
}
