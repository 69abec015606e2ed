package feature

import (
	"errors"
	"testing"
)

func TestConflictsNameRowsOnce(t *testing.T) {
	seen := map[[2]Name]bool{}
	for _, c := range conflicts {
		for _, other := range c.Others {
			_, foundFirst := Find(c.Feature)
			_, foundSecond := Find(other)
			pair := [2]Name{min(c.Feature, other), max(c.Feature, other)}
			if !foundFirst || !foundSecond || other == c.Feature || c.Reason == "" || seen[pair] {
				t.Errorf("the conflict of %s and %s is repeated, lacks a reason or names no row", c.Feature, other)
			}
			seen[pair] = true
		}
	}
}

func TestAFeatureInheritsTheConflictsOfWhatItRequires(t *testing.T) {
	for _, f := range features {
		for _, required := range f.Requires {
			for _, other := range features {
				if Conflict(required, other.Name) != "" && Conflict(f.Name, other.Name) == "" {
					t.Errorf("%s combines with %s, but %s does not", f.Name, other.Name, required)
				}
			}
		}
	}
}

func TestCheck(t *testing.T) {
	if err := Check([]Name{Simulated, SystemPods, Encryption, Deterministic}); err != nil {
		t.Errorf("a valid combination is rejected: %v", err)
	}
	var conflict *ConflictError
	err := Check([]Name{Docker, Encryption, SystemPods})
	if !errors.As(err, &conflict) || conflict.A != SystemPods || conflict.B != Docker {
		t.Errorf("got %v, want a conflict of system pods and Docker", err)
	}
	if Check([]Name{Simulated, "time-travel"}) == nil {
		t.Error("a feature without a row is accepted")
	}
}
