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

	"kuberow/hack/figures"
	"kuberow/hack/figures/figurestest"
	"kuberow/internal/base/atomicfile"
)

const repository = "../.."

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
	paths = append(paths, filepath.Join(figures.ResultsDir, "README.md"))
	edits := 0
	for _, path := range append(paths, "README.md", filepath.Join("docs", figures.ChartFile)) {
		page := read(t, path)
		for _, block := range generated.FindAllStringIndex(page, -1) {
			if strings.HasPrefix(page[block[0]:], "<!-- begin schedule") { // walkthrough/classroom/syllabus checks these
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

func TestEveryResultIsQuotedWithItsCommit(t *testing.T) {
	store := enterCopy(t)
	for name, original := range store.Results {
		r := original
		r.Commit = "0c0ffee"
		store.Results[name] = r
		if len(outdated(t, store)) == 0 {
			t.Errorf("no page gives the commit of %s", name)
		}
		store.Results[name] = original
	}
}

func TestGuestHasRowsOnlyAfterARun(t *testing.T) {
	enterCopy(t)
	const page, missing = "docs/compatibility.md", "No recorded run"
	must(t, os.RemoveAll(figures.ResultsDir+"/guest.json"))
	must(t, figures.Record(".", "fault", figures.Result{}))
	if !strings.Contains(read(t, page), missing) {
		t.Errorf("without a result, the page lacks %q", missing)
	}
	must(t, figures.Record(".", "guest", figures.Result{Engines: []figures.Engine{{Name: "Docker 99"}}}))
	if text := read(t, page); strings.Contains(text, missing) || !strings.Contains(text, "| Docker 99 |") {
		t.Errorf("the run's row does not replace %q", missing)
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
