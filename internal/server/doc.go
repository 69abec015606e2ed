// Package server runs a cluster in one process. It connects the store, the Raft log, the API server, the
// controllers and the pod runtime, and it runs the standalone etcd server (etcd.go).
//
// Begin with start.go, which lists the components in start order. Each component registers its own cleanup, and
// Stop runs the cleanups in reverse (lifecycle.go). The first components only check flags, files and ports against
// the stored state (stored.go), so a rejected start changes nothing.
//
// A component embeds only the shared configuration, store and clock, and names the other components that it uses.
// noderouter.go decides how a request reaches a pod, and realnodes.go sets up a control plane for stock kubelets.
// Docker is detected before requests are served.
//
// The SQL views and the controllers start after the kubeconfig is written, except in deterministic mode.
// OpenAPI documents are built on first use.
package server
