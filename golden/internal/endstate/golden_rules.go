package endstate

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"kuberow/golden/internal/varying"
)

// In a golden file, <varies> accepts any value. Further lines narrow that to what the clean runs agreed on. They are
// optional, so a file without them keeps its verdict, and a user can delete one that is too strict.
//
// Nothing confirms a difference from a golden file, so a rule fails only if no clean run meets it.

// These follow the path of a field.
const (
	typeRule    = ".<type>"
	patternRule = ".<pattern>"
	limitRule   = ".<limit>"
	copyRule    = ".<also in>"
)

// rules holds the values of a place's lines, by their suffix.
type rules map[string]string

// addRules keeps only the rules that all tests of a suite share, if several have one place.
func (g *Golden) addRules(ref *Reference, stage string) {
	g.references[stage] = append(g.references[stage], ref)
	for _, v := range ref.variations {
		if g.ignored(v.object) || g.ignored(v.String()) {
			continue
		}
		at := place{v.object + stage, v.field}
		own := v.rulesFor(g.ignored)
		setOnce(g.rules, at, own)
		maps.DeleteFunc(g.rules[at], func(suffix, value string) bool { return own[suffix] != value })
	}
}

// rulesFor has no pattern for a text that is not random, because the next test may lose a race in another way.
func (v *variation) rulesFor(ignored func(string) bool) rules {
	if v.valueType == "" {
		return nil
	}
	all := rules{}
	if v.text.Limit != "" {
		all[limitRule] = v.text.Limit
	}
	if !v.isRandom() {
		all[typeRule] = v.valueType
		return all
	}
	all[patternRule] = v.publicPattern()
	for _, c := range v.copies {
		if !ignored(c.in.object) && !ignored(c.in.String()) {
			setOnce(all, copyRule, c.in.String())
		}
	}
	return all
}

// publicPattern hashes the constant text of a Secret.
func (v *variation) publicPattern() string {
	pattern := v.text.Durable()
	literals, _ := pattern.Split()
	if constant := strings.Join(literals, ""); v.isSecret() && constant != "" {
		return hash(constant)
	}
	return string(pattern)
}

// takeRules moves the rules out of the fields of a parsed object.
func (g *Golden) takeRules(name string, parsed fields) error {
	for _, line := range slices.Sorted(maps.Keys(parsed)) {
		for _, suffix := range []string{typeRule, patternRule, limitRule, copyRule} {
			field, found := strings.CutSuffix(line, suffix)
			if !found {
				continue
			}
			if _, isText := parsed[line].(string); !isText && parsed[line] != varies && parsed[line] != optional {
				return fmt.Errorf("%s must be a string", line)
			}
			if suffix == limitRule && !varying.IsLimit(fmt.Sprint(parsed[line])) {
				return fmt.Errorf(`%s must be a limit such as "has at most 2 words"`, line)
			}
			at := placeOf(name, field)
			setOnce(g.rules, at, rules{})
			g.rules[at][suffix] = fmt.Sprint(parsed[line])
			delete(parsed, line)
		}
	}
	return nil
}

// evidence is what the clean runs had at a place of a golden file.
type evidence struct {
	place      // without the stage
	samples    []sample
	variations []*variation
}

func (g *Golden) evidenceFor(at place) evidence {
	stage := stageSuffix().FindString(at.object)
	e := evidence{place: place{strings.TrimSuffix(at.object, stage), at.field}}
	for _, ref := range g.references[stage] {
		for _, run := range ref.samplers() {
			e.samples = append(e.samples, run.final(e.place)...)
		}
		for _, v := range ref.variations {
			if v.place == e.place {
				e.variations = append(e.variations, v)
			}
		}
	}
	return e
}

func (g *Golden) brokenRules(got *Golden) (all []Difference) {
	for _, at := range slices.SortedFunc(maps.Keys(g.rules), comparePlaces) {
		e := got.evidenceFor(at)
		if len(e.samples) == 0 { // the field's own line decides whether it may be missing
			continue
		}
		if text := e.misfit(g.rules[at], g.salt); text != "" {
			all = append(all, at.difference(text))
			continue
		}
		object, field, _ := strings.Cut(g.rules[at][copyRule], " ")
		if other := (place{object, field}); object != "" && !e.isCopiedTo(other) {
			d := at.notCopiedTo(other)
			if !slices.ContainsFunc(e.variations, (*variation).isRandom) {
				d.Text = "no longer random"
			}
			all = append(all, d)
		}
	}
	return all
}

func (e evidence) misfit(r rules, fileSalt salt) (text string) {
	pattern, hasPattern := r[patternRule]
	if e.isSecret() && isHash(pattern) {
		fits := func(v *variation) bool { return fileSalt.apply(v.publicPattern()) == pattern }
		if !slices.ContainsFunc(e.variations, fits) {
			return otherSecretText
		}
		hasPattern = false
	}
	for _, s := range e.samples {
		text = typeMisfit(r[typeRule], s)
		if text == "" && hasPattern {
			text = e.patternMisfit(varying.Pattern(pattern), s)
		}
		text = cmp.Or(text, limitMisfit(r[limitRule], s))
		if text == "" {
			break
		}
	}
	return text
}

func (e evidence) isCopiedTo(other place) bool {
	return slices.ContainsFunc(e.variations, func(v *variation) bool {
		return slices.ContainsFunc(v.copies, func(c copied) bool { return c.in == other })
	})
}

// isOlderHash reports whether a file differs only because its hash of a Secret includes what the cluster chose.
func (g *Golden) isOlderHash(d Difference, fileSalt salt) bool {
	at := placeOf(d.Object, d.Field)
	want, _ := d.want.(string)
	got, isFixed := d.got.(string)
	if !at.isSecret() || !isFixed || !isHash(want) {
		return false
	}
	hadIt := func(s sample) bool {
		return fileSalt.apply(fmt.Sprint(s.shown)) == got && fileSalt.apply(s.rawHash) == want
	}
	return tokenPlaceholder().MatchString(got) || slices.ContainsFunc(g.evidenceFor(at).samples, hadIt)
}
