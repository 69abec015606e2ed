package endstate

import (
	"bytes"
	"slices"
)

const deleted = "deleted"

// Disruptions lists what an upgrade has deleted, recreated or rolled in one run, and the fields that caused a rollout.
// The script has ended, so what it seems to do is the new manifests' doing.
func (ref *Reference) Disruptions(before, after *Snapshot) (all []Difference) {
	view := after.view(ref.random)
	for _, old := range before.lives {
		now := after.byUID[old.uid()]
		if old.deleted != 0 || now == nil || !now.own || now.deleter == Script {
			continue
		}
		name := view.nameOf(now)
		isNew := func(l *life) bool { return l.deleted == 0 && before.byUID[l.uid()] == nil }
		switch {
		case now.deleted != 0 && slices.ContainsFunc(view.lives[name], isNew):
			all = append(all, Difference{Object: name, Text: recreated})
		case now.deleted != 0:
			all = append(all, Difference{Object: name, Text: deleted})
		case rolledByOperator(now.versions[len(old.versions)-1:]):
			all = append(all, Difference{Object: name, Field: templateField, Text: rolled})
			was := object{own: true}.withFields(view.flatten(now, old.last()).fields)
			is := object{own: true}.withFields(view.flatten(now, now.last()).fields)
			outside := func(d Difference) bool { return !isBelow(d.Field, templateField) }
			all = append(all, slices.DeleteFunc(compareObject(name, was, is), outside)...)
		}
	}
	return all
}

func rolledByOperator(versions []*Version) bool {
	for i, v := range versions[1:] {
		if v.Author == Operator && !bytes.Equal(versions[i].template, v.template) {
			return true
		}
	}
	return false
}

// Overwritten lists the random values that an upgrade has replaced or removed. The text around them may change, and so
// may metadata, and a status that changes in clean runs too. Disruptions covers pod templates.
func (ref *Reference) Overwritten(before, after *Snapshot) (all []Difference) {
	run := newSampler(after.view(ref.random))
	for _, v := range ref.variations {
		mayChange := isBelow(v.field, "metadata") || inStatus(v.field) && !v.lasting || derived().MatchString(v.field)
		lost := func(now *life) bool {
			old := before.byUID[now.uid()]
			rolls := now.last().template != nil && isBelow(v.field, templateField)
			return old != nil && !rolls && v.changedSince(run, now, old.last(), v.text.Lost)
		}
		if v.isRandom() && !mayChange && slices.ContainsFunc(run.existing(v.object), lost) {
			all = append(all, v.difference(overwritten))
		}
	}
	return all
}
