// Command site writes the manual as a static site. Run it with make site, which provides kuberow and sql.js.
//
// It follows each chapter of the book on a new cluster, and saves the database that each query read, so that a browser
// can run the query again. It fails if a chapter shows any other output than it got.
package main

import (
	"context"
	"flag"
	"fmt"
	"log"
	"maps"
	"os"
	"os/signal"
	"path/filepath"

	"kuberow/walkthrough/manual"
	"kuberow/walkthrough/manual/book"
)

func main() {
	log.SetFlags(0)
	dir := flag.String("o", "bin/site", "directory to create")
	source := flag.String("source", "", "URL of the repository's files, for the links to the code")
	url := flag.String("url", "", "URL at which the site will be published, for link previews")
	kuberow := flag.String("kuberow", "bin/kuberow", "the binary that runs the book's commands")
	update := flag.Bool("update", false, "write no site, but refresh the named chapters, or the mystery's database")
	flag.Parse()
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt)
	defer stop()
	if *update {
		for _, file := range flag.Args() {
			if err := updateFile(ctx, *kuberow, file); err != nil {
				log.Fatalf("%s: %v", file, err)
			}
		}
		return
	}
	if err := (builder{root: ".", kuberow: *kuberow, sourceURL: *source, url: *url}).write(ctx, *dir); err != nil {
		log.Fatal(err)
	}
	log.Printf("wrote the site; to run its queries, serve it, as with: python3 -m http.server -b 127.0.0.1 -d %s", *dir)
}

func updateFile(ctx context.Context, kuberow, file string) error {
	if filepath.Base(file) == filepath.Base(book.MysteryArchive) {
		return updateMystery(ctx, kuberow, file)
	}
	chapter, err := os.ReadFile(file)
	if err != nil {
		return err
	}
	r, err := record(ctx, kuberow, "chapter", string(chapter))
	if err != nil || r.stale == nil {
		return err
	}
	log.Printf("%s has changed; check the numbers in its prose and picture", file)
	return os.WriteFile(file, []byte(r.actual), 0o644)
}

type builder struct {
	root, kuberow, sourceURL, url string
}

const modules = "hack/site/node_modules"

const frontTimeline = "saved-ripple.html"

// engineFiles maps files of the site to those of sql.js.
var engineFiles = map[string]string{
	"sql-wasm.js":          "dist/sql-wasm.js",
	"sql-wasm.wasm":        "dist/sql-wasm.wasm",
	"sql-wasm-license.txt": "LICENSE",
}

func (b builder) write(ctx context.Context, dir string) error {
	site, err := b.build(ctx)
	if err != nil {
		return err
	}
	if err := os.Mkdir(dir, 0o755); err != nil {
		return err
	}
	for name, content := range site {
		if err := os.WriteFile(filepath.Join(dir, name), content, 0o644); err != nil {
			return err
		}
	}
	return nil
}

func (b builder) build(ctx context.Context) (map[string][]byte, error) {
	m, err := manual.Load(os.DirFS(b.root))
	if err != nil {
		return nil, err
	}
	edition := manual.Edition{SourceURL: b.sourceURL, URL: b.url}
	if err := b.checkTools(); err != nil {
		log.Printf("warning: the site will have no runnable queries and no saved ripple: %v", err)
		return m.Site(edition)
	}
	site := map[string][]byte{}
	for name, file := range engineFiles {
		if site[name], err = os.ReadFile(filepath.Join(b.root, modules, "sql.js", file)); err != nil {
			return nil, err
		}
	}
	edition.Databases = map[string][]string{}
	edition.Timelines = map[string]string{"README": frontTimeline}
	for _, page := range chapters(m) {
		r, err := record(ctx, b.kuberow, page.Name, page.Source())
		if err == nil {
			err = r.stale
		}
		if err != nil {
			return nil, fmt.Errorf("%s: %w", page.Path(), err)
		}
		edition.Databases[page.Name] = r.databases
		edition.Timelines[page.Name] = r.timeline
		maps.Copy(site, r.files)
	}
	if site[frontTimeline], err = saveRipple(ctx, b.kuberow); err != nil {
		return nil, fmt.Errorf("save the front page's ripple: %w", err)
	}
	pages, err := m.Site(edition)
	maps.Copy(site, pages)
	return site, err
}

// checkTools reports a missing tool that only the book's recordings need.
func (b builder) checkTools() error {
	if _, err := os.Stat(filepath.Join(b.root, modules, "sql.js")); err != nil {
		return fmt.Errorf("make needs npm to install sql.js: %w", err)
	}
	return nil
}

func chapters(m *manual.Manual) (pages []*manual.Page) {
	for _, page := range m.Pages {
		if page.InBook() {
			pages = append(pages, page)
		}
	}
	return pages
}
