package manifestgrade

// The criteria of lab.yaml are judged while the cluster runs, so that each sees what the earlier ones did.

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"unicode"

	"kuberow/internal/base/fielddiff"
	"kuberow/internal/base/lazyregexp"
	"kuberow/internal/base/shellword"
	"kuberow/walkthrough/classroom/internal/criteria"
	"kuberow/walkthrough/classroom/internal/manifests"
	"kuberow/walkthrough/classroom/play"
	"kuberow/walkthrough/internal/cmdline"
)

// judgeCriteria judges either the visible criteria or the hidden ones. Each result keeps its place in lab.yaml.
func (t *planTrial) judgeCriteria(ctx context.Context, l *Lab, d *play.Desk, hidden bool) error {
	for i, c := range l.Criteria {
		if c.Hidden != hidden {
			continue
		}
		parts, err := t.observe(ctx, l, d, c)
		if err != nil {
			return err
		}
		r := Result{Criterion: c.Name, Points: c.Points, Hint: c.Hint, Review: excerpt(t.failures[c.Name].review)}
		r.Passed, r.Seen, r.Details = criteria.Combine(parts...)
		t.results[i] = r
	}
	return nil
}

// observe runs a criterion's commands, and then compares the objects that it expects.
func (t *planTrial) observe(
	ctx context.Context, l *Lab, d *play.Desk, c criteria.Criterion,
) (parts []criteria.Observation, err error) {
	names := l.Names.Choose("", d.Databases()...)
	replace := func(text string) string { return names.ReplaceContext(ctx, text) }
	if reason, isBlocked := t.session.Blocked(c); isBlocked {
		err := t.session.NameClosest(ctx, d.Database(), c, replace)
		return []criteria.Observation{reason}, cmp.Or(names.Err(), err)
	}
	first := len(t.steps)
	for _, line := range c.Run {
		words, _ := play.Words(line) // it was checked when the lab was loaded
		for i, word := range words { // word by word, so that an object's name cannot add arguments
			words[i] = t.session.Replace(word)
		}
		err := t.runStep(ctx, l, d, Step{Run: shellword.Join(words)}, c.Name)
		if err == nil {
			err = t.traceLastStep(ctx, d)
		}
		if err != nil {
			return nil, fmt.Errorf("criterion %q: %w", c.Name, err)
		}
	}
	var f failure
	defer func() { t.failures[c.Name] = f }()
	if c.Run != nil {
		seen, count := t.observeCommands(c, t.steps[first:])
		parts = append(parts, seen)
		f.steps = first + count
	}
	if c.Expect == nil {
		return parts, nil
	}
	outcomes, err := t.session.Judge(ctx, d.Database(), c, replace)
	if err := cmp.Or(names.Err(), err); err != nil {
		return nil, err
	}
	f.isCertain = t.failsForCertain(outcomes)
	if c.Run == nil || !parts[0].Failed {
		f.review = criteria.Undecided(outcomes)
	}
	for _, outcome := range outcomes {
		t.doubt = cmp.Or(t.doubt, outcome.Doubt)
		parts = append(parts, t.observeObject(outcome))
	}
	return parts, nil
}

// defaultedContainer is kubectl's note about its choice, whose names must not count as the command's output.
var defaultedContainer = lazyregexp.New(`^Defaulted container .*(\n|$)`)

// observeCommands also counts the commands up to the first that fails. If none does, the count is 0.
func (t *planTrial) observeCommands(c criteria.Criterion, commands []StepResult) (criteria.Observation, int) {
	var output string
	for i, s := range commands {
		output = defaultedContainer().ReplaceAllString(s.uncut, "")
		isLast := i == len(commands)-1
		mustFail := isLast && (c.Fails || c.Blocked)
		var problem string
		switch {
		case s.Status != 0 && !mustFail:
			problem = fmt.Sprintf("failed with status %d", s.Status)
		case s.Status == 0 && mustFail:
			problem = "succeeded, but should fail"
		case isLast && c.Blocked && !s.isBlocked():
			problem = "failed, but not just because a NetworkPolicy drops the connection"
		case isLast:
			problem = t.session.Output(c).Problem(output)
		}
		if problem == "" {
			continue
		}
		heading := []criteria.Line{{Text: "`" + excerpt(s.quoted) + "` " + problem + ":"}}
		lines := slices.Concat(heading, outputLines(output), s.traceLines(), t.bindingLines(s), t.unparsedLines(s))
		return criteria.Observation{Failed: true, Lines: lines}, i + 1
	}
	return criteria.Observation{Lines: []criteria.Line{{Text: excerpt(strings.Join(strings.Fields(output), " "))}}}, 0
}

// bindingLines lists the student's bindings that name the user as whom a command ran.
func (t *planTrial) bindingLines(s StepResult) (lines []criteria.Line) {
	words, _ := play.Words(s.quoted) // it has run
	command, _ := cmdline.Parse(words)
	for _, o := range t.applied {
		if role := o.RoleFor(command.Flags["as"]); role != "" {
			place := o.Locate(fielddiff.Path{{Name: "roleRef"}}, nil).Place
			lines = append(lines, criteria.Line{Place: place, Text: o.Ref() + " gives this user " + role})
		}
	}
	return lines[:min(len(lines), criteria.MaxDifferences)]
}

// unparsedLines lists the documents that do not parse, and whose object a failed command names.
func (t *planTrial) unparsedLines(s StepResult) (lines []criteria.Line) {
	isSeparator := func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) && r != '-' }
	words := strings.FieldsFunc(s.Command, isSeparator)
	for _, u := range t.unparsed {
		if slices.Contains(words, u.Name) {
			lines = append(lines, unparsedLine(u))
		}
	}
	return lines[:min(len(lines), criteria.MaxDifferences)]
}

func unparsedLine(u manifests.Unparsed) criteria.Line {
	what := strings.TrimSpace(cmp.Or(u.Kind, "The object") + " " + u.Name)
	return criteria.Line{Place: u.Place, Text: excerpt(what) + " was not applied, because it does not parse."}
}

// outputLines keeps the start of a long output, and its end, where an error would be.
func outputLines(output string) (lines []criteria.Line) {
	const kept = 4
	for line := range strings.Lines(cmp.Or(output, "(no output)")) {
		if line := strings.TrimSpace(line); line != "" {
			lines = append(lines, criteria.Line{Text: excerpt(line)})
		}
	}
	if len(lines) > 2*kept+1 {
		return slices.Replace(lines, kept, len(lines)-kept, criteria.Line{Text: "…"})
	}
	return lines
}

// observeObject names a definition that was not applied, in place of an unrelated object that is closest.
func (t *planTrial) observeObject(outcome criteria.Outcome) criteria.Observation {
	seen := outcome.Observation(t.locate)
	for _, e := range outcome.Wanted {
		if outcome.Object != nil && outcome.Object.Name == e.Name() {
			continue
		}
		line, isMeant := t.unapplied(e)
		switch {
		case line.Text == "":
		case isMeant || outcome.Object == nil:
			return criteria.Observation{Failed: true, Lines: []criteria.Line{line}}
		default:
			seen.Lines = append(seen.Lines, line)
			return seen
		}
	}
	return seen
}

// unapplied describes a definition that may be the expected object, but does not parse or was rejected.
// It prefers one that has the expected name.
func (t *planTrial) unapplied(e *criteria.Expectation) (line criteria.Line, hasName bool) {
	consider := func(kind, name string, describe func() criteria.Line) {
		hasKind := kind == e.Kind || kind == "" || e.Kind == "Pod" && manifests.IsWorkload(kind)
		isNamed := name != "" && name == e.Name()
		if hasKind && !hasName && (isNamed || line.Text == "" && (name == "" || e.Name() == "")) {
			line = describe()
			hasName = isNamed
		}
	}
	for _, o := range t.rejections {
		consider(o.GetKind(), o.GetName(), func() criteria.Line {
			return criteria.Line{Place: o.Locate(nil, nil).Place, Text: o.Ref() + " was rejected."}
		})
	}
	for _, u := range t.unparsed {
		consider(u.Kind, u.Name, func() criteria.Line { return unparsedLine(u) })
	}
	return line, hasName
}

// locate returns the place of a difference in the student's files. That of a pod is in its workload's template.
func (t *planTrial) locate(o *criteria.Object, d criteria.Difference) manifests.Location {
	for _, source := range o.Lineage() {
		i := slices.IndexFunc(t.applied, func(m manifests.Object) bool {
			isInNamespace := source.Namespace == "" || source.Namespace == m.GetNamespace()
			return m.GetKind() == source.Kind && m.GetName() == source.Name && isInNamespace
		})
		switch {
		case i < 0:
		case source == o:
			return t.applied[i].Locate(d.Path, d.Found)
		case o.Kind == "Pod":
			return t.applied[i].Locate(append(templatePath(source.Kind), d.Path...), d.Found)
		default:
			return t.applied[i].Locate(nil, nil)
		}
	}
	return manifests.Location{}
}

func templatePath(kind string) fielddiff.Path {
	if kind == "CronJob" {
		return fielddiff.Path{{Name: "spec"}, {Name: "jobTemplate"}, {Name: "spec"}, {Name: "template"}}
	}
	return fielddiff.Path{{Name: "spec"}, {Name: "template"}}
}
