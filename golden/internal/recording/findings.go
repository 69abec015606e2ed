package recording

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"kuberow/golden/internal/varying"
)

// A file ends with what is still failing after its last command, as lines such as
//
//	finding container-config deployment/shop
//
// It has no text of a finding, because that differs between builds.

const (
	findingMark = "finding"
	// unknownFindings marks a file that no simulated cluster has been diagnosed for.
	unknownFindings = "# findings: unknown"
	replacedRule    = "secret-replaced"
)

// A Finding is a problem that remains after the last command.
type Finding struct {
	Rule, Object string
	Text         []string // for a report
}

// Finish ignores further requests, such as a controller's reactions to a moved clock.
func (r *Run) Finish() {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.finished = true
}

// Diagnosed adds the findings to compare. objects have the metadata from which their generated names are known.
func (r *Run) Diagnosed(findings []Finding, objects []any) {
	r.mu.Lock()
	defer r.mu.Unlock()
	learner := response{chosen: new(r.chosen.clone()), command: newCommand(), at: time.Now()}
	for _, o := range objects {
		learner.learnMetadata(valueAt(o, "metadata"), "")
	}
	r.diagnosis = &diagnosis{findings, learner.chosen}
}

// A diagnosis has its own copy of the chosen values, so that those of the commands' results stay as they are.
type diagnosis struct {
	findings []Finding
	chosen   *chosen
}

// findings returns the masked ones of a diagnosed run, with their texts as comments.
func (r *Run) findings(f *File) (all []line) {
	r.mu.Lock()
	defer r.mu.Unlock()
	m := (&Run{began: r.began, chosen: *r.diagnosis.chosen, secrets: r.secrets}).masker(newCommand())
	m.salt = f.salt
	for _, found := range r.diagnosis.findings {
		all = append(all, line{text: found.Rule + " " + hard(m.name(found.Object)), comments: found.Text})
	}
	for _, found := range f.ReplacedSecrets() {
		all = append(all, line{text: found.Rule + " " + found.Object, comments: found.Text})
	}
	slices.SortStableFunc(all, func(a, b line) int { return strings.Compare(a.text, b.text) })
	return slices.CompactFunc(all, func(a, b line) bool { return a.text == b.text })
}

// ReplacedSecrets finds the writes that replace a random value in an existing Secret. Only a file knows which values
// are random. A run that passes has done the same.
func (f *File) ReplacedSecrets() (all []Finding) {
	random := map[target]map[string][]string{} // the numbered holes of each key
	for _, s := range f.Steps {
		for _, r := range s.requests {
			secret := r.target()
			secret.name = r.name()
			if !secret.isSecret() || !r.isStored() || strings.HasPrefix(secret.name, releasePrefix) {
				continue
			}
			if random[secret] == nil || strings.HasPrefix(r.head.text, "DELETE ") {
				random[secret] = map[string][]string{}
			}
			for _, l := range r.sent {
				field, key, _ := strings.Cut(dotted(l.key), ".")
				if field != "data" && field != "stringData" {
					continue
				}
				now := l.numberedHoles()
				if l.parts != "" { // the whole value also changes with the text around its random parts
					now = numberedHole().FindAllString(string(l.parts), -1)
				}
				isLost := func(hole string) bool { return !slices.Contains(now, hole) && !strings.HasPrefix(hole, "<secret") }
				if slices.ContainsFunc(random[secret][key], isLost) {
					name := InNamespace("secret/"+secret.name, secret.namespace)
					text := fmt.Sprintf("%s: %q replaces the generated value of %s.", name, s.Title(), key)
					all = append(all, Finding{replacedRule, name, []string{text}})
				}
				random[secret][key] = now
			}
		}
	}
	return all
}

// InNamespace names the object of a finding.
func InNamespace(object, namespace string) string {
	if namespace == "" || namespace == "default" {
		return object
	}
	return object + " in " + namespace
}

// newFindings returns the differences for those that the file lacks.
func (f *File) newFindings(run *Run) (report Report) {
	if run.diagnosis == nil || f.findingsUnknown {
		return nil
	}
	for _, got := range run.findings(f) {
		if !slices.ContainsFunc(f.findings, func(want line) bool { return fits(want, got) }) {
			text := each(got.comments, func(text string) string { return added + run.Hide(text) })
			last := f.Steps[len(f.Steps)-1]
			report = append(report, difference{line: last.Line, title: "new finding: " + got.text, changes: single(text...)})
		}
	}
	return report
}

// Findings returns the recorded ones that a run has, and the required ones that it lacks.
func (f *File) Findings(run *Run) (found, gone []string) {
	if run.diagnosis == nil {
		return nil, nil
	}
	got := run.findings(f)
	for _, want := range f.findings {
		if slices.ContainsFunc(got, func(l line) bool { return fits(want, l) }) {
			found = append(found, want.text)
		} else if !want.optional {
			gone = append(gone, want.text)
		}
	}
	return found, gone
}

// FindingsUnknown reports whether a replay cannot tell which findings are new.
func (f *File) FindingsUnknown() bool { return f.findingsUnknown }

// ForgetFindings is for results that come from the user's own server.
func (f *File) ForgetFindings() {
	for _, l := range f.findings {
		f.trailer = slices.Concat(f.trailer, l.comments)
	}
	f.findings = nil
	f.findingsUnknown = true
}

// RecordFindings replaces the file's with those of some runs, and reports whether that has changed anything. It keeps
// the lines that still fit or are optional. One that some run lacks becomes optional.
func (f *File) RecordFindings(runs []*Run) (changed bool) {
	if runs[0].diagnosis == nil {
		return false
	}
	found := each(runs, func(run *Run) []line { return run.findings(f) })
	changed = f.findingsUnknown
	f.findingsUnknown = false
	var kept []line
	for _, was := range f.findings {
		count := 0
		for i := range found {
			before := len(found[i])
			found[i] = slices.DeleteFunc(found[i], func(got line) bool { return fits(was, got) })
			count += min(1, before-len(found[i]))
		}
		if count == 0 && !was.optional {
			f.trailer = slices.Concat(f.trailer, was.comments)
			changed = true
			continue
		}
		was.optional = was.optional || count < len(runs)
		kept = append(kept, was)
	}
	learned := learnFindings(found)
	f.findings = append(kept, learned...)
	return changed || len(learned) > 0
}

// learnFindings pairs the findings of each rule if all runs have equally many, because names may be random.
func learnFindings(runs [][]line) (learned []line) {
	byRule := map[string][][]string{}
	for i, findings := range runs {
		for _, l := range findings {
			rule, _, _ := strings.Cut(l.text, " ")
			if byRule[rule] == nil {
				byRule[rule] = make([][]string, len(runs))
			}
			byRule[rule][i] = append(byRule[rule][i], l.text)
		}
	}
	for _, rule := range slices.Sorted(maps.Keys(byRule)) {
		texts := byRule[rule]
		if sameLength(texts) {
			for i := range texts[0] {
				learned = append(learned, line{text: string(varying.Learn(each(texts, func(run []string) string { return run[i] })))})
			}
			continue
		}
		for _, text := range slices.Compact(slices.Sorted(slices.Values(slices.Concat(texts...)))) {
			lacks := func(run []string) bool { return !slices.Contains(run, text) }
			learned = append(learned, line{text: string(varying.Literal(text)), optional: slices.ContainsFunc(texts, lacks)})
		}
	}
	return learned
}

func (f *File) findingLines() (lines []string) {
	for _, l := range f.findings {
		lines = append(append(lines, l.comments...), l.marked(findingMark))
	}
	if lines != nil {
		lines = append([]string{""}, lines...)
	}
	return lines
}

// finding reads one line. The comments directly above it are its own.
func (p *parser) finding(mark, rest string) (err error) {
	l := line{number: p.number, optional: strings.HasSuffix(mark, "?")}
	if l.text, err = unquote(rest); err != nil || !strings.Contains(l.text, " ") {
		return fmt.Errorf("expected a rule and an object after %q, got %.80q", findingMark, rest)
	}
	l.comments = p.takeOwnComments()
	p.file.findings = append(p.file.findings, l)
	p.request = nil
	return nil
}

// takeOwnComments removes from the prose what follows its last blank line, and that line.
func (p *parser) takeOwnComments() (comments []string) {
	start := len(p.prose)
	for start > 0 && p.prose[start-1] != "" {
		start--
	}
	comments = slices.Clone(p.prose[start:])
	p.prose = p.prose[:max(0, start-1)]
	return comments
}
