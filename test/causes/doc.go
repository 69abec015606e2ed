// Package causes tests the recorded causes by experiment: it runs random commands on a deterministic cluster, and then
// again with some left out. test/README.md describes what must hold.
package causes
