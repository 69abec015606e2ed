package optest

import (
	"strings"
	"testing"
	"time"

	"kuberow/api/traffic"
)

func TestAnExpiredWatchMustBeReopened(t *testing.T) {
	// In events, + opens a watch of pods, - closes one, and ! is the expiry.
	for name, c := range map[string]struct {
		events    string
		lasting   int
		ignore    string
		abandoned bool
	}{
		"not reopened":            {events: "+!-", lasting: 1, abandoned: true},
		"one of two":              {events: "++!--+", lasting: 2, abandoned: true},
		"reopened":                {events: "+!-+", lasting: 1},
		"reopened before closing": {events: "+!+-", lasting: 1},
		"reopened, then closed":   {events: "+!-+-", lasting: 1},
		"missed no event":         {events: "+!", lasting: 1},
		"closed without expiry":   {events: "+-", lasting: 1},
		"temporary":               {events: "++!--+", lasting: 1},
		"ignored":                 {events: "+!-", lasting: 1, ignore: "watch pods"},
	} {
		r := &run{test: &test{ignored: matcher([]string{c.ignore})}, lastingWatches: map[string]int{"pods": c.lasting}}
		r.watches = newWatchSet()
		pods := &traffic.Request{Resource: "pods"}
		for _, event := range c.events {
			switch event {
			case '+':
				r.watches.opened(pods)
			case '-':
				r.watches.closed(pods)
			case '!':
				r.watches.expire(time.Time{})
			}
		}
		got := strings.Join(r.abandonedWatches(), "\n")
		if strings.HasPrefix(got, "watch pods: expired") != c.abandoned {
			t.Errorf("%s: got %q", name, got)
		}
		waits := r.watches.relisting(time.Time{}.Add(time.Second))
		if c.abandoned && !waits || r.watches.relisting(time.Time{}.Add(relistTime)) {
			t.Errorf("%s: the run must wait for a replacement, for a limited time", name)
		}
	}
}
