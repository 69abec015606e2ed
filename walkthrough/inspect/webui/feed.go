package webui

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"kuberow/server/datadir"
	"kuberow/walkthrough/inspect/ripple"
)

// The feed tells how far the cluster is. For the strip of time it holds a mark for each revision, which says who wrote it and how much
// that matters, and the command lines. A hundred thousand revisions are 100 kB; what compaction forgets, it forgets, too.

// hues are the writers that have one, in the order of page.js. All others share the last.
var hues = []string{"you", "deployment-controller", "job-controller", "garbage-collector-controller", "replicaset-controller", "scheduler", "kubelet", "endpoints", "others"}

// The height of a mark.
const (
	markOther = iota
	markEvent
	markChange
	markNew
	markYours
	heights
)

// digits spell a mark.
const digits = "0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz"

// command is a command line.
type command struct {
	Revision int64  `json:"revision"` // its first
	Title    string `json:"title"`
	User     string `json:"user"`
}

// chunk is a part of the feed.
type chunk struct {
	First    int64     `json:"first"` // revision of the first mark
	Marks    string    `json:"marks"` // a space for a revision that is not kept
	Commands []command `json:"commands"`
	Origins  []int64   `json:"origins,omitempty"` // the ripples that grew
	Last     int64     `json:"last"`              // the newest revision
	Whole    bool      `json:"whole"`             // what came before is void
	Asks     bool      `json:"asks"`              // the page may ask in SQL
	Imported bool      `json:"imported"`          // the cluster is a read-only import

	Compact int64 `json:"compact,omitempty"` // earlier revisions are gone, although they may still have marks

	Server serverState `json:"server,omitempty"` // a change is sent even without a new revision

	File    *shownFile `json:"file,omitempty"`    // only with Whole; nil if the cluster's own server shows the page
	Written int64      `json:"written,omitempty"` // with a File, the time of Last in Unix milliseconds
}

type feed struct {
	store source

	mu    sync.Mutex
	all   chunk
	grown chan struct{} // closed when there is more
	turns []turn
}

// turn is which ripples grew between two revisions. The last few are kept, for those who follow.
type turn struct {
	after, last int64
	origins     []int64
}

const turnsKept = 100

// run follows the store until ctx ends.
func (f *feed) run(ctx context.Context) error {
	imported := datadir.IsImport(ctx, f.store.Reader())
	f.mu.Lock()
	f.all.Imported = imported
	f.mu.Unlock()
	for {
		f.mu.Lock()
		last := f.all.Last
		f.mu.Unlock()
		if last != 0 {
			if err := f.store.Wait(ctx, last); err != nil {
				return err
			}
		}
		first, err := firstRevision(ctx, f.store)
		if err != nil {
			return err
		}
		rows, err := redacted(ripple.Since(ctx, f.store.Reader(), max(last, first)))
		if err != nil {
			return fmt.Errorf("read what happened after revision %d: %w", last, err)
		}
		// The rows can be ahead of the source's revision, by which cached responses expire.
		if len(rows) > 0 {
			if err := f.store.Wait(ctx, rows[len(rows)-1].Revision-1); err != nil {
				return err
			}
		}
		f.add(rows)
		f.forget(first)
		select { // followers see twenty pictures a second, which is enough
		case <-ctx.Done():
			return ctx.Err()
		case <-time.After(50 * time.Millisecond):
		}
	}
}

func (f *feed) add(rows []ripple.Row) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if len(rows) == 0 {
		return
	}
	if f.all.Last == 0 {
		f.all.First, f.all.Last = rows[0].Revision, rows[0].Revision-1
	}
	marks := []byte(f.all.Marks)
	t := turn{after: f.all.Last, last: rows[len(rows)-1].Revision}
	for i := range rows {
		r := &rows[i]
		for f.all.Last+1 < r.Revision { // only heartbeats have such gaps
			marks, f.all.Last = append(marks, ' '), f.all.Last+1
		}
		marks, f.all.Last = append(marks, mark(r)), r.Revision
		election := r.Command == "" && strings.HasPrefix(r.Key, "/registry/leases/")
		if r.Foreign() && r.Origin == r.Revision && r.Agent != "node-fleet" && !election {
			f.all.Commands = append(f.all.Commands, command{r.Revision, ripple.Title(r), r.User})
		}
		if !slices.Contains(t.origins, r.Origin) {
			t.origins = append(t.origins, r.Origin)
		}
	}
	f.all.Marks = string(marks)
	if f.all.File != nil {
		f.all.Written = time.Unix(0, rows[len(rows)-1].At).UnixMilli()
	}
	f.turns = append(f.turns, t)
	f.turns = f.turns[max(0, len(f.turns)-turnsKept):]
	close(f.grown)
	f.grown = make(chan struct{})
}

// forget drops the marks up to a revision, once they are half of all. The newest stays.
func (f *feed) forget(revision int64) {
	f.mu.Lock()
	defer f.mu.Unlock()
	revision = min(revision, f.all.Last-1) // the store can be ahead
	if gone := revision + 1 - f.all.First; gone > int64(len(f.all.Marks)/2) {
		f.all.First, f.all.Marks = revision+1, strings.Clone(f.all.Marks[gone:])
		f.all.Commands = slices.DeleteFunc(slices.Clone(f.all.Commands), func(c command) bool { return c.Revision <= revision })
	}
}

func mark(r *ripple.Row) byte {
	hue := slices.Index(hues, r.Lane())
	height := markChange
	switch {
	case hue < 0, r.Cause == 0 && !r.Foreign():
		hue, height = len(hues)-1, markOther
	case r.Foreign():
		height = markYours
	case strings.HasPrefix(r.Key, "/registry/events/"):
		height = markEvent
	case r.Version <= 1:
		height = markNew
	}
	return digits[hue*heights+height]
}

// since returns what is new to a follower that knows a revision and a server's state, or nil, and what to wait for.
func (f *feed) since(revision int64, server serverState) (*chunk, <-chan struct{}) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.all.Last == 0 || revision == f.all.Last && server == f.all.Server {
		return nil, f.grown
	}
	if revision < max(f.all.First, f.turns[0].after) || revision > f.all.Last { // new here, away for too long, or of another cluster
		whole := f.all
		whole.Whole = true
		return &whole, f.grown
	}
	c := &chunk{First: revision + 1, Marks: f.all.Marks[revision+1-f.all.First:], Last: f.all.Last, Written: f.all.Written}
	c.Server = f.all.Server
	i, _ := slices.BinarySearchFunc(f.all.Commands, revision+1, func(c command, r int64) int { return int(c.Revision - r) })
	c.Commands = slices.Clone(f.all.Commands[i:])
	for _, t := range f.turns {
		if t.last > revision {
			c.Origins = append(c.Origins, t.origins...)
		}
	}
	return c, f.grown
}

// beat is how often a quiet feed writes, so that each end notices when the other is gone. See status.js.
const beat = 5 * time.Second

func (p *Page) serveFeed(w http.ResponseWriter, req *http.Request) {
	after, _ := strconv.ParseInt(req.Header.Get("Last-Event-ID"), 10, 64)
	w.Header().Set("Content-Type", "text/event-stream")
	w.Header().Set("Cache-Control", "no-store")
	to, tick := http.NewResponseController(w), time.NewTicker(beat)
	defer tick.Stop()
	fmt.Fprint(w, "retry: 1000\n\n")
	defer p.logs.look()()
	var shown []byte
	var server serverState
	var first int64
	for {
		logs, changed := p.logs.now()
		if !bytes.Equal(logs, shown) {
			fmt.Fprintf(w, "event: logs\ndata: %s\n\n", logs)
			shown = logs
		}
		c, grown := p.feed.since(after, server)
		if c != nil {
			c.Asks = p.sql != nil
			if now, err := firstRevision(req.Context(), p.store); err == nil { // the file may be gone, which c reports
				first = now
			}
			c.Compact = first
			text, err := json.Marshal(c)
			if err != nil {
				return
			}
			fmt.Fprintf(w, "id: %d\ndata: %s\n\n", c.Last, text)
			after = c.Last
			server = c.Server
		}
		if to.Flush() != nil {
			return
		}
		select {
		case <-req.Context().Done():
			return
		case <-p.ctx.Done():
			return
		case <-grown:
		case <-changed:
		case <-tick.C:
			fmt.Fprint(w, "event: beat\ndata\n\n") // a script sees neither a comment nor an event without data
		}
	}
}
