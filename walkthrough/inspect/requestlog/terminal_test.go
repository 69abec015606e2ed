package requestlog_test

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"kuberow/api"
	"kuberow/walkthrough/inspect/requestlog"
)

// A program's thousands of requests do not fill the screen, nor the disk that a log is on.
func TestManyRequestsAreCounted(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		for _, all := range []bool{false, true} {
			var out told
			person := &requestlog.Terminal{Out: &out, All: all}
			for range 5000 {
				person.Served(api.Served{Resource: true, User: "test", Verb: "get", Object: "pods/default/web", Code: 200})
			}
			time.Sleep(2 * time.Second)
			text := out.text.String()
			if lines := strings.Count(text, "\n"); all && lines != 5000 || !all && lines != 1001 {
				t.Errorf("%d lines, with all: %v", lines, all)
			}
			if counted := strings.Contains(text, "and 4000 more requests"); counted == all {
				t.Errorf("the rest is counted: %v, with all: %v", counted, all)
			}
		}
	})
}
