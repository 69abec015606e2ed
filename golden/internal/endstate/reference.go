package endstate

import (
	"fmt"
	"maps"
	"path"
	"slices"
)

// A Reference is what the clean runs have in common.
type Reference struct {
	random  *randomness
	objects objects // that every run ended with
	// The other objects are only counted. This has the fewest and the most in a run, by resource and namespace.
	others   map[string]span
	most     map[string]disruptions // in a run, by name
	deleted  []string               // objects of the setup that every run deleted
	replaced []string               // objects that the operator replaced in every run, after the script's last write

	variations []*variation // of the fields that are <varies>
	occasional set          // the names of the objects that are only counted

	runs      []*Snapshot
	views     []*view
	realNames map[string][]string // by a name with placeholders
}

type span struct{ least, most int }

// NewReference takes at least one clean run.
func NewReference(runs []*Snapshot) *Reference {
	ref := &Reference{random: learnRandomness(runs), others: map[string]span{}, most: map[string]disruptions{}}
	var views []*view
	for _, run := range runs {
		views = append(views, run.view(ref.random))
	}
	ref.runs = runs
	ref.views = views
	ref.realNames = realNames(views)
	ref.objects = maps.Clone(views[0].objects)
	for _, v := range views[1:] {
		ref.merge(align(ref.objects, v.objects))
	}
	ref.learnVariations()
	ref.occasional = set{}
	var counts []map[string]int
	for _, v := range views {
		others := ref.othersIn(align(ref.objects, v.objects))
		maps.Copy(ref.occasional, others)
		counts = append(counts, countByCollection(others))
		for name, lives := range v.lives {
			d := countDisruptions(lives)
			most := ref.most[name]
			ref.most[name] = disruptions{max(most.recreations, d.recreations), max(most.rolls, d.rolls)}
		}
	}
	for _, count := range counts {
		for kind, n := range count {
			s := span{n, n}
			for _, other := range counts {
				s = span{min(s.least, other[kind]), max(s.most, other[kind])}
			}
			ref.others[kind] = s
		}
	}
	for name, lives := range views[0].lives {
		remains := func(v *view) bool { return v.objects[name].life != nil }
		if lives[0].own && lives[0].first().Setup && !slices.ContainsFunc(views, remains) {
			ref.deleted = append(ref.deleted, name)
		}
		if !slices.ContainsFunc(views, func(v *view) bool { return !v.replacedAtLast(name) }) {
			ref.replaced = append(ref.replaced, name)
		}
	}
	return ref
}

// merge generalizes the reference so that it matches one more run.
func (ref *Reference) merge(run objects) {
	for name, o := range ref.objects {
		other, exists := run[name]
		if !exists {
			delete(ref.objects, name)
			continue
		}
		if o.setup && other.setup {
			continue
		}
		merged := maps.Clone(o.fields())
		for _, field := range sortedKeys(merged, other.fields()) {
			a := merged[field]
			b := other.fields()[field]
			if a == nil || b == nil {
				merged[field] = optional
			} else if a != b && a != optional {
				merged[field] = varies
			}
		}
		ref.objects[name] = object{own: o.own || other.own}.withFields(merged)
	}
}

// othersIn returns the objects of a run that not every clean run has.
func (ref *Reference) othersIn(run objects) set {
	others := set{}
	for name, o := range run {
		if _, common := ref.objects[name]; o.own && !common {
			others[name] = true
		}
	}
	return others
}

func countByCollection(names set) map[string]int {
	counts := map[string]int{}
	for name := range names {
		counts[path.Dir(name)]++
	}
	return counts
}

// Differences compares a run with the clean runs: its end state, and what happened to its objects on the way.
func (ref *Reference) Differences(run *Snapshot) []Difference {
	v := run.view(ref.random)
	got := align(ref.objects, v.objects)
	all := slices.DeleteFunc(compare(ref.objects, got), func(d Difference) bool {
		_, common := ref.objects[d.Object]
		_, counted := ref.others[path.Dir(d.Object)]
		return !common && counted
	})
	counts := countByCollection(ref.othersIn(got))
	for _, kind := range slices.Sorted(maps.Keys(ref.others)) {
		n := counts[kind]
		if nearest := min(max(n, ref.others[kind].least), ref.others[kind].most); n != nearest {
			text := fmt.Sprintf("%d with names that vary, instead of %d", n, nearest)
			all = append(all, Difference{Object: kind + "/*", Text: text})
		}
	}
	return slices.Concat(ref.extraDisruptions(v), all, ref.variationDifferences(newSampler(v)))
}

// extraDisruptions allows fewer than in the clean runs, because an operator that lags may skip a state. It also allows
// repeating a temporary object such as a Job, because an operator cannot record that a step is done in the same write
// that does it. A claim is never temporary.
func (ref *Reference) extraDisruptions(v *view) (all []Difference) {
	for _, name := range slices.Sorted(maps.Keys(v.lives)) {
		got := countDisruptions(v.lives[name])
		most := ref.most[name]
		_, lasting := v.objects[name]
		lasting = lasting || resourceOf(name) == "persistentvolumeclaims"
		if lasting && got.recreations > most.recreations {
			all = append(all, Difference{Object: name, Text: recreated + howOften(got.recreations, most.recreations)})
		}
		if got.rolls > most.rolls {
			text := rolled + howOften(got.rolls, most.rolls)
			all = append(all, Difference{Object: name, Field: templateField, Text: text})
		}
	}
	return all
}

// replacedAtLast reports whether the operator reacted to the script's last write by replacing all objects of a name.
func (v *view) replacedAtLast(name string) bool {
	old := v.predatingLastWrite(name)
	kept := func(l *life) bool { return l.deleted == 0 || l.deleter != Operator }
	return len(old) > 0 && !slices.ContainsFunc(old, kept) && v.objects[name].life != nil
}

// predatingLastWrite returns the objects of a name that existed at the script's last write.
func (v *view) predatingLastWrite(name string) []*life {
	return slices.DeleteFunc(slices.Clone(v.lives[name]), func(l *life) bool { return !l.existsAt(v.lastWrite) })
}

// Unreplaced lists the objects that a run kept although the clean runs replaced them, such as a pod that must restart
// to read its new configuration. It is only meaningful if the run was like them up to the script's last write: an
// operator that lags may skip a change that the script undoes.
func (ref *Reference) Unreplaced(run *Snapshot) (all []Difference) {
	if len(ref.replaced) == 0 {
		return nil
	}
	v := run.view(ref.random)
	for _, name := range slices.Sorted(slices.Values(ref.replaced)) {
		if slices.ContainsFunc(v.predatingLastWrite(name), func(l *life) bool { return l.deleted == 0 }) {
			all = append(all, Difference{Object: name, Text: "not replaced after the script's last write"})
		}
	}
	return all
}

const templateField = "spec.template"

func howOften(got, want int) string {
	if want == 0 {
		return ""
	}
	return fmt.Sprintf(" %d times instead of %d", got, want)
}
