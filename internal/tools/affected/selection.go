package main

import (
	"log"
	"maps"
	"path"
	"slices"
	"strings"
)

// The tests of the package golden take longer than any other's, so a change that is not to code gets a part of them.
const (
	goldenDir = "golden"

	// Pages name and link to files of every kind, so these tests always run.
	linkTests = "^Test(MarkdownLinks|DocsNameWhatIsThere)$"

	// A change to a page skips these, so that a new test runs until it is listed here.
	testsWithoutPages = "^Test(Scripts|Transcripts|RecordingsReplay|KillNine|MembersAreOneStore)$"
)

// Every test depends on the paths with these prefixes: the dependencies, and how the tested programs are built.
var affectEverything = []string{
	"go.mod", "go.sum", "Makefile", "internal/tools/build/", "golden/kubectl/", "golden/etcdctl/", "golden/sqlite337/",
}

// Paths with these prefixes belong to no package. They affect only the tests that name them.
var outsidePackages = []string{
	"docs/", "examples/", ".ci/", ".github/", ".gitignore", ".golangci.yml", "LICENSE", "NOTICE", "schema.sql",
}

// The main package embeds the manual, but a page does not change how the binary behaves.
const manualEmbedder = "."

type selection struct {
	packages map[string]bool // directories
	pages    bool            // golden's tests of the manual are needed
}

func isEndToEnd(dir string) bool {
	return dir == goldenDir || strings.HasPrefix(dir, goldenDir+"/")
}

func hasAnyPrefix(file string, prefixes []string) bool {
	return slices.ContainsFunc(prefixes, func(prefix string) bool { return strings.HasPrefix(file, prefix) })
}

func (m module) everything(reason string) selection {
	log.Printf("testing every package, because %s", reason)
	s := selection{packages: map[string]bool{}}
	for dir, p := range m {
		if p.hasTests {
			s.packages[dir] = true
		}
	}
	return s
}

func (m module) affectedBy(files []string) selection {
	if len(files) == 0 {
		return m.everything("no file has changed; BASE names an earlier commit to compare with")
	}
	s := selection{packages: map[string]bool{}}
	changedCode := map[string]bool{}
	for _, file := range files {
		owner := m.owner(file)
		isPage := path.Ext(file) == ".md"
		switch {
		case hasAnyPrefix(file, affectEverything), path.Ext(file) == ".mk":
			return m.everything(file + " has changed")
		case inNestedModule(file):
			// Other targets test it.
		case strings.HasSuffix(file, "_test.go"), strings.Contains(file, "/testdata/"):
			s.packages[owner] = true
		case path.Ext(file) == ".go":
			// Not the owner: the package may have been deleted, which breaks its importers.
			changedCode[path.Dir(file)] = true
		case isPage && !m.mayEmbed(owner, file), hasAnyPrefix(file, outsidePackages):
			// Only the tests that name it, below.
		case owner == ".":
			return m.everything("it is unknown what uses " + file)
		default:
			changedCode[owner] = true
		}

		for dir, p := range m {
			// An enclosing package can embed a file too.
			if dir != manualEmbedder && slices.Contains(p.embeds, file) {
				changedCode[dir] = true
			}
			if !hasAnyPrefix(file, p.reads) {
				continue
			}
			if dir == goldenDir && isPage {
				s.pages = true
			} else {
				s.packages[dir] = true
			}
		}
	}

	m.addImporters(changedCode)
	isChanged := func(dir string) bool { return changedCode[dir] }
	for dir, p := range m {
		if isChanged(dir) || slices.ContainsFunc(p.testImports, isChanged) {
			s.packages[dir] = true
		}
	}
	maps.DeleteFunc(s.packages, func(dir string, _ bool) bool { return m[dir] == nil || !m[dir].hasTests })
	return s
}

// mayEmbed tells a lesson from a package's guide. go list does not know whether a deleted file was embedded.
func (m module) mayEmbed(dir, page string) bool {
	isGuide := page == path.Join(dir, "README.md")
	return !isGuide && dir != manualEmbedder && m[dir] != nil && len(m[dir].embeds) > 0
}

// addImporters adds every package that imports one of dirs, directly or not.
func (m module) addImporters(dirs map[string]bool) {
	for grown := true; grown; {
		grown = false
		for dir, p := range m {
			if !dirs[dir] && slices.ContainsFunc(p.imports, func(imported string) bool { return dirs[imported] }) {
				dirs[dir] = true
				grown = true
			}
		}
	}
}

// runs returns the arguments of each go test command. There is always at least one.
func (s selection) runs() [][]string {
	var cacheable, endToEnd []string
	for _, dir := range slices.Sorted(maps.Keys(s.packages)) {
		if isEndToEnd(dir) {
			endToEnd = append(endToEnd, "./"+dir)
		} else {
			cacheable = append(cacheable, "./"+dir)
		}
	}

	var runs [][]string
	if len(cacheable) > 0 {
		runs = append(runs, cacheable)
	}
	// Go's cache of test results does not notice when a program that a test runs has changed.
	const uncached = "-count=1"
	if len(endToEnd) > 0 {
		runs = append(runs, append([]string{uncached}, endToEnd...))
	}
	switch {
	case s.packages[goldenDir]:
	case s.pages:
		runs = append(runs, []string{uncached, "-skip", testsWithoutPages, "./" + goldenDir})
	default:
		runs = append(runs, []string{uncached, "-run", linkTests, "./" + goldenDir})
	}
	return runs
}
