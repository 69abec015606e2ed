// Package server runs a cluster in one process. It connects the store, the Raft log, the API server, the
// controllers and the nodes, and it runs the standalone etcd server (etcd.go).
//
// Begin with assemble in start.go. README.md gives a reading order and the design decisions.
package server
