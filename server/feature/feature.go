// Package feature is the table of what a cluster can be, and of which features do not combine.
//
// The server checks every start against this table, docs/modes.md is generated from it, and the crossings test picks
// its clusters from it. To add a feature, add a row and the conflicts, and give that test a recipe.
package feature

import (
	"fmt"
	"slices"
)

// Name identifies a feature.
type Name string

// The features, in the order of the table.
const (
	Simulated      Name = "simulated"
	ReadyPods      Name = "ready-pods"
	Docker         Name = "docker"
	SeparateNodes  Name = "separate-nodes"
	RealNodes      Name = "real-nodes"
	SystemPods     Name = "system-pods"
	NoKubelet      Name = "no-kubelet"
	Members        Name = "members"
	RaftFaults     Name = "raft-faults"
	Deterministic  Name = "deterministic"
	Ephemeral      Name = "ephemeral"
	Clock          Name = "clock"
	Encryption     Name = "encryption"
	EtcdAPI        Name = "etcd-api"
	FaultInjection Name = "fault-injection"
	RecordRequests Name = "record-requests"
	Audit          Name = "audit"
	Fork           Name = "fork"
	Import         Name = "import"
	ImportFork     Name = "import-fork"
)

// Feature is a row of the table.
type Feature struct {
	Name     Name
	Flag     string // the flag or command that turns it on
	Summary  string
	Page     string // of the manual
	Requires []Name // features without which it has no meaning
}

// All returns the rows of the table.
func All() []Feature { return slices.Clone(features) }

// Exclusion says that a feature combines with none of some others.
type Exclusion struct {
	Feature Name
	Others  []Name
	Reason  string
}

// Find returns the row of a feature.
func Find(name Name) (Feature, bool) {
	i := slices.IndexFunc(features, func(f Feature) bool { return f.Name == name })
	if i < 0 {
		return Feature{}, false
	}
	return features[i], true
}

// Conflict returns why two features do not combine, or "" if they do.
func Conflict(a, b Name) string {
	for _, c := range conflicts {
		excludes := func(feature, other Name) bool { return c.Feature == feature && slices.Contains(c.Others, other) }
		if excludes(a, b) || excludes(b, a) {
			return c.Reason
		}
	}
	return ""
}

// ConflictError reports two features that do not combine.
type ConflictError struct {
	A, B   Name
	Reason string
}

func (e *ConflictError) Error() string {
	return fmt.Sprintf("%s cannot be combined with %s: %s", e.A, e.B, e.Reason)
}

// Check returns an error if a feature has no row, and a *ConflictError for the first pair that does not combine.
func Check(names []Name) error {
	for i, a := range names {
		if _, found := Find(a); !found {
			return fmt.Errorf("the feature %q has no row in the table of features", a)
		}
		for _, b := range names[:i] {
			if reason := Conflict(a, b); reason != "" {
				return &ConflictError{A: a, B: b, Reason: reason}
			}
		}
	}
	return nil
}
