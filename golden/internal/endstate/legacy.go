package endstate

import (
	"maps"
	"slices"
	"sync"

	"kuberow/internal/base/lazyregexp"
)

// A golden file of the first format cannot be converted, because it lacks too much. Each clean run is instead described
// in that format (legacy_fields.go), and compared with the file. What the format leaves out is reported as unknown.
//
// A difference counts only if every run has it. The format omits whatever has a random name, and the release that wrote
// it accepted a value that varies even where its own runs had happened to agree.

var (
	// The server adds these whatever a client sends, so their absence from a file hides nothing.
	implied = lazyregexp.New(`\[` + tokenVolume + `|(ontainers\[[^\]]*\]\.resources|spec\.securityContext|` +
		`emplate\.metadata|^spec\.podSelector|^status\.loadBalancer|\.lastState|Statuses\[[^\]]*\]\.resources)$`)

	// An empty rule or selector matches everything, whereas a missing one matches nothing.
	matchesAll = lazyregexp.New(`(\[\d+\]|[sS]elector)$`)
)

func compareLegacy(file objects, got *Golden) (differences, unknown []Difference) {
	want := legacyExpectations(file, got.ignored)
	differences, unknown = compareRuns(want, got.legacyRuns(false))
	if len(differences) > 0 { // perhaps only in an order that has no meaning
		if rest, restUnknown := compareRuns(want, got.legacyRuns(true)); len(rest) == 0 {
			differences = nil
			unknown = restUnknown
		}
	}
	for _, name := range slices.Sorted(maps.Keys(got.objects)) {
		if got.objects[name].fields()[deletedField] != nil {
			unknown = append(unknown, Difference{Object: name, Text: "deleted"})
		} else if stageSuffix().MatchString(name) {
			unknown = append(unknown, Difference{Object: name, Text: "exists"})
		}
	}
	return differences, emptyRulesFirst(unknown)
}

// legacyExpectations leaves out what a file has but is not compared.
func legacyExpectations(file objects, ignored func(string) bool) objects {
	want := objects{}
	for name, o := range file {
		if ignored(name) {
			continue
		}
		kept := fields{}
		for field, value := range o.fields() {
			if !isBookkeeping(resourceOf(name), field) && !ignored(name+" "+field) {
				kept[field] = rounded(value)
			}
		}
		want[name] = o.withFields(kept)
	}
	return want
}

func (g *Golden) legacyRuns(sortLists bool) (runs []objects) {
	for _, run := range g.runs {
		runs = append(runs, newLegacyView(run, sortLists).describe(g.ignored))
	}
	return runs
}

func compareRuns(want objects, runs []objects) (differences, unknown []Difference) {
	found := make([][]Difference, len(runs))
	for i, run := range runs {
		found[i] = compare(want, align(want, recordedPart(run, want, runs)))
	}
	unknown = unrecorded(runs[0], recordedPart(runs[0], want, runs))
	worst := slices.MaxFunc(found, func(a, b []Difference) int { return len(a) - len(b) })
	for _, d := range worst {
		if isInEveryRun(d, found, want) {
			differences = append(differences, d)
		} else {
			d.Text = "differs between clean runs"
			unknown = append(unknown, d)
		}
	}
	return differences, unknown
}

// isInEveryRun treats objects that share a name as one, because each run may pair them differently with the file's.
func isInEveryRun(d Difference, runs [][]Difference, want objects) bool {
	name := unnumbered(d.Object)
	_, shared := want[numbered(name, 2)]
	alike := func(other Difference) bool {
		whole := shared || d.Field == "" || other.Field == ""
		return unnumbered(other.Object) == name && (whole || other.Field == d.Field)
	}
	return !slices.ContainsFunc(runs, func(run []Difference) bool { return !slices.ContainsFunc(run, alike) })
}

// recordedPart removes the fields of a run whose absence from the file means nothing.
func recordedPart(run, want objects, runs []objects) objects {
	part := objects{}
	for name, o := range run {
		all := o.fields
		o.fields = sync.OnceValue(func() fields {
			kept := maps.Clone(all())
			maps.DeleteFunc(kept, func(field string, value any) bool {
				inFile := want.valuesOf(name, field)
				if isStructure(field, value) { // a file has it only if someone added it
					return !slices.ContainsFunc(inFile, func(v any) bool { return isStructure(field, v) })
				}
				lacksIt := func(other objects) bool { return len(other.valuesOf(name, field)) == 0 }
				return len(inFile) == 0 && slices.ContainsFunc(runs, lacksIt)
			})
			return kept
		})
		part[name] = o
	}
	return part
}

// valuesOf returns the values that a field has in an object, and in the others of that name.
func (all objects) valuesOf(name, field string) (values []any) {
	for n := 1; ; n++ {
		o, exists := all[numbered(unnumbered(name), n)]
		if !exists {
			return values
		}
		if value := o.fields()[field]; value != nil {
			values = append(values, value)
		}
	}
}

// unrecorded lists the values of a run that are not in its recorded part, or only as a placeholder.
func unrecorded(run, recorded objects) (all []Difference) {
	for _, name := range slices.Sorted(maps.Keys(run)) {
		if !run[name].own {
			continue
		}
		values := run[name].fields()
		kept := recorded[name].fields()
		for _, field := range slices.Sorted(maps.Keys(values)) {
			value := values[field]
			if v, ok := value.(*inexact); ok && v.hidden != nil {
				value = v.hidden
			} else if kept[field] != nil || implied().MatchString(field) {
				continue
			}
			all = append(all, Difference{Object: name, Field: field, Text: show(value), got: value})
		}
	}
	return all
}

// emptyRulesFirst lets a short note show what matters most.
func emptyRulesFirst(unknown []Difference) []Difference {
	var rules, others []Difference
	for _, d := range unknown {
		if d.got == emptyObject && matchesAll().MatchString(d.Field) {
			d.Text += ", which the file cannot tell from unset"
			rules = append(rules, d)
		} else {
			others = append(others, d)
		}
	}
	return append(rules, others...)
}
