//go:build drills

package drill

import (
	"slices"
	"testing"
)

// If all faults can be injected together and then fixed in either order, no fault or fix gets in the way of another.
func TestAllFaultsAtOnce(t *testing.T) {
	forward, backward := faultsNamed(t), faultsNamed(t)
	slices.Reverse(backward)
	t.Run("forward", func(t *testing.T) { start(t, forward...).solve(forward...) })
	t.Run("backward", func(t *testing.T) { start(t, forward...).solve(backward...) })
}
