// Package integration has the tests of small packages that need a whole cluster or the command line. Beside its
// package, each would link a large binary, or make Go compile the package's importers a second time.
//
// A file's name starts with the package that it tests.
package integration
