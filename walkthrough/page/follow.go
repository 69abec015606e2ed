package page

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"path/filepath"
	"sync"
	"time"

	"kuberow/internal/datadir"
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
		if err := file.viewer.Close(); err != nil {
			return err
		}
		file = f.reopen(ctx, reason, log)
	}
	return nil
}

// Serve serves a page until ctx is canceled. Unlike Own, it leaves the links to c.Link.
func Serve(ctx context.Context, l net.Listener, c Config) {
	serve(ctx, l, New(ctx, c).Handler())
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
	if filepath.Base(f.path) == "cluster.db" {
		config.Kubeconfig = filepath.Join(filepath.Dir(f.path), "kubeconfig")
	}
	p := newPage(ctx, file, config)
	f.setPage(p.Handler())
	defer f.setPage(nil)
	started()
	return p.feed.run(ctx)
}

// reopen waits until the path has a readable database. It returns nil if ctx is canceled first.
func (f *follower) reopen(ctx context.Context, reason error, log io.Writer) *fileSource {
	for reported := ""; ctx.Err() == nil; {
		if reason.Error() != reported {
			reported = reason.Error()
			_, _ = fmt.Fprintf(log, "kuberow: %s; waiting to open it again\n", reported)
		}
		select {
		case <-ctx.Done():
		case <-time.After(time.Second):
			file, err := openSource(ctx, f.path)
			if err == nil {
				_, _ = fmt.Fprintf(log, "kuberow: showing %s again\n", f.path)
				return file
			}
			reason = err
		}
	}
	return nil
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
