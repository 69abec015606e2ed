package recording

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"kuberow/golden/internal/varying"
	"kuberow/internal/base/lazyregexp"
)

// A trait is a statement about what a field's placeholders hide, such as "<varies:1> is hexadecimal". Each has its own
// line below the field, so that the user can delete one on which the runs agreed by chance.
const traitMark = "~ "

// traits returns those that hold in all runs of a merged field.
func (m *merger) traits(l line) []string {
	const fewestRuns = 3
	if len(l.samples) < fewestRuns || !strings.Contains(l.text, "<") || l.text == varying.Optional {
		return nil
	}
	l.traits = slices.Concat(m.shapes(l), exactTraits(l, l.samples[0]), periods(l.samples))
	l.traits = slices.DeleteFunc(l.traits, func(trait string) bool { return m.repeatsFormat(trait, l.samples[0]) })
	for _, got := range l.samples {
		lost := lostTraits(l, got)
		l.traits = slices.DeleteFunc(l.traits, func(trait string) bool { return slices.Contains(lost, trait) })
	}
	return l.traits
}

// repeatsFormat reports whether an earlier field states the format of the same text, such as a name with the time.
func (m *merger) repeatsFormat(trait string, sample line) bool {
	at := strings.Index(sample.text, anyTime)
	if !strings.HasPrefix(trait, anyTime+" ") || at <= 0 {
		return false
	}
	start := strings.LastIndexAny(sample.text[:at], " \n/=:\"'") + 1
	statement := sample.text[start:at] + trait
	isRepeated := start < at && slices.Contains(m.timed, statement)
	m.timed = append(m.timed, statement)
	return isRepeated
}

// lostTraits takes a line of a run that fits the recorded one.
func lostTraits(want, got line) []string {
	if len(want.traits) == 0 {
		return nil
	}
	random := randomValues(want, got)
	exact := exactTraits(want, got)
	return slices.DeleteFunc(slices.Clone(want.traits), func(trait string) bool {
		subject, shape, _ := strings.Cut(trait, " ")
		if varying.IsLimit(shape) {
			return varying.HasShape(maskedValues(want, got)[subject], shape)
		}
		if value, found := random[subject]; found {
			return varying.HasShape(value, shape)
		}
		return slices.Contains(exact, trait) || hasPeriod(got, trait)
	})
}

// traitTopic matches the words that a trait has whatever the value is.
var traitTopic = lazyregexp.New(`^(the certificate \w+ \w+ \w+|the time|<[^>]+>)`)

// currentTrait says what is true in place of a lost trait, without showing a random value.
func currentTrait(lost string, want, got line) string {
	subject, shape, _ := strings.Cut(lost, " ")
	if varying.IsLimit(shape) {
		return subject + " has " + varying.Size(maskedValues(want, got)[subject])
	}
	if value, found := randomValues(want, got)[subject]; found && strings.HasPrefix(shape, "has ") {
		return fmt.Sprintf("%s has %d characters", subject, len(value))
	}
	for _, trait := range append(exactTraits(want, got), currentPeriod(got)...) {
		if traitTopic().FindString(trait) == traitTopic().FindString(lost) && !slices.Contains(want.traits, trait) {
			return trait
		}
	}
	switch {
	case strings.HasPrefix(lost, certificateTrait) && certificate(got) == nil:
		return "the value is not a certificate"
	case strings.HasSuffix(lost, "without spaces"):
		return subject + " has a space, or a character that is not printable"
	}
	return strings.NewReplacer(" is ", " is not ", " has ", " does not have ").Replace(lost)
}

// shapes describes each random value once, because its number ties the other places to that one.
func (m *merger) shapes(l line) (traits []string) {
	runs := each(l.samples, func(got line) map[string]string { return randomValues(l, got) })
	for _, hole := range slices.Sorted(maps.Keys(runs[0])) {
		values := each(runs, func(run map[string]string) string { return run[hole] })
		if slices.Contains(m.shaped, hole) || slices.ContainsFunc(values, reserved().MatchString) {
			continue
		}
		m.shaped = append(m.shaped, hole)
		for _, shape := range varying.Shapes(values) {
			traits = append(traits, hole+" "+shape)
		}
	}
	return traits
}

// randomValues returns what fills each numbered hole of a field's value. Those of a Secret are not hashed.
func randomValues(want, got line) map[string]string {
	var f filling // stays empty if the line does not fit
	switch {
	case want.parts != "":
		f.pattern = want.parts
		f.values, _ = fitParts(want.parts, got)
	case got.secret:
		f.pattern = varying.Pattern(want.text)
		f.values, _ = f.pattern.Match(got.raw)
	default:
		f, _ = fitValue(want, got)
	}
	byHole := map[string]string{}
	_, holes := f.pattern.Split()
	for i, value := range f.values {
		if holes[i].Number != "" {
			byHole[holes[i].String()] = got.masker.withCredentials(value)
		}
	}
	return byHole
}

// exactTraits returns the traits of a run's line that need no margin.
func exactTraits(want, got line) (traits []string) {
	if got.masker == nil {
		return nil
	}
	traits = certificateFacts(want, got)
	if strings.Contains(want.text, anyTime) || want.text == asNumber(anyTime) {
		for _, format := range got.masker.clock.Formats(got.raw) {
			traits = append(traits, anyTime+" is in "+format)
		}
	}
	return append(traits, escapings(want, got)...)
}

// escapings covers only constant secrets. Whether a random one has anything to escape is a matter of chance.
func escapings(want, got line) (traits []string) {
	if got.secret || !secretPlaceholder().MatchString(want.text) {
		return nil
	}
	for _, value := range got.masker.secretValues {
		placeholder := got.masker.secret(value)
		if !strings.Contains(want.text, placeholder) {
			continue
		}
		forms := encodings(value)
		for i, form := range forms {
			if !varying.Agree(forms) && slices.Index(forms, form) == i && strings.Contains(got.raw, form) {
				traits = append(traits, placeholder+" is "+encodingNames[i])
			}
		}
	}
	for _, o := range got.masker.secrets.FindEscapedInLine(got.raw) {
		spelling := got.raw[o.Start:o.End]
		with := got.masker.salted(o.With)
		trait := with + " is escaped as " + got.masker.secret(spelling)
		if strings.Contains(want.text, with) && !got.masker.secrets.Has(spelling) && !slices.Contains(traits, trait) {
			traits = append(traits, trait)
		}
	}
	return traits
}
