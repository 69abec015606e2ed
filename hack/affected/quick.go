package main

import (
	"log"
	"maps"
	"regexp"
	"slices"
	"strings"
)

// suites holds the definitions in test/suites.mk that tell quick tests from long ones.
type suites struct {
	long      []string       // patterns of packages, such as ./raftlog/...
	slow      string         // the names of the long tests in other packages
	generated *regexp.Regexp // the names of the tests that compare a generated file with its source
}

func (s suites) isLong(dir string) bool {
	return slices.ContainsFunc(s.long, func(pattern string) bool {
		tree, recursive := strings.CutSuffix(strings.TrimPrefix(pattern, "./"), "/...")
		return dir == tree || recursive && strings.HasPrefix(dir, tree+"/")
	})
}

// quickSelection is the part of a selection that make check runs. Each field holds sorted directories.
type quickSelection struct {
	tested    []string // all of their tests run, except the slow ones
	generated []string // only the tests of generated files run
	left      []string // affected, but left to CI
}

// narrow keeps the changed packages, and their direct importers unless those are long. It also keeps the tests of
// generated files, however indirectly the change affects them.
func (m module) narrow(wide selection, s suites) quickSelection {
	var q quickSelection
	isChanged := func(dir string) bool { return wide.changedCode[dir] }
	for _, dir := range slices.Sorted(maps.Keys(wide.packages)) {
		p := m[dir]
		isNear := wide.everything || wide.readers[dir] ||
			slices.ContainsFunc(p.imports, isChanged) || slices.ContainsFunc(p.testImports, isChanged)
		// All of this package takes two parts of CI, and holds the scripts for every other package.
		isTested := isChanged(dir) || wide.changedTests[dir] || isNear && !s.isLong(dir)
		if isTested && dir != endToEndDir {
			q.tested = append(q.tested, dir)
			continue
		}
		q.left = append(q.left, dir)
		if slices.ContainsFunc(p.tests, s.generated.MatchString) {
			q.generated = append(q.generated, dir)
		}
	}
	if wide.pages && !wide.packages[endToEndDir] {
		q.left = append(q.left, endToEndDir)
	}
	return q
}

// runs returns the arguments of each go test command. There is always at least one.
func (q quickSelection) runs(s suites) [][]string {
	runs := runsOf(q.tested, "-short", "-skip", s.slow)
	runs = append(runs, runsOf(q.generated, "-run", s.generated.String())...)
	return append(runs, linkRun)
}

func (q quickSelection) reportLeft(s suites) {
	log.Printf("Left to CI and make check-all: what -short omits, and the tests that match %s", s.slow)
	if len(q.left) > 0 {
		log.Printf("Also left to them, although the change can affect these packages: %s", strings.Join(q.left, " "))
	}
}
