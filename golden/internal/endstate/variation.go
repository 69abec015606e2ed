package endstate

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"kuberow/golden/internal/varying"
	"kuberow/internal/base/lazyregexp"
)

// A variation is what the clean runs agree on about a place whose value differs between them.
type variation struct {
	place
	constants []any    // that every run has there too
	examples  []string // the other values, as they are shown
	valueType string   // "" if that differs too

	// The rest is only for strings.
	text    varying.Field
	copies  []copied
	lasting bool // no run replaced a random part
}

// copied says where else a random part appears in every run.
type copied struct {
	part int
	in   place
}

// derived matches the names of fields that are computed from a random value, and rightly change with their other input.
var derived = lazyregexp.New(`(?i)(hash|checksum|digest|revision|version)(es|s)?\]?$|\[checksum/`)

func (ref *Reference) samplers() (all []*sampler) {
	for _, v := range ref.views {
		all = append(all, newSampler(v))
	}
	return all
}

// placesWith returns where the reference has a wildcard.
func (ref *Reference) placesWith(wildcard symbol) []place {
	found := map[place]bool{}
	for name, o := range ref.objects {
		if !o.own || o.setup {
			continue
		}
		for field, value := range o.fields() {
			if value == wildcard {
				found[placeOf(name, field)] = true
			}
		}
	}
	return slices.SortedFunc(maps.Keys(found), comparePlaces)
}

func (ref *Reference) learnVariations() {
	runs := ref.samplers()
	for _, at := range ref.placesWith(varies) {
		if v := learnVariation(at, runs); v != nil {
			ref.variations = append(ref.variations, v)
		}
	}
	for _, v := range ref.variations {
		for _, other := range ref.variations {
			v.learnCopies(other.place, runs)
		}
	}
}

// learnVariation returns nil if the runs only have the same values in another order.
func learnVariation(at place, runs []*sampler) *variation {
	v := &variation{place: at}
	for _, candidate := range runs[0].final(at) {
		same := func(s sample) bool { return s.value == candidate.value }
		if every(runs, func(run *sampler) bool { return slices.ContainsFunc(run.final(at), same) }) {
			v.constants = append(v.constants, candidate.value)
		}
	}
	var types []string
	var texts [][]string
	for _, run := range runs {
		samples := v.varied(run.final(at))
		texts = append(texts, textsOf(samples))
		for _, s := range samples {
			types = append(types, typeOf(s.value))
			v.examples = append(v.examples, show(s.shown))
		}
	}
	if len(types) == 0 {
		return nil
	}
	if varying.Agree(types) {
		v.valueType = types[0]
	}
	if v.valueType == stringType {
		v.text = varying.LearnField(texts)
		v.lasting = v.isRandom() && !slices.ContainsFunc(runs, v.regenerated)
	}
	return v
}

func every[T any](all []T, holds func(T) bool) bool {
	return !slices.ContainsFunc(all, func(one T) bool { return !holds(one) })
}

func (v *variation) isRandom() bool { return v.text.RandomParts() > 0 }

func (v *variation) varied(samples []sample) []sample {
	constant := func(s sample) bool { return slices.Contains(v.constants, s.value) }
	return slices.DeleteFunc(slices.Clone(samples), constant)
}

// learnCopies leaves out what only reports share, such as the ID of the reconcile that wrote two objects.
func (v *variation) learnCopies(other place, runs []*sampler) {
	if other == v.place || v.reports() && other.reports() {
		return
	}
	for part := range v.text.RandomParts() {
		c := copied{part, other}
		if every(runs, func(run *sampler) bool { return v.hasCopy(c, run) }) {
			v.copies = append(v.copies, c)
		}
	}
}

func (v *variation) hasCopy(c copied, run *sampler) bool {
	return v.text.Copied(c.part, textsOf(v.varied(run.final(v.place))), textsOf(run.final(c.in)))
}

// regenerated reports whether an object had another random value earlier in a run.
func (v *variation) regenerated(run *sampler) bool {
	for _, l := range run.existing(v.object) {
		for _, version := range l.versions[:len(l.versions)-1] {
			if v.changedSince(run, l, version, v.text.Regenerated) {
				return true
			}
		}
	}
	return false
}

// changedSince reports whether some text of an earlier version has no successor at the end of the run.
func (v *variation) changedSince(run *sampler, l *life, earlier *Version, changed func(old, now string) bool) bool {
	current := textsOf(run.of(l, l.last())[v.place])
	if current == nil {
		current = []string{""}
	}
	return slices.ContainsFunc(textsOf(v.varied(run.of(l, earlier)[v.place])), func(old string) bool {
		return every(current, func(now string) bool { return changed(old, now) })
	})
}

const overwritten = "its random value was overwritten"

// variationDifferences leaves missing fields to compare.
func (ref *Reference) variationDifferences(run *sampler) (all []Difference) {
	misfit := map[place]bool{}
	for _, v := range ref.variations {
		samples := run.final(v.place)
		misfit[v.place] = len(samples) == 0
		for _, s := range v.varied(samples) {
			if text := v.misfit(s); text != "" {
				misfit[v.place] = true
				all = append(all, Difference{Object: v.object, Field: s.field, Text: text})
			}
		}
		// A retry may rightly repeat a report.
		mustLast := v.lasting && !v.reports() && !derived().MatchString(v.field)
		if mustLast && !misfit[v.place] && v.regenerated(run) {
			all = append(all, v.difference(overwritten))
		}
	}
	return append(all, ref.brokenCopies(run, misfit)...)
}

// brokenCopies reports each pair of places once, unless one of them has another difference.
func (ref *Reference) brokenCopies(run *sampler, misfit map[place]bool) (all []Difference) {
	reported := map[[2]place]bool{}
	for _, v := range ref.variations {
		for _, c := range v.copies {
			if misfit[v.place] || misfit[c.in] || reported[[2]place{v.place, c.in}] || v.hasCopy(c, run) {
				continue
			}
			reported[[2]place{v.place, c.in}] = true
			reported[[2]place{c.in, v.place}] = true
			all = append(all, v.notCopiedTo(c.in))
		}
	}
	return all
}

func (at place) notCopiedTo(other place) Difference {
	d := at.difference("its random value differs from that in " + other.String())
	d.Other = &Difference{Object: other.object, Field: other.field}
	return d
}

// misfit describes how a value differs from all those of the clean runs, if it does.
func (v *variation) misfit(s sample) string {
	if v.valueType != stringType {
		return typeMisfit(v.valueType, s)
	}
	return cmp.Or(v.patternMisfit(v.text.Pattern, s), limitMisfit(v.text.Limit, s))
}

// limitMisfit keeps a mask from accepting an appended error. A value of another type has a misfit of its own.
func limitMisfit(limit string, s sample) string {
	text, isText := s.value.(string)
	if limit == "" || !isText || varying.HasShape(text, limit) {
		return ""
	}
	return fmt.Sprintf("%s has %s, but should be a value that %s", show(s.shown), varying.Size(text), limit)
}

func typeMisfit(want string, s sample) string {
	if want == "" || typeOf(s.value) == want {
		return ""
	}
	return fmt.Sprintf("%s instead of any %s", show(s.shown), want)
}

const otherSecretText = "the text around the part that varies is different"

func (at place) patternMisfit(pattern varying.Pattern, s sample) string {
	text, isText := s.value.(string)
	_, fits := pattern.Match(text)
	switch {
	case !isText:
		return typeMisfit(stringType, s)
	case fits:
		return ""
	case text == "":
		return "empty instead of a value that varies"
	case at.isSecret():
		return otherSecretText
	}
	want := strings.Split(string(pattern), "\n")
	got := strings.Split(text, "\n")
	for len(want) > 1 && len(got) > 1 { // so that neither a long file nor its random lines hide the difference
		if _, fits := varying.Pattern(want[0]).Match(got[0]); !fits {
			break
		}
		want = want[1:]
		got = got[1:]
	}
	return show(strings.Join(got, "\n")) + " instead of " + show(strings.Join(want, "\n"))
}

// Varying lists what the clean runs disagree on. Random values come last, because the others may show a race.
func (ref *Reference) Varying() (all []Difference) {
	var random []Difference
	for _, v := range ref.variations {
		if v.isRandom() {
			random = append(random, v.difference("random"))
			continue
		}
		values := slices.Compact(slices.Sorted(slices.Values(v.examples)))
		all = append(all, v.difference(fmt.Sprintf("%.200s", strings.Join(values, " or "))))
	}
	for _, at := range ref.placesWith(optional) {
		all = append(all, at.difference("set in only some runs"))
	}
	for _, name := range slices.Sorted(maps.Keys(ref.occasional)) {
		all = append(all, Difference{Object: name, Text: "exists in only some runs"})
	}
	return append(all, random...)
}
