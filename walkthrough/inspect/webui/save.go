package webui

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"html/template"
	"maps"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/jmoiron/sqlx"

	"kuberow/internal/base/prepared"
	"kuberow/internal/base/screen"
	"kuberow/tables"
	"kuberow/walkthrough/inspect/redact"
)

// A saved page is one file that plays without a server: the page, and the answers to all that it may ask about the command lines that are
// in it. It is for a blog, an issue, a hand-in.

// saveLimits bound a saved page. It keeps the newest part of the history, and says what it omits.
type saveLimits struct {
	rows int // of all commands together; the newest command is saved even if it has more

	// The commands, the details of their rows, and the states each get this much.
	bytes int
	time  time.Duration
}

var defaultSaveLimits = saveLimits{rows: 1500, bytes: 32 << 20, time: 20 * time.Second}

// budget is what one part of a saved page may still use.
type budget struct {
	bytes    int
	deadline time.Time
}

func (l saveLimits) start() *budget { return &budget{l.bytes, time.Now().Add(l.time)} }

func (b *budget) spent() bool { return b.bytes <= 0 || !time.Now().Before(b.deadline) }

// encode charges a response to the budget.
func (b *budget) encode(response any) (json.RawMessage, error) {
	text, err := json.Marshal(response)
	b.bytes -= len(text)
	return text, err
}

// answers are what the page finds in its own file. A state holds until the next one.
type answers struct {
	Feed    *chunk                       `json:"feed"`
	Ripples map[int64]json.RawMessage    `json:"ripples"` // each a picture
	States  map[string][]json.RawMessage `json:"states"`  // by kind, oldest first
	Rows    map[int64]json.RawMessage    `json:"rows"`    // each a detail
	YAML    map[int64]json.RawMessage    `json:"yaml"`    // by row
	Until   map[int64]int64              `json:"until"`   // by row, the revision that replaced it, if any

	Timeline   timeline `json:"timeline"`
	StatesFrom int64    `json:"statesFrom"`        // the first revision that has states
	Omitted    []string `json:"omitted,omitempty"` // each completes "It also omits"
}

func (p *Page) serveSave(w http.ResponseWriter, req *http.Request) {
	text, err := p.save(req.Context())
	if err != nil {
		http.Error(w, "kuberow: "+err.Error(), http.StatusInternalServerError)
		return
	}
	w.Header().Set("Content-Type", "text/html; charset=utf-8")
	w.Header().Set("Content-Disposition", `attachment; filename="kuberow-`+time.Now().Format("2006-01-02-1504")+`.html"`)
	_, _ = w.Write(text)
}

// body is what stands between the head and the scripts.
var body = regexp.MustCompile(`(?s)<header>.*</footer>`)

func (p *Page) save(ctx context.Context) ([]byte, error) {
	p.turns["/save"].Lock() // one at a time, because each takes megabytes
	defer p.turns["/save"].Unlock()
	found, err := p.answersToSave(ctx)
	if err != nil {
		return nil, err
	}
	text, err := json.Marshal(found) // which escapes < and >, so that no object can end the script
	if err != nil {
		return nil, fmt.Errorf("encode the saved page: %w", err)
	}
	part := func(name string) []byte {
		file, readErr := static.ReadFile("static/" + name)
		err = errors.Join(err, readErr)
		return file
	}
	var script []byte
	for _, name := range []string{"format", "theme", "requests", "timeline", "findings", "steps", "focus", "table", "object",
		"cause", "ripple", "diagnosis", "loading", "status", "sqlresult", "sql", "imported", "page"} {
		script = append(script, part(name+".js")...)
	}
	var out bytes.Buffer
	page := struct {
		Style   template.CSS
		Body    template.HTML
		Answers template.JS
		Script  template.JS
	}{template.CSS(part("page.css")), template.HTML(body.Find(part("index.html"))), template.JS(text), template.JS(script)}
	if err == nil {
		err = saved.Execute(&out, page)
	}
	return out.Bytes(), err
}

func (p *Page) answersToSave(ctx context.Context) (*answers, error) {
	found, err := p.findingsToSave(ctx)
	if err != nil {
		return nil, err
	}
	whole, _ := p.feed.since(0, stateCopy)
	if whole == nil {
		return nil, errors.New("there is no history to save yet")
	}
	known, err := redact.ReadKnown(ctx, p.store.Reader())
	if err != nil {
		return nil, err
	}
	ctx = redact.WithKnown(ctx, known)
	for key, symptom := range found.symptoms {
		found.symptoms[key] = known.Message(symptom)
	}
	whole.Commands = slices.Clone(whole.Commands) // the live page shares them
	for i, c := range whole.Commands {
		whole.Commands[i].Title = redact.SharedText(ctx, c.Title)
	}
	statements := prepared.On(p.store.Reader())
	defer statements.Close()
	// A page of its own has its own caches and locks, so browsers do not wait while it works.
	batch := newPage(ctx, p.store, Config{})
	batch.db = statements
	batch.tracer.DB = statements
	batch.limits = p.limits

	a := &answers{
		Ripples: map[int64]json.RawMessage{},
		States:  map[string][]json.RawMessage{},
		Rows:    map[int64]json.RawMessage{},
		YAML:    map[int64]json.RawMessage{},
		Until:   map[int64]int64{},
	}
	ids, err := batch.saveCommands(ctx, a, whole)
	if err != nil {
		return nil, err
	}
	failing, others, err := batch.listedRows(ctx, whole.Last, found)
	if err != nil {
		return nil, err
	}
	left := p.limits.start() // the failing objects use it first, because they are what a reader opens
	for _, rows := range [][]int64{failing, ids, others} {
		if err := batch.saveRows(ctx, a, rows, left); err != nil {
			return nil, err
		}
	}
	a.noteUnsaved(failing, "failing object")
	a.noteUnsaved(ids, "row")
	a.noteUnsaved(others, "other object")
	return a, batch.saveStates(ctx, a, found)
}

// findingsToSave returns a copy of the findings that Live shows. It has none if the diagnosis fails.
func (p *Page) findingsToSave(ctx context.Context) (findings, error) {
	p.turns["/findings"].Lock()
	defer p.turns["/findings"].Unlock()
	_, err := p.diagnosePresent(ctx)
	found := p.diagnoser.at(0, true)
	found.symptoms = maps.Clone(found.symptoms)
	return found, err
}

// saveCommands saves the newest commands and their part of the feed. It returns their rows, newest command first.
func (p *Page) saveCommands(ctx context.Context, a *answers, whole *chunk) (ids []int64, err error) {
	left := p.limits.start()
	from := len(whole.Commands)
	for ; from > 0; from-- {
		origin := whole.Commands[from-1].Revision
		var rows int // counted first, because the picture of a command that does not fit can take seconds
		const query = `SELECT count(*) FROM request JOIN kv ON kv.mod_revision = revision WHERE origin = ?`
		if err := sqlx.GetContext(ctx, p.db, &rows, query, origin); err != nil {
			return nil, fmt.Errorf("count the rows of the command at revision %d: %w", origin, err)
		}
		full := len(ids)+rows > p.limits.rows || left.spent()
		if rows == 0 || full && len(ids) > 0 { // a compacted command has no rows
			break
		}
		r, err := p.picture(ctx, origin)
		if err != nil {
			return nil, err
		}
		if a.Ripples[origin], err = left.encode(r); err != nil {
			return nil, err
		}
		id := int64(0)
		for _, more := range r.IDs {
			id += more
			ids = append(ids, id)
		}
	}
	first := whole.Last
	if from < len(whole.Commands) {
		first = max(whole.First, whole.Commands[from].Revision-1)
	}
	a.Feed = &chunk{First: first, Marks: whole.Marks[first-whole.First:], Last: whole.Last, Whole: true}
	a.Feed.Commands = whole.Commands[from:]
	a.Feed.Imported = whole.Imported
	if a.Feed.Compact, err = firstRevision(ctx, p.store); err != nil {
		return nil, err
	}
	switch {
	case len(ids) == 0 && first > whole.First:
		a.Omitted = append(a.Omitted, fmt.Sprintf("the history before revision %d", first))
	case from > 0:
		a.Omitted = append(a.Omitted, screen.Count(from, "earlier command"))
	}
	return ids, nil
}

// listedRows returns the rows of the objects that a saved page lists at its last revision. Of the events it returns
// only a page of warnings, last, because a cluster can have thousands.
func (p *Page) listedRows(ctx context.Context, revision int64, found findings) (failing, others []int64, err error) {
	kinds := found.bannerKinds()
	for _, t := range tables.All() {
		isCounted := slices.ContainsFunc(kinds, func(k bannerKind) bool { return k.name == t.Name })
		if slices.Contains(kindsSaved, t.Name) && !isCounted {
			kinds = append(kinds, bannerKind{name: t.Name, prefix: t.Prefix})
		}
	}
	var warnings []int64
	for _, k := range kinds {
		rows, err := p.living(ctx, k.prefix, revision)
		if err != nil {
			return nil, nil, err
		}
		summaries, err := p.summarize(ctx, idsOf(rows))
		if err != nil {
			return nil, nil, err
		}
		listed := 0
		for _, kv := range rows {
			namespace, _, _ := strings.Cut(strings.TrimPrefix(kv.Key, k.prefix), "/")
			isListed := slices.Contains(kindsSaved, k.name) && (selection{}).includes(namespace)
			switch fails := found.failure(kv.Key, summaries[kv.ID]) != ""; {
			case k.name == "events":
				if fails && isListed && len(warnings) < defaultPageSize {
					warnings = append(warnings, kv.ID)
				}
			case fails:
				failing = append(failing, kv.ID)
			case isListed && listed < largestPageSize:
				listed++
				others = append(others, kv.ID)
			}
		}
	}
	return append(failing, warnings...), others, nil
}

func (a *answers) unsaved(ids []int64) []int64 {
	return slices.DeleteFunc(slices.Clone(ids), func(id int64) bool { return a.Rows[id] != nil })
}

func (a *answers) noteUnsaved(ids []int64, noun string) {
	if omitted := len(a.unsaved(ids)); omitted > 0 {
		a.Omitted = append(a.Omitted, "the details of "+screen.Count(omitted, noun))
	}
}

// saveRows saves the details of as many rows as the limits allow.
func (p *Page) saveRows(ctx context.Context, a *answers, ids []int64, left *budget) error {
	ids = a.unsaved(ids)
	wanted := ids[:min(len(ids), p.limits.rows)]
	if err := p.tracer.Load(ctx, wanted); err != nil {
		return err
	}
	for _, id := range wanted {
		if left.spent() {
			break
		}
		d, err := p.detail(ctx, id, -1)
		if err != nil {
			return err
		}
		if a.Rows[id], err = left.encode(d); err != nil {
			return err
		}
		until, err := p.replacedAt(ctx, id)
		if err != nil {
			return err
		}
		if until != 0 {
			a.Until[id] = until
		}
		if _, text, err := p.manifest(ctx, id); err == nil { // a deletion may have lost its object to compaction
			a.YAML[id], _ = left.encode(text) // a string always encodes
		}
	}
	return nil
}
