package optest

import (
	"maps"
	"regexp"
	"slices"
	"strings"
	"time"

	"kuberow/golden/internal/endstate"
)

// reference is what the clean runs have in common.
type reference struct {
	states      *endstate.Reference
	checkpoints endstate.Checkpoints

	writes       []write
	lastWrites   []write                // before each command of the script
	rejections   map[rejectionKind]bool // in any of them
	watches      bool
	locks        int
	longestQuiet time.Duration // while the script ran
	homeAdvice   string
}

func newReference(runs []*result) *reference {
	first := runs[0]
	ref := &reference{writes: first.writes, locks: first.locks, rejections: map[rejectionKind]bool{}}
	ref.homeAdvice = first.homeAdvice
	var states []state
	var checkpoints [][]endstate.Checkpoint
	for _, run := range runs {
		ref.watches = ref.watches || run.watches
		ref.longestQuiet = max(ref.longestQuiet, run.longestQuiet)
		ref.lastWrites = append(ref.lastWrites, run.lastWrites...)
		maps.Copy(ref.rejections, run.rejections)
		absent := func(w write) bool { return !slices.Contains(run.writes, w) }
		ref.writes = slices.DeleteFunc(slices.Clone(ref.writes), absent)
		states = append(states, run.state)
		checkpoints = append(checkpoints, run.checkpoints)
	}
	ref.states = endstate.NewReference(states)
	ref.checkpoints = endstate.NewCheckpoints(states, checkpoints)
	return ref
}

type difference = endstate.Difference

// differences compares a run with the clean runs.
func (ref *reference) differences(got state) []difference { return ref.states.Differences(got) }

// endDifferences compares the state after the script with the clean runs.
func (r *run) endDifferences(got state) []difference {
	r.mu.Lock()
	overtaken := r.overtaken
	r.mu.Unlock()
	if overtaken {
		return r.reference.differences(got)
	}
	return append(r.reference.differences(got), r.reference.states.Unreplaced(got)...)
}

// changes compares a run before and after a restart, which may have had stale caches.
func (ref *reference) changes(before, after state, stale bool) []difference {
	return ref.states.Changes(before, after, stale)
}

// compare returns the progress of a run between two states.
func compare(before, after state) []difference { return endstate.Progress(before, after) }

// relevant formats the differences that --ignore does not match.
func (t *test) relevant(differences []difference) (lines []string) {
	for _, d := range differences {
		if !t.ignores(d) {
			lines = append(lines, subjectOf(d)+": "+endstate.WithoutHashes(d.Text))
		}
	}
	return lines
}

func subjectOf(d difference) string { return strings.TrimSpace(d.Object + " " + d.Field) }

func (t *test) ignores(d difference) bool {
	return t.ignored(subjectOf(d)) || t.ignoredByRealName(d) || d.Other != nil && t.ignores(*d.Other)
}

// atEveryStage formats what is found with the end state of the clean runs, and with their states before a cleanup.
func (t *test) atEveryStage(ref *reference, find func(*endstate.Reference) []difference) []string {
	lines := t.relevant(find(ref.states))
	var earlier []string
	for _, references := range ref.checkpoints {
		for _, checkpoint := range references {
			earlier = append(earlier, t.relevant(find(checkpoint))...)
		}
	}
	for _, line := range slices.Sorted(slices.Values(earlier)) {
		if !slices.Contains(lines, line) {
			lines = append(lines, line)
		}
	}
	return lines
}

// describeVariation returns the note on what the first clean runs disagree on, if anything.
func (t *test) describeVariation(limit int) string {
	if t.reference == nil {
		return ""
	}
	redirected := func(d difference) bool { return t.isWebhook(d.Object) } // kuberow chose its port
	lines := t.atEveryStage(t.reference, func(ref *endstate.Reference) []difference {
		return slices.DeleteFunc(ref.Varying(), redirected)
	})
	if len(lines) == 0 {
		return ""
	}
	return "Note: these differ between clean runs, so their exact values were not compared:\n" + indent(lines, limit)
}

// ignoredByRealName lets a pattern such as jobs/test-* match jobs/<namespace>/x. It must match everything that the
// placeholder stands for, or it would hide the findings of other namespaces.
func (t *test) ignoredByRealName(d difference) bool {
	if t.reference == nil {
		return false
	}
	names := t.reference.states.RealNames(d.Object)
	compared := func(name string) bool { return !t.ignored(strings.TrimSpace(name + " " + d.Field)) }
	return len(names) > 0 && !slices.ContainsFunc(names, compared)
}

// matcher reports whether a text is one of the patterns, or a field below one.
func matcher(patterns []string) func(string) bool {
	var all []*regexp.Regexp
	for _, pattern := range patterns {
		quoted := regexp.QuoteMeta(strings.ToValidUTF8(strings.Join(strings.Fields(pattern), " "), ""))
		all = append(all, regexp.MustCompile("^"+strings.ReplaceAll(quoted, `\*`, ".*")+`($|[ .\[])`))
	}
	return func(text string) bool {
		return slices.ContainsFunc(all, func(re *regexp.Regexp) bool { return re.MatchString(text) })
	}
}
