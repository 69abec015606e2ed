package test

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"
	"unicode"

	"kuberow/test/e2e"
)

// The examples in docs/ are console blocks:
//
//	```console
//	$ kuberow sql "SELECT name, status FROM pods"
//	(output)
//	```
//
// A command continues on the next line while a double quote is open. The cluster is deterministic, so the output
// must match exactly, apart from progress, the port and a snapshot's checksum and size. -update rewrites the output.
// An sh block must succeed. Each statement of a sql block, and an inline `SELECT ...`, must return a row.
// A block directly below <!-- not run: REASON --> is left alone, and so is Markdown quoted in four backticks.
// Package internal/nodes runs the blocks below <!-- run on MACHINE --> and <!-- start on MACHINE -->.

// docs/README.md tells readers to start with this seed and this command.
const (
	docsSeed   = "7"
	firstApply = "kuberow kubectl apply -f examples/web.yaml"
)

var (
	codeBlock = regexp.MustCompile("(?ms)^````.*?^````$|" +
		"^(<!-- (?:not run:|run on|start on) [^\n]*\n)?```(\\w+)\n(.*?)^```$")
	inlineQuery = regexp.MustCompile("`(SELECT [^`]+)`")
)

// TestDocsExamples runs each page of docs/ on its own cluster.
func TestDocsExamples(t *testing.T) {
	needBinary(t)
	pages := append(docsPages(t), "../walkthrough/inspect/diagnose/writing-rules.md")
	pages = slices.DeleteFunc(pages, func(page string) bool {
		return page == tutorialPage || !hasExamples(readPage(t, page))
	})
	for i, page := range pages {
		t.Run(filepath.Base(page), func(t *testing.T) {
			oneIn(t, i, 4)
			r := newReader(t)
			e2e.Must(t, os.CopyFS(filepath.Join(r.dir, "examples"), os.DirFS("../examples")))
			updatePage(t, page, followPage(r, readPage(t, page)))
		})
	}
}

func hasExamples(page string) bool {
	return slices.ContainsFunc(fences(page), fence.runs) || inlineQuery.MatchString(page)
}

// followPage starts as docs/README.md says, unless the page has a start of its own. It then runs the page's examples,
// and returns the page with the actual output.
func followPage(r *reader, text string) string {
	ownCluster := strings.Contains(text, "\nkuberow serve --deterministic "+docsSeed+" --")
	if !ownCluster && !strings.Contains(text, "\nkuberow serve --deterministic "+docsSeed+"\n") {
		r.serve("--deterministic", docsSeed)
	}
	if !ownCluster && !strings.Contains(text, "\n$ "+firstApply) {
		r.mustRun(firstApply)
	}
	actual := r.follow(text, r.block)
	for _, query := range inlineQuery.FindAllStringSubmatch(text, -1) {
		r.query(query[1])
	}
	r.mustRun("kuberow check")
	return actual
}

func needBinary(t *testing.T) {
	if os.Getenv("KUBEROW_E2E") == "" {
		t.Skip("KUBEROW_E2E is not set: make test-all builds what this needs and runs it")
	}
}

func docsPages(t *testing.T) []string {
	pages, err := filepath.Glob("../docs/*.md")
	if err != nil || len(pages) == 0 {
		t.Fatalf("no pages: %v", err)
	}
	return pages
}

func readPage(t *testing.T, page string) string {
	text, err := os.ReadFile(page)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

func updatePage(t *testing.T, page, text string) {
	if !*update || t.Failed() {
		return
	}
	if err := os.WriteFile(page, []byte(text), 0o644); err != nil {
		t.Fatal(err)
	}
}

// A reader follows a page in a directory that starts out empty, with only kuberow, sqlite3, sh, cat and rm on the PATH.
// KUBECONFIG names an invalid file, so an example fails if it would use the reader's own cluster.
type reader struct {
	t        *testing.T
	dir, bin string
	env      []string
	// varies is set if the cluster is not deterministic. Only the presence of output and its columns are then compared.
	varies bool
	// mask, if set, hides the parts of an output that are not compared.
	mask func(output string) string
	// onFailure, if set, gets each failed example, which then does not fail the test.
	onFailure func(*reader, failedExample)
}

// A failedExample is a command, an sh block or a query that did not do what its page shows.
type failedExample struct{ code, output, problem string }

func (r *reader) fail(code, output, format string, args ...any) {
	r.t.Helper()
	failed := failedExample{code: code, output: output, problem: fmt.Sprintf(format, args...)}
	if r.onFailure != nil {
		r.onFailure(r, failed)
		return
	}
	r.t.Errorf("%s\n%s", code, failed)
}

func (f failedExample) String() string { return f.problem + ":\n" + f.output }

func newReader(t *testing.T) *reader {
	r := &reader{t: t, dir: t.TempDir(), bin: t.TempDir()}
	programs := map[string]string{"kuberow": e2e.Kuberow(t), "sqlite3": "sqlite3", "sh": "sh", "cat": "cat", "rm": "rm"}
	// make test needs only Go and make. A link to kuberow with this name acts as sqlite3.
	if _, err := exec.LookPath("sqlite3"); err != nil {
		programs["sqlite3"] = programs["kuberow"]
	}
	for name, program := range programs {
		path, err := exec.LookPath(program)
		if err == nil {
			path, err = filepath.Abs(path)
		}
		if err == nil {
			err = os.Symlink(path, filepath.Join(r.bin, name))
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	own := filepath.Join(t.TempDir(), "own.kubeconfig")
	if err := os.WriteFile(own, []byte("the reader's own cluster\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	r.env = []string{"HOME=" + t.TempDir(), "TMPDIR=" + t.TempDir(), "TZ=UTC", "PATH=" + r.bin, "KUBECONFIG=" + own}
	r.env = append(r.env, "GOGC="+os.Getenv("GOGC"))
	return r
}

func (r *reader) dataDir() string { return filepath.Join(r.dir, ".kuberow") }

func (r *reader) serve(flags ...string) {
	r.t.Helper()
	if out, ok := r.tryServe(flags...); !ok {
		r.t.Fatalf("kuberow serve %s\nfailed: %s", strings.Join(flags, " "), out)
	}
}

// tryServe starts a server that runs until the end of the test.
func (r *reader) tryServe(flags ...string) (out string, ok bool) {
	args := slices.Concat([]string{"serve", "--secure-port", "0"}, flags, []string{"--data-dir", r.dataDir()})
	server, err := e2e.Start(exec.Command(e2e.Kuberow(r.t), args...))
	e2e.Must(r.t, err)
	r.t.Cleanup(server.Kill)
	_, err = server.Await(e2e.Ready)
	return server.Output(), err == nil
}

// run executes a shell command, with args as its positional parameters.
func (r *reader) run(command string, args ...string) (out string, ok bool) {
	ctx, cancel := context.WithTimeout(r.t.Context(), patience)
	defer cancel()
	cmd := exec.CommandContext(ctx, "sh", append([]string{"-ec", command, "sh"}, args...)...)
	cmd.Dir, cmd.Env, cmd.WaitDelay = r.dir, r.env, time.Minute
	text, err := cmd.CombinedOutput()
	return string(text), err == nil
}

func (r *reader) mustRun(command string, args ...string) string {
	r.t.Helper()
	out, ok := r.run(command, args...)
	if !ok {
		r.t.Fatalf("%s %s\nfailed: %s", command, strings.Join(args, " "), out)
	}
	return out
}

// query fails the test unless the query returns a row.
func (r *reader) query(query string) {
	r.t.Helper()
	switch out, ok := r.run(`kuberow sql -o json -- "$1"`, query); {
	case !ok:
		r.fail(query, out, "failed")
	case !strings.Contains(out, "{"):
		r.fail(query, out, "returned no rows")
	}
}

// block runs an sh or sql block.
func (r *reader) block(language, code string) {
	r.t.Helper()
	switch {
	case language == "sql":
		for statement := range strings.SplitSeq(code, ";\n") {
			r.query(statement)
		}
	case language != "sh":
	case strings.HasPrefix(code, "kuberow serve ") && !strings.Contains(code, "\n"):
		if out, ok := r.tryServe(strings.Fields(code)[2:]...); !ok {
			r.fail(code, out, "did not start")
		}
	default:
		switch out, ok := r.run(code); {
		case !ok:
			r.fail(code, out, "failed")
		}
	}
}

// follow runs a page's console blocks and passes its other code blocks to other, in order.
// It returns the page with the actual output.
func (r *reader) follow(page string, other func(language, code string)) string {
	return codeBlock.ReplaceAllStringFunc(page, func(block string) string {
		m := codeBlock.FindStringSubmatch(block)
		skip, language, code := m[1] != "" || m[2] == "", m[2], strings.TrimSuffix(m[3], "\n")
		switch {
		case skip:
		case language == "console":
			return "```console\n" + strings.Join(r.console(strings.Split(code, "\n")), "\n") + "\n```"
		default:
			other(language, code)
		}
		return block
	})
}

// console runs the commands of a block, and returns the block with their actual output.
func (r *reader) console(block []string) (actual []string) {
	for i := 0; i < len(block); {
		command, from := strings.TrimPrefix(block[i], "$ "), i
		for i++; strings.Count(command, `"`)%2 == 1 && i < len(block); i++ {
			command += "\n" + block[i]
		}
		output := i
		for i < len(block) && !strings.HasPrefix(block[i], "$ ") {
			i++
		}
		out, ok := r.run(command)
		got := printed(out)
		r.compare(command, block[output:i], got, ok)
		actual = slices.Concat(actual, block[from:output], got)
	}
	return actual
}

var port = regexp.MustCompile(`127\.0\.0\.1:\d+`)

// progress matches the lines of an import whose number depends on the machine's speed.
var progress = regexp.MustCompile(`(?m)^(Reading .* so far\)|Writing object \d+ of \d+)\n`)

// printed splits output into lines without trailing spaces or progress, and substitutes the default port.
func printed(out string) (lines []string) {
	out = progress.ReplaceAllString(out, "")
	for line := range strings.Lines(port.ReplaceAllString(out, "127.0.0.1:6443")) {
		lines = append(lines, strings.TrimRightFunc(line, unicode.IsSpace))
	}
	return lines
}

var (
	// failure matches the start of an error from kuberow or kubectl, of a failed exec, and of a failed trace's verdict.
	failure = regexp.MustCompile(`(?m)^(kuberow: |error: |Error from server|The \w+ "[^"]*" is invalid: |` +
		`command terminated with exit code |Likely cause: |  Cause   )`)
	// proposalDone matches an accepted SQL write.
	proposalDone = regexp.MustCompile(`│ done +│`)
)

// compare reports where a page misleads its reader. Even -update accepts an error only where the page shows one.
func (r *reader) compare(command string, shown, got []string, ok bool) {
	r.t.Helper()
	want, out := strings.Join(shown, "\n"), strings.Join(got, "\n")
	switch {
	case failure.MatchString(want) == ok:
		r.fail(command, out, "succeeded: %v, but the page shows otherwise", ok)
	case proposalDone.MatchString(want) && !proposalDone.MatchString(out):
		r.fail(command, out, "the proposal was not accepted")
	case r.mask != nil && r.mask(want) != r.mask(out):
		r.fail(command, out, "the page shows:\n%s\nbut got", want)
	case r.mask != nil, *update:
	case !r.varies && !sameOutput(want, out):
		r.fail(command, out, "the page shows:\n%s\nbut got (-update rewrites the page)", want)
	case (len(shown) == 0) != (len(got) == 0):
		r.fail(command, out, "the page shows %d lines, but got", len(shown))
	case !slices.Equal(columns(shown), columns(got)):
		r.fail(command, out, "the page has the columns %q, but got", columns(shown))
	}
}

// snapshotRow matches a snapshot's status. A seed fixes the rows of the file, but not its checksum and size.
var snapshotRow = regexp.MustCompile(`(?m)^[0-9a-f]{64}( .* )\d+$`)

func sameOutput(shown, got string) bool {
	return snapshotRow.ReplaceAllString(shown, "SUM${1}SIZE") == snapshotRow.ReplaceAllString(got, "SUM${1}SIZE")
}

func TestDocsStaleOutputIsFound(t *testing.T) {
	sum := strings.Repeat("a", 64)
	otherSum := strings.Repeat("b", 64)
	for _, c := range []struct {
		shown, got string
		same       bool
	}{
		{"NAME   AGE\nweb    60s", "NAME   AGE\nweb    62s", false},
		{sum + "   70   240   4096", otherSum + "   70   240   12288", true},
		{sum + "   70   240   4096", sum + "   70   241   4096", false},
	} {
		if sameOutput(c.shown, c.got) != c.same {
			t.Errorf("%q and %q: want same = %v", c.shown, c.got, c.same)
		}
	}
}

var kubectlHeading = regexp.MustCompile(`^[A-Z][A-Z0-9()/-]*( +[A-Z][A-Z0-9()/-]*)+$`)

// columns returns the column names of a SQL or kubectl table that has rows, and nil for other output.
func columns(lines []string) (names []string) {
	switch {
	case len(lines) > 4 && strings.HasPrefix(lines[0], "┌"):
		for name := range strings.SplitSeq(strings.Trim(lines[1], "│"), "│") {
			names = append(names, strings.TrimSpace(name))
		}
	case len(lines) > 1 && kubectlHeading.MatchString(lines[0]):
		names = strings.Fields(lines[0])
	}
	return names
}
