package figures_test

import (
	"flag"
	"math/rand/v2"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"kuberow/internal/base/atomicfile"
	"kuberow/internal/tools/figures"
	"kuberow/internal/tools/figures/figurestest"
)

const repository = "../../.."

var (
	update     = flag.Bool("update", false, "write the manual's figures from the results")
	everyDigit = flag.Bool("every-digit", false, "edit every digit of the generated text, instead of a sample")
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func read(t *testing.T, path string) string {
	t.Helper()
	text, err := os.ReadFile(path)
	must(t, err)
	return string(text)
}

func write(t *testing.T, path, text string) {
	t.Helper()
	must(t, os.WriteFile(path, []byte(text), 0o644))
}

func load(t *testing.T, root string) *figures.Store {
	t.Helper()
	store, err := figures.Load(root)
	must(t, err)
	return store
}

func outdated(t *testing.T, store *figures.Store) []atomicfile.File {
	t.Helper()
	files, err := store.Outdated()
	must(t, err)
	return files
}

// enterCopy changes to an up-to-date copy of the manual.
func enterCopy(t *testing.T) *figures.Store {
	t.Chdir(figurestest.Copy(t, repository))
	store := load(t, ".")
	for _, file := range outdated(t, store) {
		write(t, file.Path, string(file.Data))
	}
	return store
}

func TestManualIsCurrent(t *testing.T) {
	for _, file := range outdated(t, load(t, repository)) {
		if *update {
			write(t, file.Path, string(file.Data))
			continue
		}
		t.Errorf("%s differs from the committed results; run make generate (-page +results):\n%s",
			file.Path, cmp.Diff(read(t, file.Path), string(file.Data)))
	}
}

func TestEditedFiguresAreFoundAndEditedProseIsNot(t *testing.T) {
	store := enterCopy(t)
	generated := regexp.MustCompile(`(?s)<!-- begin .*?<!-- end .*?-->|^<svg.*`)
	digit := regexp.MustCompile(`\d`)
	random := rand.New(rand.NewPCG(1, 2))
	paths, err := filepath.Glob(filepath.Join("docs", "*.md"))
	must(t, err)
	edits := 0
	for _, path := range append(paths, "README.md", filepath.Join("docs", figures.ChartFile)) {
		page := read(t, path)
		for _, block := range generated.FindAllStringIndex(page, -1) {
			if strings.HasPrefix(page[block[0]:], "<!-- begin schedule") { // internal/syllabus checks these
				continue
			}
			digits := digit.FindAllStringIndex(page[block[0]:block[1]], -1)
			order := random.Perm(len(digits))
			if !*everyDigit {
				order = order[:min(3, len(order))]
			}
			for _, i := range order {
				at := block[0] + digits[i][0]
				edited := []byte(page)
				edited[at] ^= 1 // another digit
				write(t, path, string(edited))
				if got := outdated(t, store); len(got) != 1 || got[0].Path != path || string(got[0].Data) != page {
					t.Errorf("%s: an edit of byte %d is not found and undone", path, at)
				}
				edits++
			}
			if filepath.Ext(path) == ".md" {
				write(t, path, page[:block[0]]+"Step 1.\n"+page[block[0]:block[1]]+"\nStep 2."+page[block[1]:])
				if len(outdated(t, store)) > 0 {
					t.Errorf("%s: prose around the block at byte %d counts as a figure", path, block[0])
				}
			}
			write(t, path, page)
		}
	}
	if edits == 0 {
		t.Fatal("the manual has no generated figure")
	}
	t.Logf("edited %d digits", edits)
}

// Every file that quotes a result changes with its commit, and must then say whether it is transcribed.
func TestTranscribedResultsAreLabelled(t *testing.T) {
	store := enterCopy(t)
	const commit = "0c0ffee"
	for name, original := range store.Results {
		for _, transcribed := range []bool{true, false} {
			r := original
			r.Commit = commit
			r.Transcribed = transcribed
			store.Results[name] = r
			files := outdated(t, store)
			if len(files) == 0 {
				t.Errorf("no page gives the commit of %s", name)
			}
			for _, file := range files {
				label := commit + " ([transcribed]"
				if filepath.Base(file.Path) == figures.ChartFile {
					label = "(transcribed)"
				}
				if strings.Contains(string(file.Data), label) != transcribed {
					t.Errorf("%s has the wrong label for %s with Transcribed = %t", file.Path, name, transcribed)
				}
			}
		}
		store.Results[name] = original
	}
}

func TestOnlyNamedFailuresAreComparedWithUpstream(t *testing.T) {
	enterCopy(t)
	run := func(total int, failed ...string) figures.Result {
		return figures.Result{Tests: &figures.Tests{Passed: total - len(failed), Total: total}, FailedTests: failed}
	}
	transcribed := figures.Result{Tests: &figures.Tests{Passed: 7, Total: 9}, Transcribed: true}
	for i, c := range []struct {
		kubelet, upstream figures.Result
		want              string
	}{
		{run(9, "a"), run(9, "a", "b"), "kuberow passes all of"},
		{run(9, "c"), run(9, "a", "b"), "kuberow fails 1 of"},
		{run(8), run(9), "had different tests"},
		{transcribed, run(9), "cannot be compared test by test"},
		{run(9, "a"), transcribed, "cannot be compared test by test"},
	} {
		must(t, figures.Record(".", "kubelet", c.kubelet))
		must(t, figures.Record(".", "upstream", c.upstream))
		if !strings.Contains(read(t, "docs/compatibility.md"), c.want) {
			t.Errorf("case %d: the page lacks %q", i, c.want)
		}
	}
}

func TestDamageIsReportedAndNothingIsWritten(t *testing.T) {
	enterCopy(t)
	const (
		page   = "docs/performance.md"
		begin  = "<!-- begin figures: load -->"
		end    = "<!-- end figures -->"
		result = figures.ResultsDir + "/fault.json"
	)
	before := read(t, result)
	for _, c := range []struct{ path, from, to, want string }{
		{page, begin, "", "0 blocks named load"},
		{page, begin, begin + end + begin, "2 blocks named load"},
		{page, begin, "<!-- begin figures: other -->", `no template "other"`},
		{page, end, "", "needs its own"},
		{figures.ResultsDir + "/load.json", `"Commit"`, `"Comit"`, "load.json"},
		{figures.ResultsDir + "/startup.json", `"ready-ms"`, `"other"`, `no figure "ready-ms"`},
	} {
		original := read(t, c.path)
		damaged := strings.Replace(original, c.from, c.to, 1)
		write(t, c.path, damaged)
		err := figures.Record(".", "fault", figures.Result{})
		if err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("got error %v, want one with %q", err, c.want)
		}
		if read(t, c.path) != damaged || read(t, result) != before {
			t.Fatalf("%s: files were written", c.want)
		}
		write(t, c.path, original)
	}
}
