// Package endstate decides whether two runs of an operator had the same result.
//
// A Snapshot is the history of every object in one run (history.go). To compare it with another, each object is
// flattened to one value per field (fields.go), with placeholders for two kinds of values:
//
//   - What the server generated. The history of the run itself shows that (generated.go).
//   - What the operator or the script chose at random. Only several clean runs show that (random.go).
//
// A Reference is what the clean runs have in common. A faulted run is compared with it (reference.go), and so is a
// golden file (golden.go, and convert.go for the first format). A restart is compared with the same run before the
// restart (restart.go). If the script cleans up after itself, the same is done before each cleanup (cleanup.go).
//
// Where the clean runs differ, package varying finds what they still agree on. variation.go checks that in a faulted
// run, upgrade.go across an upgrade, and golden_rules.go for a golden file.
package endstate
