//go:build !linux

package confine

// To does nothing on this system.
func To(Access) error { return nil }
