package recording

import (
	"fmt"
	"net/http"
	"strings"

	"kuberow/internal/base/screen"
)

// A command can hide a failure, as a loop does whose last round succeeds. The statuses of its writes cannot.

// CheckRejections returns the rejected writes that an update would record for the first time, apart from those of
// commands that fail. It returns an error if the file has one of them as a success.
func (f *File) CheckRejections(run *Run) (writes []string, err error) {
	results := run.results(f)
	recorded := f.compare(results).recorded
	for i, got := range results {
		for _, g := range got.requests {
			// Clients probe and retry, so a missing or outdated object is no failure.
			if got.exit != 0 || !g.isWrite() || g.exchange.Status < http.StatusBadRequest || g.exchange.isStale() {
				continue
			}
			title := screen.Plain(g.title())
			switch was := recorded[g]; {
			case was != nil && fitsStatus(was.status, g.status):
			case was != nil && strings.HasPrefix(was.status, "2"):
				message := screen.Plain(run.Hide(stringAt(g.exchange.Answered, "message")))
				return nil, fmt.Errorf("line %d: %s used to succeed, and is now rejected: %s\n"+
					"If it should be, change its status to \"< %s\"", was.head.number, title, message, g.status)
			default:
				writes = append(writes, fmt.Sprintf("line %d, %s: %s", f.commands()[i].Line, title, g.status))
			}
		}
	}
	return writes, nil
}
