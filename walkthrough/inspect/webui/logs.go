package webui

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"sync"
	"time"

	"kuberow/raftlog"
	"kuberow/sqlstore"
)

// The members' logs side by side. While somebody looks, this member asks each one a few times a second for the end of its log, and tells all
// browsers when the picture has changed. A member that does not answer keeps its lane and what it said last.
// A member whose file is next to this one is read from that file instead (memberfiles.go).

type picturedLogs struct {
	Lanes []lane `json:"lanes"` // of all members, by number; none while there is one
	// Entries says what each entry is about, by "index-term": there is only one entry of an index and a term, whoever has it.
	Entries map[string][2]string `json:"entries"`
}

type lane struct {
	ID      uint64   `json:"id"`
	Name    string   `json:"name"`
	Role    string   `json:"role"` // as the member sees itself: leader, follower, learner
	Term    uint64   `json:"term"`
	Commit  uint64   `json:"commit"`
	Applied uint64   `json:"applied"`
	Silent  bool     `json:"silent"`
	Unknown bool     `json:"unknown"` // it has no readable file, and the page cannot query members
	First   uint64   `json:"first"`   // index of the first of these
	Terms   []uint64 `json:"terms"`   // one an entry

	Overwritten []string `json:"overwritten"` // entries, by name, that stood where others are now
}

type logs struct {
	ctx     context.Context
	store   source
	excerpt func(context.Context, uint64) (*raftlog.Excerpt, error)

	mu      sync.Mutex
	looking int                // browsers
	stop    context.CancelFunc // ends follow
	heard   map[uint64]*heard
	text    []byte
	news    chan struct{} // closed when text changes
}

// heard is what a member said.
type heard struct {
	asking bool
	failed int // answers in a row that were none
	at     time.Time
	last   raftlog.Excerpt

	stopped, unknown bool // according to the members' files
}

const (
	askEvery = 250 * time.Millisecond
	patience = 3 * time.Second // after which a member counts as silent that neither answers nor refuses; one that is only slow must not flicker
)

// look has the members asked until end is called.
func (l *logs) look() (end func()) {
	if l.excerpt == nil && membersDir(l.store.Path()) == "" {
		return func() {}
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.looking++; l.looking == 1 {
		var ctx context.Context
		ctx, l.stop = context.WithCancel(l.ctx)
		for _, h := range l.heard {
			h.at = time.Now() // nobody asked meanwhile
		}
		go l.follow(ctx)
	}
	return func() {
		l.mu.Lock()
		defer l.mu.Unlock()
		if l.looking--; l.looking == 0 {
			l.stop()
		}
	}
}

// now gives the picture, nil before there is one, and what to wait for.
func (l *logs) now() ([]byte, <-chan struct{}) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.text, l.news
}

func (l *logs) follow(ctx context.Context) {
	tick := time.NewTicker(askEvery)
	defer tick.Stop()
	files := memberFiles{}
	defer files.close()
	for {
		var all []sqlstore.Member
		err := l.store.Reader().SelectContext(ctx, &all, `SELECT id, name, learner FROM raft_member ORDER BY id`)
		if err == nil {
			l.draw(all)
		}
		if err == nil && len(all) > 1 {
			l.ask(ctx, all, files.read(ctx, l.store))
		}
		select {
		case <-tick.C:
		case <-ctx.Done():
			return
		}
	}
}

// ask records what the files show, and queries each other member that has no request pending.
func (l *logs) ask(ctx context.Context, all []sqlstore.Member, files map[uint64]*memberFile) {
	if ctx.Err() != nil { // reading the files was interrupted
		return
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, m := range all {
		if f := files[m.ID]; f != nil {
			l.heard[m.ID] = &heard{at: time.Now(), last: *f.log, stopped: f.stopped}
			continue
		}
		if l.excerpt == nil {
			l.heard[m.ID] = &heard{unknown: true}
			continue
		}
		h := l.heard[m.ID]
		if h == nil {
			h = &heard{at: time.Now()}
			l.heard[m.ID] = h
		}
		if h.asking {
			continue
		}
		h.asking = true
		go func() {
			ctx, cancel := context.WithTimeout(ctx, patience)
			defer cancel()
			e, err := l.excerpt(ctx, m.ID)
			l.mu.Lock()
			defer l.mu.Unlock()
			h.asking = false
			h.failed++
			if err == nil {
				h.at, h.last, h.failed = time.Now(), *e, 0
				h.stopped = false
			}
		}()
	}
}

// draw makes the picture of what was heard.
func (l *logs) draw(all []sqlstore.Member) {
	l.mu.Lock()
	defer l.mu.Unlock()
	p := picturedLogs{Lanes: []lane{}, Entries: map[string][2]string{}}
	for _, m := range all {
		h := l.heard[m.ID]
		if len(all) < 2 || h == nil {
			continue
		}
		one := lane{ID: m.ID, Name: m.Name, Role: "follower", Term: h.last.Term, Commit: h.last.Commit, Applied: h.last.Applied, Silent: h.failed > 1 || time.Since(h.at) > patience, Terms: []uint64{},
			Overwritten: []string{}}
		one.Silent = one.Silent || h.stopped
		one.Unknown = h.unknown
		switch {
		case m.Learner:
			one.Role = "learner"
		case h.last.Leader == m.ID:
			one.Role = "leader"
		}
		for i, e := range h.last.Entries {
			if i == 0 {
				one.First = e.Index
			}
			one.Terms = append(one.Terms, e.Term)
			p.Entries[entryName(e.Index, e.Term)] = [2]string{e.Op, e.Key}
		}
		for _, e := range h.last.Overwritten {
			one.Overwritten = append(one.Overwritten, entryName(e.Index, e.Term))
			p.Entries[entryName(e.Index, e.Term)] = [2]string{e.Op, e.Key}
		}
		p.Lanes = append(p.Lanes, one)
	}
	text, err := json.Marshal(p)
	if err != nil || string(text) == string(l.text) { // there is nothing in it that cannot be encoded
		return
	}
	l.text = text
	close(l.news)
	l.news = make(chan struct{})
}

func entryName(index, term uint64) string { return fmt.Sprintf("%d-%d", index, term) }

// gist finds what a member said of an entry.
func (l *logs) gist(index, term uint64) (g raftlog.Gist, found bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, h := range l.heard {
		for _, e := range slices.Concat(h.last.Entries, h.last.Overwritten) {
			if e.Index == index && e.Term == term {
				return e, true
			}
		}
	}
	return g, false
}
