package settings

import (
	"cmp"
	"crypto/sha256"
	"encoding/binary"

	corev1 "k8s.io/api/core/v1"

	"kuberow/internal/base/dbfile"
)

// Mode is the way in which a server writes.
type Mode int

// The modes.
const (
	Single        Mode = iota // one member, no peer listener
	Replicated                // one of several members, or a member that others can join
	Deterministic             // seeded IDs, a fake clock, one writer at a time
	Historical                // kuberow at: a read-only fork, without Raft or controllers
	Imported                  // kuberow import: a read-only API and no controllers; only the importer writes
)

// Live reports whether the cluster runs in real time.
func (m Mode) Live() bool { return m == Single || m == Replicated }

// Writable reports whether the API accepts writes and controllers run.
func (m Mode) Writable() bool { return m.Live() || m == Deterministic }

// Settings is the result of Resolve. It is shared, and read-only.
type Settings struct {
	Flags         // completed with what the cluster remembers, and with what other flags imply
	Stored Stored // as it was before this start

	Mode    Mode
	Runtime Runtime // unlike ContainerRuntime, it is Auto only for a cluster that has never had one
	Reason  string  // why pods are simulated; it follows "simulated, " in the ready line

	Isolation Isolation // of the nodes, whenever pods run on Docker

	Explicit   ExplicitRanges
	NodePorts  PortRange
	Capacities []corev1.ResourceList // of each node in turn; the last entry applies to the rest
	ClientHost string                // where the kubeconfig points

	Hints           bool // warn kubectl's user about what works differently from a real cluster
	OfferSystemPods bool // the user could restart with --system-pods
	ClockMoves      bool // kuberow clock works
	Webhooks        bool // the server may call the conversion webhooks that objects name

	Memory   Memory
	Warnings []Warning
}

// Warning is a message for the log, with slog's attributes.
type Warning struct {
	Message string
	Attrs   []any
}

func (s *Settings) warn(message string, attrs ...any) {
	s.Warnings = append(s.Warnings, Warning{Message: message, Attrs: attrs})
}

// HasImportedObjects reports whether the cluster is an import, or a fork or historical view of one. Such objects name
// another cluster's images, webhooks and endpoints, which the server must neither run nor connect to.
func (s *Settings) HasImportedObjects() bool { return s.Stored.ImportedFrom() != "" }

// describeSource completes "a fork of".
func (s *Settings) describeSource() string {
	if s.Stored.ImportedFrom() == dbfile.RealNodesSource {
		return dbfile.RealNodesSource
	}
	return "an imported cluster"
}

// SimulationMode returns the value of --pod-simulation, given the stored one. Empty means SimulateFull, unrecorded.
func (s *Settings) SimulationMode(stored string) string {
	switch {
	case s.SystemPods:
		return SimulateFull
	case s.Ephemeral: // kuberow wire waits until the mode is stored
		return cmp.Or(s.PodSimulation, stored, SimulateFull)
	}
	return cmp.Or(s.PodSimulation, stored)
}

// SeededID is the ID of a deterministic cluster, and otherwise 0. It is even, and random IDs are odd.
func (f *Flags) SeededID() int64 {
	if f.Deterministic == "" {
		return 0
	}
	sum := sha256.Sum256([]byte(f.Deterministic))
	return int64(binary.BigEndian.Uint64(sum[:])>>1) &^ 1
}
