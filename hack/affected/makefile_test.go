//go:build unix

package main

import (
	"go/build"
	"io/fs"
	"os"
	"os/exec"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"
)

const repository = "../.."

// outsideMake returns the environment without the arguments of the make that runs this test.
func outsideMake() []string {
	return append(os.Environ(), "MAKEFLAGS=", "MAKELEVEL=", "PKG=", "FOCUS=", "PART=")
}

func runMake(t *testing.T, args ...string) string {
	t.Helper()
	cmd := exec.Command("make", args...)
	cmd.Dir = repository
	cmd.Env = outsideMake()
	out, err := cmd.CombinedOutput()
	if err != nil {
		t.Fatalf("make %s: %v\n%s", args, err, out)
	}
	return string(out)
}

func read(t *testing.T, name string) string {
	t.Helper()
	text, err := os.ReadFile(path.Join(repository, name))
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

// matches returns the first group of each match, of which there must be one.
func matches(t *testing.T, pattern, text string) []string {
	t.Helper()
	var found []string
	for _, match := range regexp.MustCompile(pattern).FindAllStringSubmatch(text, -1) {
		found = append(found, match[1])
	}
	if len(found) == 0 {
		t.Fatalf("no match of %s in:\n%s", pattern, text)
	}
	return found
}

const helpLine = `(?m)^  make ([a-z-]+) `

func TestHelpDescribesEveryTarget(t *testing.T) {
	if common := matches(t, helpLine, runMake(t, "help")); len(common) > 12 {
		t.Errorf("make help lists too many targets: %s", common)
	}
	described := matches(t, helpLine, runMake(t, "help-all"))
	rules := read(t, "Makefile")
	for _, included := range matches(t, `(?m)^include (\S+)`, rules) {
		rules += read(t, included)
	}
	targets := matches(t, `(?m)^([a-z-]+):`, rules)
	targets = append(targets, matches(t, "`make ([a-z-]+)[^a-z/-]", read(t, "CONTRIBUTING.md"))...)
	for _, target := range targets {
		if !slices.Contains(described, target) {
			t.Errorf("make help-all does not list %s", target)
		}
	}
}

// A suite that go test ./... does not run is either behind a build tag or in a nested module.
func TestEverySuiteIsRunOrNamedByTestAll(t *testing.T) {
	omitted := strings.Fields(matches(t, `(?s)omits these targets:(.*?)\n  make `, runMake(t, "help"))[0])
	manual := read(t, "CONTRIBUTING.md")
	for _, target := range omitted {
		if !strings.Contains(manual, "`make "+target+"`") {
			t.Errorf("CONTRIBUTING.md does not describe make %s", target)
		}
	}

	// An outer make passes its own GOTEST in the environment.
	dryRun := []string{"--dry-run", "--always-make", "GOTEST=go test"}
	commands := runMake(t, slices.Concat(dryRun, []string{"SUITE=conformance", "test-all"}, omitted)...) +
		runMake(t, append(dryRun, "conformance", "SUITE=gateway")...)
	tags, modules := separateSuites(t)
	if !slices.Contains(tags, "compat") || !slices.Contains(modules, "test/clients") {
		t.Fatalf("found only the tags %s and the modules %s", tags, modules)
	}
	for _, tag := range tags {
		if !slices.Contains(matches(t, `go test .*-tags (\w+)`, commands), tag) {
			t.Errorf("make test-all neither runs nor names a target for the build tag %s", tag)
		}
	}
	for _, dir := range modules {
		if !slices.Contains(matches(t, `cd (\S+) && .*go test `, commands), dir) {
			t.Errorf("make test-all neither runs nor names a target for the module %s", dir)
		}
	}
}

// make vet takes its tags from the linter's configuration, so this covers both.
func TestEveryTaggedTestIsVetted(t *testing.T) {
	vetted := strings.Split(matches(t, `go vet -tags (\S+) `, runMake(t, "--dry-run", "vet"))[0], ",")
	tags, _ := separateSuites(t)
	for _, tag := range tags {
		if tag != "e2e" && !slices.Contains(vetted, tag) {
			t.Errorf("add %s to the build tags in .golangci.yml", tag)
		}
	}
}

// separateSuites returns the build tags that tests need, and the nested modules that have tests.
func separateSuites(t *testing.T) (tags, modules []string) {
	t.Helper()
	standard := append([]string{"race", "cgo", "unix", "linux", "darwin", "windows", "amd64", "arm64"},
		build.Default.ReleaseTags...)
	constraint := regexp.MustCompile(`(?m)^//go:build (.*)`)
	root := os.DirFS(repository)
	err := fs.WalkDir(root, ".", func(name string, entry fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		if entry.IsDir() && slices.Contains([]string{".git", ".kuberow", "bin", "node_modules"}, entry.Name()) {
			return fs.SkipDir
		}
		if !strings.HasSuffix(name, "_test.go") {
			return nil
		}
		if line := constraint.FindStringSubmatch(read(t, name)); line != nil {
			tags = append(tags, matches(t, `([\w.]+)`, line[1])...)
		}
		for dir := path.Dir(name); dir != "."; dir = path.Dir(dir) {
			if _, err := fs.Stat(root, dir+"/go.mod"); err == nil {
				modules = append(modules, dir)
				break
			}
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	tags = slices.DeleteFunc(tags, func(tag string) bool { return slices.Contains(standard, tag) })
	slices.Sort(tags)
	slices.Sort(modules)
	return slices.Compact(tags), slices.Compact(modules)
}

func TestFocusReachesGoUnchanged(t *testing.T) {
	for _, target := range []string{"race", "nodes", "bench-simulated"} {
		for _, focus := range []string{"FOCUS=A$|B$", "FOCUS=A$$|B$$"} {
			if out := runMake(t, "-n", "--assume-old=bin/kuberow", target, focus); !strings.Contains(out, "'A$|B$'") {
				t.Errorf("make %s %s runs:\n%s", target, focus, out)
			}
		}
	}
}

func TestFocusMustMatchATest(t *testing.T) {
	const (
		passed    = `echo 'ok a 0.1s';`
		unmatched = `echo 'ok b 0.1s [no tests to run]';`
	)
	for goTest, want := range map[string]bool{
		passed:                       true,
		unmatched + passed:           true,
		unmatched:                    false,
		passed + "exit 1":            false,
		`echo '? c [no test files]'`: false,
	} {
		out, err := exec.Command("sh", "-c", read(t, "test/focus.sh"), "focus", "sh", "-c", goTest).CombinedOutput()
		if (err == nil) != want {
			t.Errorf("%s: got %v, want success to be %t\n%s", goTest, err, want, out)
		}
	}
}
