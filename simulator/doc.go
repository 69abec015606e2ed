// Package simulator is the container runtime for a machine without Docker. Containers run a shell, common programs and
// a few servers inside the server process, on in-memory files and an in-memory network (see ./internal).
//
// The runtime has no timer. Each call first runs the programs up to the present, and [Runtime.Report] tells the kubelet
// when to call again, so a run on an injected clock is repeatable. The kernel's lock guards all state: exported methods
// enter the kernel, and the methods of pods and containers run inside it.
//
// The first of these that applies decides when a container exits:
//
//  1. The pod's annotations (package kuberow/api/simulate).
//  2. With [Config.KeepReady], unless the command is trivial: an init container succeeds at once, a Job's container
//     succeeds after a second, and any other keeps running. For test pods, see testpods.go.
//  3. The command, as far as it is simulated.
//  4. The description of the image (stated.go).
//
// Otherwise a server keeps running as a stand-in, and a container that must exit waits (verdict.go).
//
// Processes cannot be saved. After a restart, a fork or a change of leader, containers are restored from the pods'
// status with the same IDs and addresses. Trivial commands are replayed from their start time and others start again.
// A container whose variables or volumes cannot be read is suspended until they can.
// Persistent volumes and final logs come from simulator/podstore.
package simulator
