package submission

import "slices"

// SameVersion reports whether the student's copy of the exercise is known to differ from the teacher's in no more
// than its prose.
func (r *Receipt) SameVersion(rubric *Rubric) bool {
	onlyChecksum := r.Version == "" && r.Checksum != ""
	if onlyChecksum {
		return slices.Contains(rubric.Checksums, r.Checksum)
	}
	return r.Version == rubric.Version
}

// ResultOf returns the recorded result of rubric.Checks[i], and whether there is one.
// Results are stored by fact, which is prose: the teacher may have reworded it since the student saw it.
func (r *Receipt) ResultOf(rubric *Rubric, i int) (Result, bool) {
	sameChecks := rubric.Version != "" && r.SameVersion(rubric)
	fact := rubric.Checks[i].Fact
	if sameChecks && len(r.Facts) == len(rubric.Checks) {
		fact = r.Facts[i]
	}
	result, found := r.Results[fact]
	// A receipt of d4a9d98 has no Facts. If all of its checks passed, it does not matter which was which.
	if !found && sameChecks && r.Facts == nil && r.AllPassed() {
		return Result{Passed: true}, true
	}
	return result, found
}

// AllPassed reports whether the student solved their version. It is false if the exercise was not reached.
func (r *Receipt) AllPassed() bool {
	for _, result := range r.Results {
		if !result.Passed {
			return false
		}
	}
	return len(r.Results) > 0
}
