// Package lifecycle tests how clusters share a Docker engine, survive its restart and are removed from it.
//
// KUBEROW and KUBECTL name the programs to run. The build tag "engine" adds tests that need root, because they start
// a private dockerd.
package lifecycle
