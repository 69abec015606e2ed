// Package agent is the protocol between the server and the agent, a small Linux program that runs in a container on
// the pod network. The agent does what needs the engine's kernel, so the server needs only the engine's socket.
//
// The two share one attach stream, which yamux multiplexes. Each yamux stream starts with a Request and its
// Response. After a Dial or an Inbound, the rest of the stream is the connection's data.
//
// Package daemon is the agent itself. It uses firewall for Services and policies inside pods, forward for Services
// elsewhere, nameserver for DNS, and volume for files. None of them imports the Kubernetes or Docker APIs.
package agent

import (
	"io/fs"
	"net/netip"
	"time"

	"kuberow/internal/model/netmodel"
)

// The agent takes one of these as its last argument.
const (
	CommandServe  = "serve"  // run until stopped
	CommandRelay  = "relay"  // connect standard input and output to the running agent
	CommandHelper = "helper" // serve one session on standard input and output

	CommandArchive = "archive" // the same, for Pack and Unpack
	CommandForward = "forward" // after a protocol and ADDRESS:PORT, proxy the same port to that address
)

// Request has exactly one field set. The agent sends only Inbound.
type Request struct {
	Network *Network     `json:",omitempty"`
	SetUp   *Sandbox     `json:",omitempty"` // the response follows once the sandbox's rules are installed
	Forget  string       `json:",omitempty"` // a pod's UID
	Enter   *Process     `json:",omitempty"` // only checks for ErrNoAccess
	Check   bool         `json:",omitempty"` // only checks that the agent can enter namespaces and install rules
	Dial    *Dial        `json:",omitempty"`
	File    *FileRequest `json:",omitempty"`
	Inbound *Inbound     `json:",omitempty"`
	Pack    bool         `json:",omitempty"`
	Unpack  bool         `json:",omitempty"`
}

// Response is the result of a Request.
type Response struct {
	Error *Error `json:",omitempty"`

	// For Network.
	PolicyError string `json:",omitempty"` // why some or all sandboxes lack their rules
	Retry       bool   `json:",omitempty"` // the cause may be temporary
	NodeError   string `json:",omitempty"` // why the agent does not listen on the gateway

	// For File.
	Path string `json:",omitempty"`
	Data []byte `json:",omitempty"`
	Size int64  `json:",omitempty"`

	Type     fs.FileMode `json:",omitempty"`
	Position LogPosition `json:",omitzero"`
}

// Network replaces the agent's state, which outlives the session. Inbound connections go to the latest sender.
type Network struct {
	Model   *netmodel.Model
	Gateway netip.Addr     // the engine's address on the pod network
	API     netip.AddrPort // the endpoint of the kubernetes Service, if the server accepts its connections
	Node    *Process       // in the engine's network namespace
	Self    Process        // the agent, as the engine sees it
	Fleet   *Fleet
}

// Fleet describes the virtual nodes. The server accepts the connections to their kubelets.
type Fleet struct {
	Kubelets []netip.AddrPort // of the nodes that share an address
	Separate []SeparateNode   // those whose container is running
}

// SeparateNode is a node with a network namespace of its own.
type SeparateNode struct {
	Process
	Name    string
	Kubelet netip.AddrPort // at the node's address
}

// Process is the first process of a container.
type Process struct {
	Container string // its ID, which guards against the reuse of a PID
	PID       int    // in the engine's PID namespace
}

// Sandbox holds a pod's network namespace.
type Sandbox struct {
	Process
	PodUID string
	Node   string
	Addr   netip.Addr // unset for a hostNetwork pod
}

// Dial asks the agent to open a connection.
type Dial struct {
	Network, Address string
	Source           netip.Addr // in the Service range; by default the agent's own address, which policies exempt
	Inside           *Process   // whose network namespace to use instead of the agent's
	Timeout          time.Duration
}

// Inbound is a TCP connection to the API server, a kubelet or the Ingress proxy.
type Inbound struct{ From, To netip.AddrPort }
