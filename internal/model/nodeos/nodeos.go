// Package nodeos describes the operating system of simulated nodes, which exists only with --system-pods. It holds the
// values that the server, the kubelet and the simulator exchange.
package nodeos

import (
	"context"
	"io"
	"io/fs"
)

// The names that kubeadm would use.
const (
	ControlPlane = "control-plane" // the node, unless --node-names gives another
	ManifestDir  = "/etc/kubernetes/manifests"
	CAFile       = "/etc/kubernetes/pki/ca.crt"
)

// Setting is the row of the table setting that remembers --system-pods.
const Setting = "system-pods"

// HashAnnotation holds the UID of a static pod, on that pod and on its mirror pod.
const HashAnnotation = "kubernetes.io/config.hash"

// Config describes the nodes of a cluster.
type Config struct {
	Names   []string // the workers, and then the control plane
	CA      []byte   // the API server's, in PEM
	MaxPods func(node string) int64
	// Seed differs between clusters, and after each write. It may be nil.
	Seed func() string
	// Warn replaces a node's warnings, which every response of the API carries. It may be nil, and must not block.
	Warn func(node string, warnings []string)

	SmallRequests bool // the control plane's pods must leave room on a node with one CPU

	Components Components // nil leaves the control plane node without its pods
	Native     RunNative  // nil leaves the nodes without kubectl, awk and jq
}

// File is a file or, with fs.ModeDir, a directory. Its parents are created.
type File struct {
	Path string
	Mode fs.FileMode
	Data []byte
}

// Kubelet is the state of a node's kubelet service.
type Kubelet struct {
	Running   bool // it manages static pods, and serves logs and exec
	Connected bool // it also reaches the API server
	TrustsAPI bool // its client CA is the cluster's
	Starts    int
	MaxPods   int64
	Manifests []File // in staticPodPath
}

// ShellPath is the endpoint of kuberow ssh.
const ShellPath = "/kuberow/ssh"

// Session is a shell on a node.
type Session struct {
	Command        string // a command line; empty for an interactive shell
	Stdin          io.Reader
	Stdout, Stderr io.Writer
	Width          int // of the terminal; 0 without one

	// Edit has the user edit a file's content. It may be nil.
	Edit func(ctx context.Context, name string, data []byte) ([]byte, error)
	// Missing receives each thing that the session needed and the simulator lacks, such as "the program helm".
	// It is called before any later output, and no redirection hides it. It may be nil.
	Missing func(what string)
	// Kuberow runs the node's program kuberow at the client. args lacks the program's name. It may be nil.
	Kuberow func(ctx context.Context, args []string) (output []byte, status int)
}
