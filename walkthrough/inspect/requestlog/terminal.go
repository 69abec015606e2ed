// Package requestlog shows in the terminal of kuberow serve what people do to the
// cluster, and what that causes.
//
// Purpose: one line for each request of a person or a foreign client, and when its ripple has settled one more: One
// kubectl apply, 34 rows. Why this shape: the API server tells of each request at its end, from
// many goroutines; a ripple is waited for in a goroutine of its own, once for all requests of a command line. The
// hardest part: a command line that writes again after its ripple had settled, such as kubectl edit; it is told of again, whole.
// Nothing can be lost: all of it is in the file, and kuberow history and kuberow ripple tell it later.
package requestlog

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"strings"
	"sync"
	"time"

	"github.com/jmoiron/sqlx"
	"golang.org/x/time/rate"
	"k8s.io/apiserver/pkg/authentication/user"

	"kuberow/api"
	"kuberow/internal/base/screen"
	"kuberow/walkthrough/inspect/ripple"
)

// Cluster is what the terminal needs of the running cluster.
type Cluster interface {
	Settled(ctx context.Context, revision int64) error
	Database() *sqlx.DB
}

// Terminal writes lines to Out.
type Terminal struct {
	Out    io.Writer
	All    bool // also those of the system, and what is no resource
	Screen screen.Screen

	mu      sync.Mutex
	cluster Cluster
	ctx     context.Context
	waiting map[int64]bool // origins whose ripple somebody waits for
	pace    *rate.Limiter  // of the ripples that are told
	lines   *rate.Limiter  // of the requests that are told
	more    int            // requests since the last line that were not
}

// ripplesPerSecond is faster than people type. Of a program that writes without end nobody would read all
// ripples, and to read them out of the file would take more time than its writes.
const ripplesPerSecond, ripplesAtOnce = 2, 10

// linesPerSecond is more than a screen has. A program under test makes thousands, and their lines would cost it time and fill the disk with a log that
// nobody reads: the rest is counted.
const linesPerSecond, linesAtOnce = 100, 1000

// Follow begins to tell of ripples, until ctx ends. Requests before it are told without them.
func (t *Terminal) Follow(ctx context.Context, c Cluster) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.ctx, t.cluster, t.waiting, t.pace = ctx, c, map[int64]bool{}, rate.NewLimiter(ripplesPerSecond, ripplesAtOnce)
}

// Served tells of a request.
func (t *Terminal) Served(r api.Served) {
	foreign := (!strings.HasPrefix(r.User, "system:") || r.User == user.Anonymous) && r.Resource && r.Verb != "watch"
	foreign = foreign || r.Agent == api.ProposalAgent && r.Revision != 0 // a refusal has a log line, with its reason
	if !foreign && !t.All {
		return
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.lines == nil {
		t.lines = rate.NewLimiter(linesPerSecond, linesAtOnce)
	}
	if t.All || t.lines.Allow() {
		text := line(&r, t.Screen.Width) + reason(&r, t.Screen.Width)
		if r.Exchange != nil {
			text += exchange(&r, t.Screen.Terminal)
		}
		fmt.Fprintln(t.Out, text)
	} else if t.more++; t.more == 1 {
		time.AfterFunc(time.Second, t.tellMore)
	}
	election := r.Command == "" && strings.HasPrefix(r.Object, "leases/")
	if r.Revision != 0 && foreign && !election && t.cluster != nil && !t.waiting[r.Origin] && t.pace.Allow() {
		t.waiting[r.Origin] = true
		go t.tell(r.Origin)
	}
}

// tellMore says how many requests had no line.
func (t *Terminal) tellMore() {
	t.mu.Lock()
	defer t.mu.Unlock()
	fmt.Fprintf(t.Out, "          and %d more requests; writes are in the request table, and kuberow serve -v logs all\n", t.more)
	t.more = 0
}

// indent aligns a text with the status of the request above it.
const indent = "          "

// longestRefusal keeps a message to a few lines. The client has all of it.
const longestRefusal = 300

// longestClient bounds the name of a program, which may call itself what it likes.
const longestClient = 40

// line is a request: 12:03:04  201  create  deployments/default/web  by kubectl create, 12 ms, revision 37. Where there
// is less room it keeps the revision, which kuberow ripple takes.
func line(r *api.Served, width int) string {
	client := r.Command
	if client == "" {
		client, _, _ = strings.Cut(r.Agent, "/")
	}
	request := screen.Plain(fmt.Sprintf("%s  %d  %-6s  %s", r.At.Format("15:04:05"), r.Code, r.Verb, r.Object))
	by := "  by " + screen.Cut(screen.Plain(client), longestClient)
	if r.Revision == 0 {
		return screen.Fit(width, fmt.Sprintf("%s%s, %d ms", request, by, r.Took.Milliseconds()), request+by, request)
	}
	revision := fmt.Sprintf("revision %d", r.Revision)
	return screen.Fit(width, fmt.Sprintf("%s%s, %d ms, %s", request, by, r.Took.Milliseconds(), revision), request+by+", "+revision, request+"  "+revision)
}

// reason follows the line of a refused write, unless its status says it all. A log keeps one line for each request.
func reason(r *api.Served, width int) string {
	if r.Refusal == "" || r.Code == http.StatusConflict || r.Code == http.StatusNotFound && r.Verb != "create" {
		return ""
	}
	text := screen.Cut(screen.Plain(r.Refusal), longestRefusal)
	if width == 0 {
		return ": " + text
	}
	return "\n" + screen.Wrap(text, indent, width)
}

// pause is how long a command line may take from one write to the next and still be told of once.
const pause = 100 * time.Millisecond

// maxPauses bounds the wait for a ripple that keeps growing, as that of a hot loop does.
const maxPauses = 50

// tell says what a ripple came to, once it has settled and its command line has written no more.
func (t *Terminal) tell(origin int64) {
	summary, err := t.settled(origin)
	t.mu.Lock()
	defer t.mu.Unlock()
	delete(t.waiting, origin)
	if err != nil || summary == "" {
		return
	}
	text := screen.Wrap(summary, indent, t.Screen.Width)
	if t.Screen.Color {
		text = "\x1b[1m" + text + "\x1b[0m"
	}
	fmt.Fprintln(t.Out, text)
}

func (t *Terminal) settled(origin int64) (summary string, err error) {
	for before, now, round := -1, 0, 0; before != now && round < maxPauses; round++ {
		if err := t.cluster.Settled(t.ctx, origin); err != nil {
			return "", err
		}
		select {
		case <-t.ctx.Done():
			return "", t.ctx.Err()
		case <-time.After(pause):
		}
		before = now
		const newest = `SELECT coalesce(max(revision), 0) FROM request WHERE origin = ?` // a count would read every row
		if err := t.cluster.Database().GetContext(t.ctx, &now, newest, origin); err != nil {
			return "", err
		}
	}
	return ripple.Summary(t.ctx, t.cluster.Database(), origin)
}
