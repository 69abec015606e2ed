package drill

import (
	"crypto/sha256"
	"fmt"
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

// The digest was computed with the code and the faults of commit d44d064, which had only one level.
func TestReleasedSeedsKeepTheirFaults(t *testing.T) {
	all := faultsNamed(t)
	selected := ""
	for seed := range 1000 {
		for count := range MaxFaults + 1 {
			selected += namesOf(choose(all, strconv.Itoa(seed), count)) + "\n"
		}
	}
	const want = "470d634cc3e25ede103034c193221dae3d86b3fbc1aa5287269c38677dbb6428"
	if got := fmt.Sprintf("%x", sha256.Sum256([]byte(selected))); got != want {
		t.Errorf("the seeds select other faults: the digest is %s", got)
	}
}

func TestSeedsReachEveryFault(t *testing.T) {
	wantAllReached(t, faultsNamed(t), 20)
	wantAllReached(t, adminFaults(t), 8)
}

func wantAllReached(t *testing.T, all []fault, atLeast int) {
	t.Helper()
	seen := map[string]bool{}
	for seed := range 500 {
		faults := choose(all, strconv.Itoa(seed), 0)
		topics := map[string]bool{}
		for _, f := range faults {
			seen[f.Name] = true
			topics[f.Topic] = true
		}
		if len(faults) == 0 || len(faults) > MaxFaults || len(topics) != len(faults) {
			t.Errorf("seed %d selects %q", seed, namesOf(faults))
		}
	}
	if len(seen) != len(all) || len(all) < atLeast {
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
