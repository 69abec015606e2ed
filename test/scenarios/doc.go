// Package scenarios runs the same scripts under kuberow's controllers and scheduler and under upstream's, and requires
// the same results from both. It also compares them on random sequences of commands, starting from
// differential_test.go. test/README.md describes both.
package scenarios
