//go:build unix

package main

import (
	"os/exec"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// goFilesWith returns the Go files of the root module that match a pattern.
func goFilesWith(t *testing.T, pattern string) []string {
	t.Helper()
	list := exec.Command("go", "list", "-find", "-f", `{{range .GoFiles}}{{$.ImportPath}}/{{.}} {{end}}`+
		`{{range .TestGoFiles}}{{$.ImportPath}}/{{.}} {{end}}{{range .XTestGoFiles}}{{$.ImportPath}}/{{.}} {{end}}`, "./...")
	list.Dir = repository
	out, err := list.Output()
	if err != nil {
		t.Fatal(err)
	}
	wanted := regexp.MustCompile(pattern)
	var files []string
	for file := range strings.FieldsSeq(string(out)) {
		file = strings.TrimPrefix(file, "kuberow/")
		if path.Dir(file) != "hack/affected" && wanted.MatchString(read(t, file)) {
			files = append(files, file)
		}
	}
	if len(files) == 0 {
		t.Fatalf("no file matches %s", pattern)
	}
	return files
}

func TestOnlyTestsThatRunTheBinaryBuildIt(t *testing.T) {
	builds := func(packages string) bool {
		return strings.Contains(runMake(t, "--dry-run", "test", "PKG="+packages), "-o bin/kuberow")
	}
	for packages, want := range map[string]bool{
		"./sqlstore":       false,
		"./tables -update": false,
		"./api/... ./cli":  false,
		"./test -update":   true,
		"kuberow/test":     true,
		"./...":            true,
		"":                 true,
	} {
		if got := builds(packages); got != want {
			t.Errorf("PKG=%q: builds the binary is %t, want %t", packages, got, want)
		}
	}

	trees := strings.Fields(matches(t, `PROGRAM_TREES = (.*)`, read(t, "test/suites.mk"))[0])
	for _, file := range goFilesWith(t, `\("KUBEROW(_E2E)?"\)|\(t, "KUBEROW"\)|"KUBECTL"|/agent/embedded"`) {
		if !slices.ContainsFunc(trees, func(tree string) bool { return strings.HasPrefix(file, tree+"/") }) {
			t.Errorf("%s needs a built program; add its folder to PROGRAM_TREES in test/suites.mk", file)
		}
	}
}

func TestCheckKnowsEveryGeneratedFile(t *testing.T) {
	commands := runMake(t, "--dry-run", "generate")
	for _, file := range goFilesWith(t, `//go:generate go test`) {
		commands += read(t, file)
	}
	known := regexp.MustCompile(matches(t, `-generated '(\S+)'`, runMake(t, "--dry-run", "test-changed"))[0])
	for _, pattern := range matches(t, `go test .*-run '?([^' ]+)'? .*-update`, commands) {
		if !known.MatchString(pattern) {
			t.Errorf("add %s to GENERATED_TESTS in test/suites.mk", pattern)
		}
	}
}

func TestChangedFilesLimitTheStaticChecks(t *testing.T) {
	const (
		everyPackage = `go vet -tags \S+ \./\.\.\.\n(?s:.*)cd \. .*added\.patch \./\.\.\.;`
		onePackage   = `go vet -tags \S+ /.*/tables\n(?s:.*)added\.patch /.*/tables;`
		anyPackage   = `go vet|\(cd \. `
		scripts      = `cd walkthrough/inspect/webui && npm`
		nestedModule = `cd test/clients `
	)
	for changed, want := range map[string]struct{ runs, omits []string }{
		"":                                      {runs: []string{everyPackage, scripts, nestedModule}},
		"tables/a.go .golangci.yml":             {runs: []string{everyPackage, scripts, nestedModule}},
		"tables/a.go deleted/b.go":              {[]string{onePackage}, []string{"deleted", scripts, nestedModule}},
		"walkthrough/inspect/webui/static/a.js": {[]string{scripts}, []string{anyPackage, nestedModule}},
		"test/clients/a_test.go":                {[]string{nestedModule}, []string{anyPackage, scripts}},
	} {
		commands := runMake(t, "--dry-run", "vet", "lint", "CHANGED="+changed)
		for _, pattern := range slices.Concat(want.runs, want.omits) {
			if regexp.MustCompile(pattern).MatchString(commands) != slices.Contains(want.runs, pattern) {
				t.Errorf("CHANGED=%q is wrong about %s:\n%s", changed, pattern, commands)
			}
		}
	}
}
