// Package lazyregexp compiles a regular expression when it is first used. Every command initializes every package, so
// a package with many expressions, or with large ones, would otherwise slow the start of commands that do not use it.
package lazyregexp

import (
	"regexp"
	"sync"
)

// all is written only while packages are initialized, so it needs no lock.
var all []func() *regexp.Regexp

// New returns a function that returns the compiled pattern, and panics if the pattern is invalid.
// Call it only to initialize a package's variables.
func New(pattern string) func() *regexp.Regexp {
	compile := sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile(pattern) })
	all = append(all, compile)
	return compile
}

// CompileAll compiles the patterns of every linked package, so that a test finds an invalid one. It returns their
// number.
func CompileAll() int {
	for _, compile := range all {
		compile()
	}
	return len(all)
}
