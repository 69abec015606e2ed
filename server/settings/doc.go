// Package settings decides, once, what kind of cluster a server runs.
//
// [Resolve] is a pure function of three inputs: the [Flags] of this start, what the cluster has [Stored], and a few
// facts about the [Host]. It returns [Settings] or an error. No other package assigns to a field of Settings, which
// make vet checks.
//
// flagtable.go says which flags a cluster remembers, and package feature says which features combine.
package settings
