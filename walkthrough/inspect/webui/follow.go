package webui

import (
	"context"
	"crypto/rand"
	"errors"
	"io"
	"net"
	"net/http"
	"path/filepath"
	"sync"

	"kuberow/internal/base/screen"
	"kuberow/server/datadir"
)

// ServeFile serves the owner's page for a cluster.db or a snapshot until ctx is canceled, without changing the file.
// If another database takes the file's place, it reports that to log and shows the new one. link is Config.Link.
func ServeFile(ctx context.Context, l net.Listener, path string, link func(key string), log io.Writer) error {
	file, err := openSource(ctx, path)
	if err != nil {
		return err
	}
	f := &follower{path: path}
	// The guard outlives each page, so that a browser's cookie stays valid.
	gate := &Page{newLink: link, visitor: rand.Text()}
	start := sync.OnceFunc(func() {
		gate.printLink()
		serve(ctx, l, headers(gate.guard(f)))
	})
	for file != nil {
		reason := f.show(ctx, file, start)
		file = reopen(ctx, file.viewer, reason, log)
	}
	return nil
}

// shownFile tells the browser that a page shows a file, on which no server need be running.
type shownFile struct {
	Opening string `json:"opening"` // differs once another database has taken its place
	DataDir string `json:"dataDir"` // quoted for a shell; "" if the file is in none
}

// Serve serves the page of a temporary copy until ctx is canceled.
func Serve(ctx context.Context, l net.Listener, c Config) {
	p := newPage(ctx, storeSource{c.Store}, c)
	p.feed.all.File = &shownFile{}
	serve(ctx, l, p.Handler())
	_ = p.feed.run(ctx) // the page keeps what was read
	<-ctx.Done()
}

func openSource(ctx context.Context, path string) (*fileSource, error) {
	viewer, err := datadir.OpenViewer(ctx, path)
	if err != nil {
		return nil, err
	}
	file := &fileSource{viewer: viewer}
	if err := file.refresh(ctx); err != nil {
		return nil, errors.Join(err, viewer.Close())
	}
	return file, nil
}

// follower passes requests to the page of the database that is now at a path. Each database gets a new Page, because
// the caches are keyed by revisions and row IDs.
type follower struct {
	path string

	mu   sync.Mutex
	page http.Handler // nil while there is no database
}

func (f *follower) setPage(page http.Handler) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.page = page
}

// show serves a database for as long as it can be followed, and returns the reason why it no longer can.
func (f *follower) show(ctx context.Context, file *fileSource, started func()) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	config := Config{SQL: file.viewer.Untrusted}
	shown := &shownFile{Opening: rand.Text()}
	inDataDir := filepath.Base(f.path) == "cluster.db"
	if inDataDir {
		shown.DataDir = screen.QuotePath(filepath.Dir(f.path))
		config.Kubeconfig = filepath.Join(filepath.Dir(f.path), "kubeconfig")
	}
	p := newPage(ctx, file, config)
	p.feed.all.File = shown
	if inDataDir {
		watchServer(ctx, &p.feed, f.path, file.Path() != f.path)
	}
	f.setPage(p.Handler())
	defer f.setPage(nil)
	started()
	return p.feed.run(ctx)
}

// reopen closes a viewer, and waits until its path has a readable database. It returns nil if ctx is canceled first.
func reopen(ctx context.Context, viewer *datadir.Viewer, reason error, log io.Writer) *fileSource {
	for {
		if viewer = viewer.Reopen(ctx, reason, log); viewer == nil {
			return nil
		}
		file := &fileSource{viewer: viewer}
		if reason = file.refresh(ctx); reason == nil {
			return file
		}
	}
}

func (f *follower) ServeHTTP(w http.ResponseWriter, req *http.Request) {
	f.mu.Lock()
	page := f.page
	f.mu.Unlock()
	switch {
	case page != nil:
		req.Header.Del("Last-Event-ID") // it may be a revision of the previous database
		page.ServeHTTP(w, req)
	case req.URL.Path == "/feed":
		// A browser retries after a dropped connection, but not after an error status.
		panic(http.ErrAbortHandler)
	default:
		http.Error(w, "kuberow: waiting for a cluster at "+f.path, http.StatusServiceUnavailable)
	}
}
