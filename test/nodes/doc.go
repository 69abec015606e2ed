// Package nodes tests kuberow as the control plane of stock kubelets, on the machines of package testbed. The tests
// have the build tag "nodes"; run them with make nodes.
package nodes
