// Package docker runs pods as containers of a Docker engine. It implements the kubelet's Runtime.
//
// A pod is a sandbox container, which owns the pod's address and hostname, and containers that join its namespaces.
// All state is in the engine: labels identify the cluster, pod, container and attempt, so a restarted server finds
// what is running (list.go).
//
// A pod's volumes are Docker volumes. The sandbox mounts them all, and files are written through it before a container
// is created (prepare.go, mounts.go).
//
// The package uses only the engine's socket, so the engine may be in a virtual machine or on another host. Whatever
// has to happen on the engine's side, such as Services, DNS, dialing pods and atomic file updates, is done by an agent
// container (internal/agent). Without the agent, files are copied through the engine's API (copier.go).
package docker
