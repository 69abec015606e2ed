package page

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"html/template"
	"net/http"
	"regexp"
	"slices"
	"time"

	"kuberow/sqlstore"
	"kuberow/tables"
)

// A saved page is one file that plays without a server: the page, and the answers to all that it may ask about the command lines that are
// in it. It is for a blog, an issue, a hand-in.

// rowsSaved bounds a saved page to some megabytes. The newest command lines are in it, as many as there is room for.
const rowsSaved = 1500

// answers are what the page finds in its own file. A state holds until the next one.
type answers struct {
	Feed    *chunk             `json:"feed"`
	Ripples map[int64]*picture `json:"ripples"`
	States  map[string]states  `json:"states"` // by kind
	Rows    map[int64]*detail  `json:"rows"`
	YAML    map[int64]string   `json:"yaml"` // by row
}

type states []*state

// kindsSaved are those whose tables are in the file.
var kindsSaved = []string{"pods", "deployments", "replicasets", "services", "jobs", "configmaps", "nodes", "events"}

func (p *Page) serveSave(w http.ResponseWriter, req *http.Request) {
	ctx, cancel := context.WithTimeout(req.Context(), time.Minute)
	defer cancel()
	text, err := p.save(ctx)
	if err != nil && ctx.Err() != nil {
		const tooLong = "kuberow: saving the page took more than a minute; try again when the machine is less busy"
		http.Error(w, tooLong, http.StatusServiceUnavailable)
		return
	}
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
	for _, name := range []string{"format", "focus", "table", "object", "cause", "ripple",
		"diagnosis", "loading", "sqlresult", "sql", "imported", "page"} {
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
	whole, _ := p.feed.since(0)
	if whole == nil {
		return nil, errors.New("there is no history to save yet")
	}
	a := &answers{Ripples: map[int64]*picture{}, States: map[string]states{}, Rows: map[int64]*detail{}}
	a.YAML = map[int64]string{}
	from := len(whole.Commands)
	for rows := 0; from > 0; from-- {
		r, err := p.picture(ctx, whole.Commands[from-1].Revision)
		if gone := new(problem); errors.As(err, &gone) {
			break
		} else if err != nil {
			return nil, err
		}
		if rows += len(r.IDs); rows > rowsSaved && len(a.Ripples) > 0 {
			break
		}
		a.Ripples[r.Origin] = r
	}
	first := whole.Last
	if from < len(whole.Commands) {
		first = max(whole.First, whole.Commands[from].Revision-1)
	}
	a.Feed = &chunk{First: first, Marks: whole.Marks[first-whole.First:], Commands: whole.Commands[from:], Last: whole.Last, Whole: true}
	a.Feed.Imported = whole.Imported
	for _, r := range a.Ripples {
		if err := p.saveRows(ctx, a, r); err != nil {
			return nil, err
		}
	}
	return a, p.saveStates(ctx, a)
}

func (p *Page) saveRows(ctx context.Context, a *answers, r *picture) error {
	id := int64(0)
	for _, more := range r.IDs[:min(len(r.IDs), rowsSaved)] {
		id += more
		d, err := p.detail(ctx, id, -1)
		if err != nil {
			return err
		}
		a.Rows[id] = d
		if _, text, err := p.manifest(ctx, id); err == nil { // a deletion may have lost its object to compaction
			a.YAML[id] = text
		}
	}
	return nil
}

// saveStates saves each kind as it was whenever one of its objects had changed.
func (p *Page) saveStates(ctx context.Context, a *answers) error {
	p.turns["/state"].Lock() // dots
	defer p.turns["/state"].Unlock()
	for _, kind := range kindsSaved {
		t := tables.All()[slices.IndexFunc(tables.All(), func(t tables.Table) bool { return t.Name == kind })]
		var revisions []int64
		err := p.store.Reader().SelectContext(ctx, &revisions, `SELECT ?1 UNION SELECT mod_revision FROM kv WHERE key >= ?2 AND key < ?3 AND mod_revision > ?1 AND mod_revision <= ?4 ORDER BY 1 LIMIT ?5`,
			a.Feed.First, t.Prefix, sqlstore.PrefixEnd(t.Prefix), a.Feed.Last, rowsSaved)
		if err != nil {
			return fmt.Errorf("read the history of %s: %w", kind, err)
		}
		for _, at := range revisions {
			s, err := p.stateAt(ctx, at, kind, selection{})
			if err != nil {
				return err
			}
			s.Kinds = nil
			if kind != kindsSaved[0] { // the first has them for all
				s.Nodes, s.Log = nil, entries{}
			}
			a.States[kind] = append(a.States[kind], s)
		}
	}
	return nil
}
