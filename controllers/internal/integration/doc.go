// Package integration has the tests of the controller families. They need controllertest, which links the whole write
// pipeline, and linking takes longer than running them. So they share one binary.
//
// A file's name starts with its family, or with "all" if it tests several.
package integration
