// Package test runs the kuberow binary with real clients. It has the scripts in testdata/script, the replays of the
// transcripts and recordings, and the tests of the manual. README.md describes it and the suites below it.
package test
