package figures

import (
	_ "embed"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"text/template"

	"kuberow/internal/base/atomicfile"
)

const (
	// ChartFile is the name of the comparison's chart, which lies beside the page that shows it.
	ChartFile = "comparison.svg"
	// Comparison is the name of the result that the chart shows.
	Comparison = "compare"

	templatesFile = "hack/figures/figures.tmpl"
	beginMarker   = "<!-- begin figures: "
	endMarker     = "<!-- end figures -->"
)

//go:embed figures.tmpl
var templatesText string

var block = regexp.MustCompile(`(?s)` + beginMarker + `([a-z-]+) -->.*?` + endMarker)

func (s *Store) templates() (*template.Template, error) {
	functions := template.FuncMap{"result": s.result, "measured": s.measured, "words": strings.Fields}
	return template.New("_").Funcs(functions).Parse(templatesText)
}

func (s *Store) measured(name string) bool {
	_, found := s.Results[name]
	return found
}

func (s *Store) result(name string) (Result, error) {
	r, found := s.Results[name]
	if !found {
		return r, fmt.Errorf("%s has no %s.json; run make measure STEPS=%[2]s", ResultsDir, name)
	}
	return r, nil
}

// Report renders a comparison as the manual does, without the chart.
func Report(r Result) (string, error) {
	templates, err := new(Store).templates()
	if err != nil {
		return "", err
	}
	var text strings.Builder
	err = templates.ExecuteTemplate(&text, "_report", r)
	return text.String(), err
}

// Outdated returns the files of the manual that differ from the results, with the contents that they should have.
func (s *Store) Outdated() ([]atomicfile.File, error) {
	wanted, err := s.renderPages()
	if err != nil {
		return nil, err
	}
	if wanted["docs/"+ChartFile], err = Chart(s.Results[Comparison]); err != nil {
		return nil, err
	}
	var outdated []atomicfile.File
	for _, name := range slices.Sorted(maps.Keys(wanted)) {
		path := filepath.Join(s.root, name)
		current, err := os.ReadFile(path)
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			return nil, err
		}
		if string(current) != wanted[name] {
			outdated = append(outdated, atomicfile.File{Path: path, Data: []byte(wanted[name])})
		}
	}
	return outdated, nil
}

// renderPages returns the pages that have blocks, by their path in the repository.
func (s *Store) renderPages() (map[string]string, error) {
	templates, err := s.templates()
	if err != nil {
		return nil, err
	}
	repository := os.DirFS(s.root)
	paths, err := fs.Glob(repository, "docs/*.md")
	if err != nil {
		return nil, err
	}
	pages := map[string]string{}
	placed := map[string]int{}
	for _, path := range append(paths, "README.md", ResultsDir+"/README.md") {
		data, err := fs.ReadFile(repository, path)
		if err != nil {
			return nil, err
		}
		if page := string(data); strings.Contains(page, beginMarker) {
			if pages[path], err = renderPage(templates, page, placed); err != nil {
				return nil, fmt.Errorf("%s: %w", path, err)
			}
		}
	}
	// Without this, removing a block's markers would leave its figures unchecked.
	for _, t := range templates.Templates() {
		if n := placed[t.Name()]; n != 1 && !strings.HasPrefix(t.Name(), "_") {
			return nil, fmt.Errorf("the manual has %d blocks named %s, and must have one", n, t.Name())
		}
	}
	return pages, nil
}

// renderPage rewrites a page's blocks, and counts them by name in placed.
func renderPage(templates *template.Template, page string, placed map[string]int) (string, error) {
	blocks := block.FindAllStringSubmatch(page, -1)
	// A block without its end would swallow the prose up to the next block's.
	if strings.Count(page, beginMarker) != len(blocks) {
		return "", fmt.Errorf("each %sNAME --> needs its own %s", beginMarker, endMarker)
	}
	for _, match := range blocks {
		name := match[1]
		placed[name]++
		var text strings.Builder
		if err := templates.ExecuteTemplate(&text, name, nil); err != nil {
			return "", err
		}
		rendered := beginMarker + name + " -->\n\n" + strings.TrimSpace(text.String()) + "\n\n" + endMarker
		page = strings.Replace(page, match[0], rendered, 1)
	}
	return page, nil
}
