package vfs

import (
	"slices"
	"strings"

	"kuberow/internal/model/capability"
)

// Capabilities is a set of Linux capabilities, with the bits that /proc/PID/status shows.
type Capabilities uint64

// The capabilities that simulated programs check.
const (
	CapChown       Capabilities = 1 << 0
	CapDACOverride Capabilities = 1 << 1
	CapFOwner      Capabilities = 1 << 3
	CapKill        Capabilities = 1 << 5
	CapSetGID      Capabilities = 1 << 6
	CapSetUID      Capabilities = 1 << 7
	CapNetRaw      Capabilities = 1 << 13
	CapSysPtrace   Capabilities = 1 << 19

	// DefaultCapabilities is what containerd grants.
	DefaultCapabilities Capabilities = 0xa80425fb
	AllCapabilities     Capabilities = 1<<41 - 1
)

// GrantedCapabilities applies the lists of a security context. As with containerd, a name takes precedence over ALL,
// drop over add, and unknown names are ignored.
func GrantedCapabilities[Name ~string](add, drop []Name) Capabilities {
	added, addAll := parseCapabilities(add)
	dropped, dropAll := parseCapabilities(drop)
	base := DefaultCapabilities
	if dropAll {
		base = 0
	} else if addAll {
		base = AllCapabilities
	}
	return (base | added) &^ dropped
}

func parseCapabilities[Name ~string](names []Name) (set Capabilities, all bool) {
	for _, name := range names {
		upper := strings.ToUpper(string(name))
		if bit := slices.Index(capability.Names, upper); bit >= 0 {
			set |= 1 << bit
		}
		all = all || upper == "ALL"
	}
	return set, all
}

// SetCapabilities replaces the default bounding set.
func (u *User) SetCapabilities(set Capabilities) { u.toggled = set ^ DefaultCapabilities }

// Capabilities returns the user's capabilities. Only root has effective ones.
func (u User) Capabilities() (effective, bounding Capabilities) {
	bounding = u.toggled ^ DefaultCapabilities
	if u.UID != 0 {
		return 0, bounding
	}
	return bounding, bounding
}

// Can reports whether all wanted capabilities are effective.
func (u User) Can(want Capabilities) bool {
	effective, _ := u.Capabilities()
	return effective&want == want
}

// CanTrace reports whether the user may look into a process of another, as Linux decides for /proc/PID/root.
func (u User) CanTrace(other User) bool {
	theirs, _ := other.Capabilities()
	sameUser := u.UID == other.UID && u.GID == other.GID
	return u.Can(CapSysPtrace) || sameUser && u.Can(theirs)
}
