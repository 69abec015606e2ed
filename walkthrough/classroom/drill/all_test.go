//go:build drills

package drill

import (
	"slices"
	"testing"
)

func init() { thorough = true }

// If all faults can be injected together and then fixed in either order, no fault or fix gets in the way of another.
func TestAllFaultsAtOnce(t *testing.T) {
	forward := faultsNamed(t)
	backward := faultsNamed(t)
	slices.Reverse(backward)
	t.Run("forward", func(t *testing.T) { start(t, forward...).solve(forward...) })
	t.Run("backward", func(t *testing.T) { start(t, forward...).solve(backward...) })
}

// Each pair of admin faults must break the shop until both are fixed.
func TestAdminPairs(t *testing.T) {
	all := adminFaults(t)
	for i, a := range all {
		for _, b := range all[i+1:] {
			if a.Topic != b.Topic {
				t.Run(a.Name+"+"+b.Name, func(t *testing.T) { startWith(t, admin, a, b).solve(repairOrder(1, a, b)...) })
			}
		}
	}
}
