//go:build compat

package test

import (
	"archive/zip"
	"bytes"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"golang.org/x/mod/modfile"

	"kuberow/test/e2e"
)

// A program that follows the manual of this commit must keep working.
const manualCommit = "c6a243f9"

// These paths, like the names of all pages here, are those of manualCommit. They stay if the files move.
const (
	releasedTutorial  = "docs/tutorial.md"
	releasedGoExample = "golden/cluster/example_test.go"
)

// TestReleasedManual runs the examples of the released manual with today's binary.
func TestReleasedManual(t *testing.T) {
	needBinary(t)
	t.Parallel()
	breaks := intendedBreaks(t)
	for page, follow := range releasedPages(t, releasedManual(t)) {
		t.Run(strings.ReplaceAll(page, "/", "-"), func(t *testing.T) {
			t.Parallel()
			for _, result := range unexpectedResults(newReleasedReader(t), page, breaks, follow) {
				t.Error(result)
			}
		})
	}
}

func releasedManual(t *testing.T) fs.FS {
	return releasedFiles(t, "README.md", "docs", "examples", releasedGoExample)
}

func releasedFiles(t *testing.T, paths ...string) fs.FS {
	var stderr strings.Builder
	git := exec.Command("git", append([]string{"-C", "..", "archive", "--format=zip", "-0", manualCommit}, paths...)...)
	git.Stderr = &stderr
	archive, err := git.Output()
	if err != nil {
		t.Fatalf("this test needs the Git history, so run git fetch --unshallow: %v\n%s", err, &stderr)
	}
	files, err := zip.NewReader(bytes.NewReader(archive), int64(len(archive)))
	e2e.Must(t, err)
	return files
}

func readReleased(t *testing.T, manual fs.FS, page string) string {
	text, err := fs.ReadFile(manual, page)
	e2e.Must(t, err)
	return string(text)
}

// releasedPages returns how to follow each page that has examples, by its path.
func releasedPages(t *testing.T, manual fs.FS) map[string]func(*reader) {
	examples, err := fs.Sub(manual, "examples")
	e2e.Must(t, err)
	copyExamples := func(r *reader) { e2e.Must(r.t, os.CopyFS(filepath.Join(r.dir, "examples"), examples)) }

	pages := map[string]func(*reader){
		"README.md":       func(r *reader) { followReleasedReadme(r, readReleased(r.t, manual, "README.md")) },
		releasedTutorial:  func(r *reader) { followTutorial(r, readReleased(r.t, manual, releasedTutorial)) },
		releasedGoExample: func(r *reader) { runInAnotherModule(r, readReleased(r.t, manual, releasedGoExample)) },
		// No command block runs these two.
		"examples/manifest-lab": func(r *reader) {
			copyExamples(r)
			r.block("sh", "kuberow lab check examples/manifest-lab examples/manifest-lab/answers/plain")
		},
		"examples/chart": func(r *reader) {
			copyExamples(r)
			exampleCopy{t: r.t, bin: r.bin}.addHelm()
			r.block("sh", "cd examples/chart && kuberow replay lifecycle.txt")
		},
	}
	docs, err := fs.Glob(manual, "docs/*.md")
	if err != nil || len(docs) == 0 {
		t.Fatalf("no pages: %v", err)
	}
	for _, page := range docs {
		text := readReleased(t, manual, page)
		if page == releasedTutorial || !hasExamples(text) {
			continue
		}
		pages[page] = func(r *reader) {
			copyExamples(r)
			followPage(r, text)
		}
	}
	return pages
}

func followReleasedReadme(r *reader, text string) {
	r.mask = nil
	r.varies = true
	r.serve("--container-runtime=simulated")
	before, after, _ := strings.Cut(text, "A moment later")
	r.follow(before, r.block)
	awaitReplacedPods(r)
	r.follow(after, r.block)
}

// runInAnotherModule runs a test file in a module that imports kuberow as docs/testing.md shows. The module starts
// with kuberow's requirements, so that Go has nothing to look up. Like any importer, it lacks kuberow's replacements.
func runInAnotherModule(r *reader, test string) {
	root, err := filepath.Abs("..")
	e2e.Must(r.t, err)
	module, err := modfile.ParseLax("go.mod", []byte(readPage(r.t, "../go.mod")), nil)
	e2e.Must(r.t, err)
	goMod := "module importer\ngo " + module.Go.Version + "\n"
	goMod += "require kuberow v0.0.0\nreplace kuberow => " + modfile.AutoQuote(root) + "\n"
	for _, required := range module.Require {
		goMod += "require " + required.Mod.Path + " " + required.Mod.Version + "\n"
	}
	files := map[string]string{"go.mod": goMod, "go.sum": readPage(r.t, "../go.sum"), "example_test.go": test}
	for name, text := range files {
		e2e.Must(r.t, os.WriteFile(filepath.Join(r.dir, name), []byte(text), 0o600))
	}
	cmd := exec.CommandContext(r.t.Context(), "go", "test", "-vet=off", "-v", ".")
	cmd.Dir = r.dir
	cmd.Env = append(os.Environ(), "GOPROXY=off", "GOWORK=off")
	out, err := cmd.CombinedOutput()
	if err != nil || !strings.Contains(string(out), "--- PASS: Example") {
		r.fail("go test", string(out), "did not pass")
	}
}

func newReleasedReader(t *testing.T) *reader {
	r := newReader(t)
	r.mask = maskWhatBuildsMayChange
	return r
}

var (
	// generated matches UIDs, checksums, and the suffixes of generated names.
	generated = regexp.MustCompile(`\b[0-9a-f]{8}[0-9a-f-]{4,}\b|-[bcdfghjklmnpqrstvwxz2456789]{5,10}\b`)
	// longNumber matches revisions, and with them sizes and durations. It leaves counts such as 2/2.
	longNumber = regexp.MustCompile(`\d[\d,]*\d`)
	tableRule  = regexp.MustCompile(`─+`)
)

// maskWhatBuildsMayChange hides revisions and generated names, which the released manual says can differ between
// builds, and the widths of columns, which follow from them.
func maskWhatBuildsMayChange(output string) string {
	output = generated.ReplaceAllString(output, "<generated>")
	output = longNumber.ReplaceAllString(output, "<number>")
	return oneLine(tableRule.ReplaceAllString(output, "─"))
}
