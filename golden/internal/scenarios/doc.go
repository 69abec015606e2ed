// Package scenarios runs the same scripts under kuberow's controllers and scheduler and under upstream's, and requires
// the same results from both. golden/README.md describes the scripts.
package scenarios
