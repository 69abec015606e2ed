package diagnose

import (
	"cmp"
	"encoding/json"
	"fmt"
	"path"
	"slices"

	corev1 "k8s.io/api/core/v1"
)

// remaining returns the candidates that the checks have not ruled out.
func (s *search) remaining() []*candidate {
	born := slices.IndexFunc(s.candidates, func(c *candidate) bool { return c.Key == s.subject })
	rollsOut := !slices.Contains([]string{"replicasets", "controllers", "cronjobs"}, folderOf(path.Dir(s.subject)))
	var remaining []*candidate
	for i, c := range s.candidates {
		isDormant := s.stage() != nil && c.Change != "created" && !c.IsLost
		switch {
		case c.Revision <= s.cleared, c.Revision > s.failing:
		case i < born && !isDormant:
		case c.Key == s.subject && c.Revision <= s.worked && rollsOut && !s.isUntried(c): // it was seen to work
		default:
			remaining = append(remaining, c)
		}
	}
	if s.isOfProgram() { // a new value, such as a script, can keep the mistake of the one before
		return remaining
	}
	return slices.DeleteFunc(slices.Clone(remaining), func(c *candidate) bool {
		return slices.ContainsFunc(remaining, func(later *candidate) bool {
			return later.replaces(c) && later.Revision <= s.signs
		})
	})
}

// isUntried reports whether a write edited a pod, and the container that was seen to work had started before it.
func (s *search) isUntried(c *candidate) bool {
	var before corev1.Pod
	if s.subject != s.Key || len(s.workingPods) == 0 || json.Unmarshal(c.Before, &before) != nil {
		return false
	}
	was, existed := runOf(&before, s.facts.Container)
	now, _ := runOf(&s.workingPods[0], s.facts.Container)
	return existed && (now.status.State.Running == nil || now.status.ContainerID == was.status.ContainerID)
}

// conclude picks the write among the remaining candidates.
func (s *search) conclude() origin {
	o := origin{period: s.period}
	remaining := s.remaining()
	known := slices.DeleteFunc(slices.Clone(remaining), func(c *candidate) bool {
		return c.IsLost || c.Revision <= s.horizon
	})
	// A write that explains little is no better a guess than those that compaction has removed.
	isCompacted := func(c *candidate) bool { return c.Change != "imported" && !slices.Contains(known, c) }
	isStrong := func(c *candidate) bool { return c.weight > setting }
	if len(known) == 0 || slices.ContainsFunc(remaining, isCompacted) && !slices.ContainsFunc(known, isStrong) {
		o.whyNone = s.whyNone(remaining)
		return o
	}
	// Of equal weights, the last write before the first signs wins, or else the first one after them.
	closeness := func(c *candidate) int64 {
		if c.Revision > s.signs {
			return -c.Revision
		}
		return c.Revision
	}
	o.write = slices.MaxFunc(known, func(a, b *candidate) int {
		return cmp.Or(cmp.Compare(a.weight, b.weight), cmp.Compare(closeness(a), closeness(b)))
	})
	for _, c := range known {
		if c.Revision != o.write.Revision {
			o.rivals = append(o.rivals, c.Revision)
		}
	}
	o.isProven = len(remaining) == 1 && s.proves(o.write)
	return o
}

// proves reports whether the only candidate that remains must be the origin.
func (s *search) proves(c *candidate) bool {
	isReplaced := slices.ContainsFunc(s.candidates, func(later *candidate) bool { return later.replaces(c) })
	switch {
	case s.horizon > 0, s.isPartial, s.isDoubtful, c.Revision > s.signs:
		return false
	case s.hasGap && isReplaced: // it may have been repaired, and broken again
		return false
	case s.Rule == "denied" && c.Key == s.subject: // no row shows since when a program needs the permission
		return false
	case s.isOfProgram(): // which can also fail because of its data, or of other programs
		return c.weight == direct && s.delay() <= maxDelay
	}
	return true
}

const beforeImport = "the history before the import is not available"

func (s *search) whyNone(remaining []*candidate) string {
	switch {
	case slices.ContainsFunc(remaining, func(c *candidate) bool { return c.Change == "imported" }):
		return beforeImport
	case s.horizon > 0:
		return fmt.Sprintf("the history before revision %d has been compacted, or is too long to check", s.horizon)
	case len(remaining) > 0:
		return "the history of its fields has been compacted"
	case s.isOfProgram(): // a write to another object may well explain it
		return "no write to its template, ConfigMaps or Secrets explains when it began, and a program can depend on more"
	}
	return "no write to the fields that it depends on explains when it began"
}
