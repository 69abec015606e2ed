package webui

import (
	"context"
	"net/http"
	"path"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/jmoiron/sqlx"

	"kuberow/internal/base/screen"
	"kuberow/walkthrough/inspect/ripple"
)

// A ripple as the page draws it: the terminal's lines, and all rows by number, so that it can be painted as it was at any moment.

type picture struct {
	Origin int64  `json:"origin"`
	Title  string `json:"title"`
	User   string `json:"user"`
	By     string `json:"by"` // you, or a program
	// One for each row, in the order of writing; each says how much it is more than the one before.
	Revisions []int64  `json:"revisions"`
	IDs       []int64  `json:"ids"`
	Times     []int64  `json:"times"`   // ms; negative if a request was overtaken
	Writers   []int    `json:"writers"` // of each row, as an index of Who
	Who       []string `json:"who"`
	Lines     []line   `json:"lines"`

	Aftermath string `json:"aftermath,omitempty"` // see [ripple.Ripple.Aftermath]
}

type line struct {
	Lane    string   `json:"lane"`
	Up      int      `json:"up"` // the line that it answers; -1 for none
	Kind    string   `json:"kind"`
	Name    string   `json:"name,omitempty"` // of the first row's object
	Texts   []string `json:"texts"`          // the longest first, without the number of rows
	News    bool     `json:"news"`           // status that flows back
	New     bool     `json:"new"`
	Gone    bool     `json:"gone"`
	Failing bool     `json:"failing,omitempty"`
	Rows    []int    `json:"rows"` // numbers of rows
	More    []int    `json:"more"` // of steps and events

	Inferred bool `json:"inferred,omitempty"` // of Up
	Summary  bool `json:"summary,omitempty"`  // it stands for several lines
}

// linesKept bounds the picture: later lines share one summary, which has no edge.
const linesKept = 300

// grown has the rows of the ripple that was asked for last. They do not change, so while it grows only what is new is read: of
// ten thousand pods all would take seconds, for each row more.
type grown struct {
	mu              sync.Mutex
	origin, compact int64
	rows            []ripple.Row
}

func (g *grown) read(ctx context.Context, store source, db sqlx.QueryerContext, origin int64) ([]ripple.Row, error) {
	g.mu.Lock()
	defer g.mu.Unlock()
	compact, err := firstRevision(ctx, store)
	if err != nil {
		return nil, err
	}
	if origin != g.origin || compact != g.compact {
		g.origin, g.compact, g.rows = origin, compact, nil
	}
	last := int64(0)
	if len(g.rows) > 0 {
		last = g.rows[len(g.rows)-1].Revision
	}
	more, err := redacted(ripple.ReadAfter(ctx, db, origin, last))
	hideInCommands(ctx, more)
	g.rows = append(g.rows, more...)
	return g.rows, err
}

func (p *Page) ripple(ctx context.Context, req *http.Request) (any, error) {
	origin, err := number(req, "origin")
	if err != nil {
		return nil, err
	}
	return p.picture(ctx, origin)
}

func (p *Page) picture(ctx context.Context, origin int64) (*picture, error) {
	rows, err := p.grown.read(ctx, p.store, p.db, origin)
	if err != nil {
		return nil, err
	}
	if len(rows) == 0 {
		return nil, &problem{http.StatusNotFound, "the command at revision " + strconv.FormatInt(origin, 10) + " does not exist or has been compacted"}
	}
	r := ripple.Fold(rows)
	out := &picture{Origin: origin, Title: r.Title, User: rows[0].User, By: r.By, Lines: []line{}}
	if rows[0].Step > 0 {
		out.Title = "compacted command"
	}
	if out.Aftermath, err = r.Aftermath(ctx, p.db); err != nil {
		return nil, err
	}
	index := map[*ripple.Line]int{}
	for i, l := range r.Lines {
		if i == linesKept {
			rest := screen.Count(len(r.Lines)-i, "more line")
			out.Lines = append(out.Lines, summaryLine(r.Lines[0].Lane, rest+": see kuberow ripple --all", rest))
		}
		if i >= linesKept {
			index[l] = linesKept
			continue
		}
		one, err := p.line(ctx, l)
		if err != nil {
			return nil, err
		}
		if up, ok := index[l.Up]; ok {
			one.Up = up
		}
		index[l] = len(out.Lines)
		out.Lines = append(out.Lines, one)
	}
	stands := map[int64]bool{} // by id: the rows that lines are about
	for _, l := range r.Lines {
		for _, id := range l.Rows {
			stands[id] = true
		}
	}
	who := map[string]int{}
	var before ripple.Row
	before.At = rows[0].At
	for n := range rows {
		row := &rows[n]
		if _, ok := who[row.Lane()]; !ok {
			who[row.Lane()] = len(out.Who)
			out.Who = append(out.Who, row.Lane())
		}
		at := max(row.At, rows[0].At)
		out.Revisions = append(out.Revisions, row.Revision-before.Revision)
		out.IDs = append(out.IDs, row.ID-before.ID)
		out.Times = append(out.Times, (at-rows[0].At)/int64(time.Millisecond)-(before.At-rows[0].At)/int64(time.Millisecond))
		out.Writers = append(out.Writers, who[row.Lane()])
		before.Revision, before.ID, before.At = row.Revision, row.ID, at
		l := r.LineOf(row.Revision)
		if l == nil {
			continue
		}
		one := &out.Lines[index[l]]
		if stands[row.ID] {
			one.Rows = append(one.Rows, n)
		} else {
			one.More = append(one.More, n)
		}
	}
	return out, nil
}

func (p *Page) line(ctx context.Context, l *ripple.Line) (line, error) {
	if l.Rounds > 0 {
		texts, err := l.Texts(ctx, p.db)
		rounds := summaryLine(l.Lane, texts...)
		rounds.Inferred = l.Inferred
		return rounds, err
	}
	failing, err := p.reportsFailure(ctx, l)
	if err != nil {
		return line{}, err
	}
	texts, err := l.Texts(ctx, p.db)
	for i := range texts {
		texts[i], _, _ = strings.Cut(texts[i], " ×")
		if l.Version == 0 { // which is struck out
			texts[i] = strings.TrimSuffix(texts[i], " deleted")
		}
		if l.Reason != "" {
			texts[i] += " (" + l.Reason + ")"
		}
	}
	if l.News && l.Lane == "endpoints" && err == nil { // two controllers share the lane
		texts = append([]string{l.Kind + " " + texts[0]}, texts...)
	}
	return line{Lane: l.Lane, Up: -1, Kind: l.Kind, Texts: texts, News: l.News, New: l.Version == 1, Gone: l.Version == 0,
		Name: path.Base(l.Key), Failing: failing, Rows: []int{}, More: []int{}, Inferred: l.Inferred}, err
}

// reportsFailure ignores an error that a write only left in the status, as the fix of a stalled Deployment does.
func (p *Page) reportsFailure(ctx context.Context, l *ripple.Line) (bool, error) {
	summaries, err := p.summarize(ctx, []int64{l.ID, l.Were[0]})
	if err != nil {
		return false, err
	}
	failure := summaries[l.ID].failure
	isInText := l.Status != "" || failure == unreadable
	return failure != "" && (isInText || failure != summaries[l.Were[0]].failure), nil
}

func summaryLine(lane string, texts ...string) line {
	return line{Lane: lane, Up: -1, Texts: texts, Summary: true, Rows: []int{}, More: []int{}}
}

func number(req *http.Request, name string) (int64, error) {
	n, err := strconv.ParseInt(req.URL.Query().Get(name), 10, 64)
	if err != nil || n < 0 {
		return 0, &problem{http.StatusBadRequest, name + " must be a number"}
	}
	return n, nil
}
