package webui

import (
	"context"
	"crypto/rand"
	"crypto/subtle"
	"embed"
	"encoding/json"
	"errors"
	"fmt"
	"html/template"
	"io/fs"
	"net/http"
	"strings"
	"sync"
	"time"

	"github.com/jmoiron/sqlx"

	"kuberow/api"
	"kuberow/raftlog"
	"kuberow/sqlstore"
	"kuberow/sqlstore/cache"
	"kuberow/walkthrough/inspect/ripple"
	"kuberow/walkthrough/manual"
)

//go:embed static
var static embed.FS

// Page serves one cluster.
type Page struct {
	store source
	sql   *sqlx.DB // nil for a class, which may not ask
	ctx   context.Context
	feed  feed
	dots  dots
	grown grown
	logs  logs

	diagnoser diagnoser

	turns map[string]*sync.Mutex // by path: who asks for a large ripple keeps nobody from the rest

	db     sqlx.QueryerContext // the store's reader; while saving, its prepared statements
	tracer ripple.Tracer       // only saving loads rows into it
	limits saveLimits

	// lastTables is by kind, and nil unless states are being saved. Each shares most rows with the one before it.
	lastTables map[string]renderedTable
	// allSummaries is nil at the same times. A table needs the summary of every row, not only those of its page.
	allSummaries map[int64]summary

	kubeconfig string                       // for logs; "" for a class
	summaries  *cache.Cache[int64, summary] // by kv.id
	rendered   *cache.Cache[int64, []byte]  // table cells by kv.id
	changes    *cache.Cache[int64, string]  // see change

	mu      sync.Mutex
	answers map[string]answer // by cacheKey; those of a revision do not change
	cached  int               // bytes in answers
	link    string            // the key that the next visitor may bring; "" for a class
	visitor string            // what the cookies of those who did hold
	newLink func(key string)
}

// Config says what a page shows, and to whom.
type Config struct {
	Store *sqlstore.Store
	// SQL is a read-only connection for the questions of the page's owner; nil for none.
	SQL *sqlx.DB
	// Excerpt asks a member for the end of its log; nil where there is one member for good.
	Excerpt func(ctx context.Context, member uint64) (*raftlog.Excerpt, error)
	// Link is told the key of each new link: http://ADDRESS/?key=KEY works once. nil lets everybody in.
	Link func(key string)
	// Kubeconfig is the path of the credentials for reading container logs. Logs also need SQL to be set.
	Kubeconfig string
	// Private names files that Class must not offer, even as copies. It is for those that their contents do not give
	// away, such as a token file with short tokens.
	Private []string
	// Copy is set if Store is a read-only copy, such as a submission's. The page then does not call it live.
	Copy bool
}

// New makes a page. It follows the store until ctx ends.
func New(ctx context.Context, c Config) *Page {
	p := newPage(ctx, storeSource{c.Store}, c)
	if c.Copy {
		go func() { _ = p.feed.run(ctx) }() // the page keeps what was read
		return p
	}
	p.feed.setServer(stateRunning)
	go p.feed.runOnServer(ctx)
	return p
}

// newPage returns a page whose feed the caller must run.
func newPage(ctx context.Context, from source, c Config) *Page {
	p := &Page{ctx: ctx, store: from, sql: c.SQL, newLink: c.Link, answers: map[string]answer{}, feed: feed{store: from, grown: make(chan struct{})}, dots: dots{byID: map[int64]dot{}},
		turns: map[string]*sync.Mutex{"/ripple": {}, "/state": {}, "/row": {}, "/entry": {}, "/save": {},
			"/object": {}, "/podlogs": {}, "/sql": {}, "/diagnosis": {}, "/findings": {}, "/version": {}},
		summaries: cache.New[int64, summary](cacheBytes), rendered: cache.New[int64, []byte](cacheBytes),
		changes: cache.New[int64, string](cacheBytes),
		logs:    logs{ctx: ctx, store: from, excerpt: c.Excerpt, heard: map[uint64]*heard{}, news: make(chan struct{})}}
	p.db = from.Reader()
	p.tracer.DB = p.db
	p.diagnoser.past = cache.New[int64, findings](cacheBytes)
	p.limits = defaultSaveLimits
	if c.SQL != nil {
		p.kubeconfig = c.Kubeconfig
	}
	if c.Link != nil {
		p.visitor = rand.Text()
		p.printLink()
	}
	return p
}

func (p *Page) printLink() {
	p.link = rand.Text()
	p.newLink(p.link)
}

// Files returns the HTML, scripts and styles of the page.
func Files() fs.FS {
	files, err := fs.Sub(static, "static")
	if err != nil {
		panic(err) // the directory is part of the program
	}
	return withResultViewer{files}
}

// withResultViewer adds the script and the styles that the SQL box shares with the book.
type withResultViewer struct{ fs.FS }

func (w withResultViewer) Open(name string) (fs.File, error) {
	if name == "results.js" || name == "results.css" {
		return manual.OpenStatic(name)
	}
	return w.FS.Open(name)
}

// Handler answers browsers.
func (p *Page) Handler() http.Handler {
	mux := http.NewServeMux()
	mux.Handle("GET /", http.FileServerFS(Files()))
	manual.AddRoutes(mux, p.sql != nil)
	mux.HandleFunc("GET /feed", p.serveFeed)
	mux.HandleFunc("GET /save", p.serveSave)
	for path, f := range map[string]func(context.Context, *http.Request) (any, error){"ripple": p.ripple, "state": p.state, "row": p.row, "entry": p.entry} {
		mux.HandleFunc("GET /"+path, p.serve(f))
	}
	mux.HandleFunc("GET /object", p.serve(p.object))
	mux.HandleFunc("GET /diagnosis", p.serve(p.diagnosis))
	mux.HandleFunc("GET /findings", p.serve(p.findings))
	mux.HandleFunc("GET /version", p.serve(p.version))
	if p.kubeconfig != "" {
		mux.HandleFunc("GET /podlogs", p.serve(p.podLogs))
	}
	if p.sql != nil {
		mux.HandleFunc("POST /sql", p.serveSQL)
	}
	return headers(p.guard(mux))
}

// headers keep the page to itself: it loads nothing from elsewhere, and nobody shows it inside of another.
func headers(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, req *http.Request) {
		h := w.Header()
		h.Set("Content-Security-Policy", "default-src 'none'; script-src 'self'; style-src 'self' 'unsafe-inline'; connect-src 'self'; img-src data:; frame-ancestors 'none'; base-uri 'none'; form-action 'none'")
		h.Set("X-Content-Type-Options", "nosniff")
		h.Set("Referrer-Policy", "no-referrer")
		h.Set("Cross-Origin-Resource-Policy", "same-origin")
		next.ServeHTTP(w, req)
	})
}

// guard lets in who followed a link. Every page that a browser shows can send requests to this machine, so they must name it
// as it names itself (a name can be made to mean 127.0.0.1), and carry a cookie that browsers send from here alone.
func (p *Page) guard(next http.Handler) http.Handler {
	if p.newLink == nil {
		return next
	}
	origin := http.NewCrossOriginProtection()
	return http.HandlerFunc(func(w http.ResponseWriter, req *http.Request) {
		if !api.Loopback(req.Host) || origin.Check(req) != nil {
			http.Error(w, "kuberow: the web UI accepts only same-origin requests to localhost", http.StatusForbidden)
			return
		}
		name := "kuberow-" + req.Host[strings.LastIndexByte(req.Host, ':')+1:] // cookies do not tell ports apart
		if key := req.URL.Query().Get("key"); req.URL.Path == "/" && key != "" && p.takes(key) {
			http.SetCookie(w, &http.Cookie{Name: name, Value: p.visitor, Path: "/", HttpOnly: true, SameSite: http.SameSiteStrictMode})
			http.Redirect(w, req, "/", http.StatusSeeOther)
			return
		}
		if c, err := req.Cookie(name); err != nil || subtle.ConstantTimeCompare([]byte(c.Value), []byte(p.visitor)) != 1 {
			http.Error(w, "kuberow: open the latest link that kuberow printed; each link works only once", http.StatusUnauthorized)
			return
		}
		next.ServeHTTP(w, req)
	})
}

// takes says whether a key is that of the link, and makes the next one.
func (p *Page) takes(key string) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	if subtle.ConstantTimeCompare([]byte(key), []byte(p.link)) != 1 {
		return false
	}
	p.printLink()
	return true
}

// An answer is kept for the next browser that asks.
type answer struct {
	text []byte

	// When it was made: the store's revisions, and the number of diagnoses.
	at, compact, diagnoses int64
}

// The cache is cleared when it reaches either limit.
const (
	answersKept = 500
	cacheBytes  = 16 << 20
)

// cacheEntryBytes estimates what an entry of a row cache costs besides its text.
const cacheEntryBytes = 160

// cacheKey identifies a response by the parameters that the routes read.
func cacheKey(req *http.Request) string {
	parts, query := []string{req.URL.Path}, req.URL.Query()
	for _, name := range []string{"id", "beside", "origin", "at", "kind", "index", "term", "namespace", "filter", "page", "rows", "sort", "live", "key"} {
		parts = append(parts, query.Get(name))
	}
	return fmt.Sprintf("%q", parts)
}

// answerTime bounds an answer. The ripple of ten thousand pods takes a busy machine more than ten seconds.
const answerTime = time.Minute

// A problem is for the person: the status, and what to do.
type problem struct {
	status int
	text   string
}

// Error implements error.
func (p *problem) Error() string { return p.text }

// serve answers with JSON. Thirty browsers that ask for the same make one answer.
func (p *Page) serve(f func(context.Context, *http.Request) (any, error)) http.HandlerFunc {
	return func(w http.ResponseWriter, req *http.Request) {
		w.Header().Set("Cache-Control", "no-store") // a browser would keep a 410 for good
		text, err := p.answer(req, f)
		if err != nil {
			status, wrong := http.StatusInternalServerError, new(problem)
			if errors.As(err, &wrong) {
				status = wrong.status
			}
			http.Error(w, err.Error(), status)
			return
		}
		w.Header().Set("Content-Type", "application/json")
		_, _ = w.Write(text)
	}
}

func (p *Page) answer(req *http.Request, f func(context.Context, *http.Request) (any, error)) ([]byte, error) {
	turn := p.turns[req.URL.Path]
	turn.Lock()
	defer turn.Unlock()
	key, now := cacheKey(req), p.store.Revision()
	compact, err := firstRevision(req.Context(), p.store)
	if err != nil {
		return nil, err
	}
	diagnoses := p.diagnoser.runs.Load()
	p.mu.Lock()
	a, ok := p.answers[key]
	p.mu.Unlock()
	ok = ok && a.compact == compact
	switch req.URL.Path {
	case "/entry", "/podlogs", "/findings": // these change without a new revision
		ok = false
	case "/state":
		ok = ok && a.diagnoses == diagnoses
	case "/ripple", "/object", "/diagnosis": // these grow; all others belong to one revision
		ok = ok && a.at == now
	}
	if ok {
		return a.text, nil
	}
	ctx, cancel := context.WithTimeout(req.Context(), answerTime)
	defer cancel()
	what, err := f(ctx, req)
	if err != nil {
		return nil, err
	}
	text, err := json.Marshal(what)
	if err != nil {
		return nil, fmt.Errorf("encode the response: %w", err)
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	if old, ok := p.answers[key]; ok {
		p.cached -= len(key) + len(old.text)
	}
	size := len(key) + len(text)
	if len(p.answers) >= answersKept || p.cached+size > cacheBytes {
		clear(p.answers)
		p.cached = 0
	}
	p.cached += size
	p.answers[key] = answer{text, now, compact, diagnoses}
	return text, nil
}

// saved is a page with its answers inside.
var saved = template.Must(template.New("saved").Parse(`<!doctype html>
<html lang="en">
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta http-equiv="Content-Security-Policy" content="default-src 'none'; script-src 'unsafe-inline'; style-src 'unsafe-inline'">
<title>kuberow</title>
<style>{{.Style}}</style>
{{.Body}}
<script>const SAVED = {{.Answers}}</script>
<script>{{.Script}}</script>
`))
