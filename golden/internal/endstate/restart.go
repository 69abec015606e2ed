package endstate

import (
	"bytes"
	"slices"

	"kuberow/internal/base/lazyregexp"
)

// Changes compares one run before and after a restart of the operator. Unlike a comparison between runs, that shows a
// new value in a field that varies, such as a password.
//
// With stale caches, an operator cannot avoid acting on an old spec for a moment. It may then undo a rollout, and replace
// pods that are made to be replaced.
func (ref *Reference) Changes(before, after *Snapshot, stale bool) (all []Difference) {
	earlier := before.view(ref.random)
	later := after.view(ref.random)
	replaced := set{}
	for _, old := range before.lives {
		now := after.byUID[old.uid()]
		if old.deleted != 0 || now == nil || !now.own {
			continue
		}
		name := later.names[now]
		isNew := func(l *life) bool { return !l.removed && before.byUID[l.uid()] == nil }
		excused := stale && before.isReplaceablePod(old)
		templateChanged := !bytes.Equal(old.last().template, now.last().template)
		switch {
		case now.removed && slices.ContainsFunc(later.lives[name], isNew):
			if !excused && !replaced[name] {
				replaced[name] = true
				all = append(all, Difference{Object: name, Text: recreated})
			}
		case templateChanged || !stale && now.rolls > old.rolls:
			all = append(all, Difference{Object: name, Field: templateField, Text: rolled})
		}
	}
	want := align(ref.objects, earlier.objects)
	got := align(want, later.objects)
	for _, d := range compare(want, got) {
		if !replaced[unnumbered(d.Object)] && !ref.mayChange(d, earlier, want[d.Object].life, got[d.Object].life) {
			all = append(all, d)
		}
	}
	return all
}

// isReplaceablePod reports whether an object is a pod with a generated name, or a pod of a StatefulSet.
func (s *Snapshot) isReplaceablePod(l *life) bool {
	pod := l.first()
	if pod.resource() != "pods" {
		return false
	}
	for _, reference := range pod.metadata.OwnerReferences {
		if owner := s.byUID[reference.UID]; owner != nil && owner.first().resource() == "statefulsets" {
			return true
		}
	}
	return pod.hasGeneratedName()
}

// reading matches a counter, a Unix time, or a time of day in any format.
var reading = lazyregexp.New(`^"?[\d.e+]+"?$|\d\d:\d\d`)

// mayChange reports whether a restart may change a field. It must be one that differs between the clean runs, and that
// reports on the operator's work and does not configure anything.
func (ref *Reference) mayChange(d Difference, earlier *view, old, now *life) bool {
	clean, common := ref.objects[d.Object]
	if d.Field == "" || !common {
		return false
	}
	if expected := clean.fields()[d.Field]; expected != varies && expected != optional {
		return false
	}
	if old.uid() != now.uid() { // a replaceable pod
		return true
	}
	if !inStatus(d.Field) && !isBelow(d.Field, "metadata.annotations") {
		return false
	}
	if d.want == nil || d.got == nil || reading().MatchString(show(d.want)) && reading().MatchString(show(d.got)) {
		return true
	}
	// A value that changed before the restart too, such as the ID of the last reconcile, was never meant to last.
	return slices.ContainsFunc(old.versions, func(version *Version) bool {
		value := earlier.flatten(old, version).fields[d.Field]
		return value != nil && value != d.want
	})
}
