package drill

import (
	"strconv"
	"strings"
	"testing"
)

// Teachers hand out seeds, so a change to these results needs a release note.
func TestSeedsAreStable(t *testing.T) {
	for seed, want := range map[string]string{
		"3":      "role-verb",
		"42":     "read-only-root+binding-subject",
		"week-3": "secret-key+policy-peer+token-not-mounted",
	} {
		if got := namesOf(choose(faultsNamed(t), seed, 0)); got != want {
			t.Errorf("seed %s selects %s, want %s", seed, got, want)
		}
	}
}

func TestSeedsReachEveryFault(t *testing.T) {
	all, seen := faultsNamed(t), map[string]bool{}
	for seed := range 500 {
		faults, topics := choose(all, strconv.Itoa(seed), 0), map[string]bool{}
		for _, f := range faults {
			seen[f.Name], topics[f.Topic] = true, true
		}
		if len(faults) == 0 || len(faults) > MaxFaults || len(topics) != len(faults) {
			t.Errorf("seed %d selects %q", seed, namesOf(faults))
		}
	}
	if len(seen) != len(all) || len(all) < 20 {
		t.Errorf("the seeds reach %d of %d faults", len(seen), len(all))
	}
}

func TestFaultsWriteDifferentFields(t *testing.T) {
	writers := map[string]string{}
	for _, f := range faultsNamed(t) {
		for pointer := range f.Set {
			field := string(f.Objects[0]) + pointer + "/"
			for other, name := range writers {
				if strings.HasPrefix(field, other) || strings.HasPrefix(other, field) {
					t.Errorf("%s and %s both write %s", f.Name, name, field)
				}
			}
			writers[field] = f.Name
		}
	}
}
