package main

import (
	"log"
	"maps"
	"path"
	"slices"
	"strings"
)

// The tests of the package test take longer than any other's, so a change that is not to code gets a part of them.
const (
	endToEndDir = "test"

	// Pages name and link to files of every kind, so these tests always run.
	linkTests = "^Test(MarkdownLinks|DocsNameWhatIsThere)$"

	// A change to a page skips these, so that a new test runs until it is listed here.
	testsWithoutPages = "^Test(Scripts|Transcripts|RecordingsReplay|KillNine|MembersAreOneStore)$"
)

// Every test depends on the paths with these prefixes: the dependencies, and how the tested programs are built.
var affectEverything = []string{
	"go.mod", "go.sum", "Makefile", "internal/tools/build/", "hack/programs/",
}

// Paths with these prefixes belong to no package. They affect only the tests that name them.
var outsidePackages = []string{
	"docs/", "examples/", ".ci/", ".github/", ".gitignore", ".golangci.yml", "LICENSE", "NOTICE", "schema.sql",
}

// The main package embeds the manual, but a page does not change how the binary behaves.
const manualEmbedder = "."

// selection holds every package that a change can affect. The maps hold directories.
type selection struct {
	packages   map[string]bool
	pages      bool // the end-to-end tests of the manual are needed
	everything bool // the change can affect any package

	// What the change affects directly.
	changedCode  map[string]bool
	changedTests map[string]bool
	readers      map[string]bool // their tests name a changed file
}

func isEndToEnd(dir string) bool {
	return dir == endToEndDir || strings.HasPrefix(dir, endToEndDir+"/")
}

func hasAnyPrefix(file string, prefixes []string) bool {
	return slices.ContainsFunc(prefixes, func(prefix string) bool { return strings.HasPrefix(file, prefix) })
}

func (m module) everything(reason string) selection {
	log.Printf("every package is affected, because %s", reason)
	s := selection{packages: map[string]bool{}, everything: true}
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
	s := selection{changedCode: map[string]bool{}, changedTests: map[string]bool{}, readers: map[string]bool{}}
	var affectsAll string // the reason, if there is one
	for _, file := range files {
		owner := m.owner(file)
		isPage := path.Ext(file) == ".md"
		switch {
		case hasAnyPrefix(file, affectEverything), path.Ext(file) == ".mk":
			affectsAll = file + " has changed"
		case inNestedModule(file):
			// Other targets test it.
		case strings.HasSuffix(file, "_test.go"), strings.Contains(file, "/testdata/"):
			s.changedTests[owner] = true
		case path.Ext(file) == ".go":
			// Not the owner: the package may have been deleted, which breaks its importers.
			s.changedCode[path.Dir(file)] = true
		case isPage && !m.mayEmbed(owner, file), hasAnyPrefix(file, outsidePackages):
			// Only the tests that name it, below.
		case owner == ".":
			affectsAll = "it is unknown what uses " + file
		default:
			s.changedCode[owner] = true
		}

		for dir, p := range m {
			// An enclosing package can embed a file too.
			if dir != manualEmbedder && slices.Contains(p.embeds, file) {
				s.changedCode[dir] = true
			}
			if !hasAnyPrefix(file, p.reads) {
				continue
			}
			if dir == endToEndDir && isPage {
				s.pages = true
			} else {
				s.readers[dir] = true
			}
		}
	}
	if affectsAll != "" {
		s.everything = true
		s.packages = m.everything(affectsAll).packages
		return s
	}

	s.packages = map[string]bool{}
	reached := maps.Clone(s.changedCode)
	m.addImporters(reached)
	isReached := func(dir string) bool { return reached[dir] }
	for dir, p := range m {
		isAffected := reached[dir] || s.changedTests[dir] || s.readers[dir] || slices.ContainsFunc(p.testImports, isReached)
		if isAffected && p.hasTests {
			s.packages[dir] = true
		}
	}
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

// Go's cache of test results does not notice when a program that a test runs has changed.
const uncached = "-count=1"

var linkRun = []string{uncached, "-run", linkTests, "./" + endToEndDir}

// runs returns the arguments of each go test command. There is always at least one.
func (s selection) runs() [][]string {
	runs := runsOf(slices.Sorted(maps.Keys(s.packages)))
	switch {
	case s.packages[endToEndDir]:
	case s.pages:
		runs = append(runs, []string{uncached, "-skip", testsWithoutPages, "./" + endToEndDir})
	default:
		runs = append(runs, linkRun)
	}
	return runs
}

// runsOf returns the arguments of the go test commands that test the packages in dirs with these flags.
func runsOf(dirs []string, flags ...string) [][]string {
	var cacheable, endToEnd []string
	for _, dir := range dirs {
		if isEndToEnd(dir) {
			endToEnd = append(endToEnd, "./"+dir)
		} else {
			cacheable = append(cacheable, "./"+dir)
		}
	}

	var runs [][]string
	if len(cacheable) > 0 {
		runs = append(runs, slices.Concat(flags, cacheable))
	}
	if len(endToEnd) > 0 {
		runs = append(runs, slices.Concat([]string{uncached}, flags, endToEnd))
	}
	return runs
}
