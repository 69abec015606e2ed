// Package simapi holds the values that the kubelet exchanges with the simulator, beyond those of kubelet.Runtime.
package simapi

import (
	"net/http"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
)

// VolumePrefix and the name of a PersistentVolume form the handle that stands in for external storage, such as NFS.
const VolumePrefix = "pv/"

// Action is a probe or a lifecycle hook. Without a Command or a Request, it opens a connection.
type Action struct {
	Name    string // such as "Liveness probe"; a container runs one action of each name at a time
	Probe   bool
	Timeout time.Duration // zero means none

	Command []string
	Request *http.Request
	Host    string // empty for the pod itself
	Port    int32
	GRPC    bool
	HTTP2   bool // Request is sent as cleartext HTTP/2
}

// Result is the outcome of an Action.
type Result struct {
	Err    error  // nil for success
	Output string // of a command
	Steady bool   // the result stays the same until a Report names the pod
}

// Report is what happened in the simulator since the previous report.
type Report struct {
	Changed []types.UID // pods that need a sync
	Nodes   []string    // whose kubelet service has changed
	Events  []Event
	Next    time.Time // when the next report is due; zero for never
}

// Event is an event about a container.
type Event struct {
	Pod                              *corev1.Pod
	Container, Type, Reason, Message string
}
