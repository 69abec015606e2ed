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

// A name that one suite skips in all of its packages could otherwise be run by neither.
func TestShortAndLongSuitesRunEachTestOnce(t *testing.T) {
	checkEachTestRunsOnce(t, runMake(t, "--dry-run", "GOTEST=SUITE", "test", "test-long", "compat"))
}

// checkEachTestRunsOnce compares the declared tests that need no build tag but compat with the commands that start
// with SUITE and select tests with -run or -skip.
func checkEachTestRunsOnce(t *testing.T, recipes string) {
	t.Helper()
	list := exec.Command("go", "list", "-find", "-tags", "compat", "-f",
		`{{range .TestGoFiles}}{{$.ImportPath}}/{{.}} {{end}}`+
			`{{range .XTestGoFiles}}{{$.ImportPath}}/{{.}} {{end}}`, "./...")
	list.Dir = repository
	files, err := list.Output()
	if err != nil {
		t.Fatal(err)
	}

	type test struct{ pkg, name string }
	runs := map[test]int{}
	declaration := regexp.MustCompile(`(?m)^func ((?:Test|Fuzz|Example)\w*)`)
	for file := range strings.FieldsSeq(string(files)) {
		for _, match := range declaration.FindAllStringSubmatch(read(t, strings.TrimPrefix(file, "kuberow/")), -1) {
			runs[test{path.Dir(file), match[1]}] = 0
		}
	}
	for _, selection := range matches(t, `SUITE .* (-(?:run|skip) .*)`, recipes) {
		words := strings.Fields(strings.ReplaceAll(selection, " ./", " kuberow/"))
		pattern := regexp.MustCompile(strings.ReplaceAll(words[1], "'", ""))
		for test := range runs {
			if slices.Contains(words[2:], test.pkg) && pattern.MatchString(test.name) == (words[0] == "-run") {
				runs[test]++
			}
		}
	}
	if len(runs) == 0 {
		t.Fatal("found no tests")
	}
	for test, n := range runs {
		if n != 1 {
			t.Errorf("%s of %s runs %d times; see test/suites.mk and .ci/steps.sh", test.name, test.pkg, n)
		}
	}
}
