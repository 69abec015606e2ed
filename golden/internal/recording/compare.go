package recording

import (
	"fmt"
	"maps"
	"slices"

	"kuberow/golden/internal/varying"
)

// Compare returns how a run differs from the file. If the run stopped early, the other commands are not compared.
func (f *File) Compare(run *Run) Report {
	c := f.compare(run.results(f))
	if c.newMethod {
		return append(c.report.fieldsFirst(), f.newFindings(run)...)
	}
	return append(c.report.summarized(), f.newFindings(run)...)
}

// BackgroundState reports whether the current command has recorded background writes, and whether all have happened.
func (f *File) BackgroundState(run *Run) (expected, complete bool) {
	results := run.results(f)
	got := results[len(results)-1].requests
	want := f.expected(f.commands()[len(results)-1]).requests
	foreground := func(r *request) bool { return !r.background }
	want = slices.DeleteFunc(want, foreground)
	c := f.compare(nil)
	c.requests(&Step{}, want, slices.DeleteFunc(got, foreground))
	return len(want) > 0, len(c.report) == 0
}

// HasNewWrite reports whether the current command has sent a write that equals none of its recorded ones.
func (f *File) HasNewWrite(run *Run) bool { return f.compare(run.results(f)).newWrite }

type comparison struct {
	file     *File
	bindings varying.Bindings
	recorded map[*request]*request // by the request of the run
	report   Report
	command  string // that is being compared

	newMethod bool // a write has another method than the recorded one
	newWrite  bool // see HasNewWrite
}

func (f *File) compare(results []*result) *comparison {
	c := &comparison{file: f, bindings: varying.Bindings{}, recorded: map[*request]*request{}}
	var failures Report
	for i, step := range f.commands()[:len(results)] {
		want := f.expected(step)
		got := results[i]
		c.command = step.Title()
		c.newWrite = false
		c.requests(step, want.requests, got.requests)
		c.add(step.Line, "output", diffOutput(want, got, c.bindings))
		if got.exit != want.exit {
			title := fmt.Sprintf("%s exited with status %d instead of %d", step.Title(), got.exit, want.exit)
			failures = append(failures, difference{line: step.Line, title: title, changes: single(got.printed...)})
		}
	}
	c.report = append(failures, c.report...)
	return c
}

func (c *comparison) add(line int, title string, changes []change) {
	if len(changes) > 0 {
		c.report = append(c.report, difference{command: c.command, line: line, title: title, changes: changes})
	}
}

// requests pairs equal requests first, so that one changed request does not displace the others.
func (c *comparison) requests(step *Step, want, got []*request) {
	sent := map[*request]*request{} // by the recorded request
	// Writes go first, because their order tells apart objects with random names. Reads then follow their numbers.
	for _, writes := range []bool{true, false} {
		for _, w := range want {
			if w.isWrite() == writes {
				sent[w] = c.takeEqual(w, got)
			}
		}
	}
	c.newWrite = slices.ContainsFunc(got, func(g *request) bool { return c.recorded[g] == nil && g.isWrite() && !g.background })
	changed := map[*request]bool{}
	for _, identify := range []func(*request) string{(*request).title, (*request).object, (*request).class} {
		for _, w := range want {
			if sent[w] == nil && (!w.head.optional || len(w.assertions) > 0) {
				sent[w] = c.takeSimilar(w, got, identify)
				changed[w] = true
			}
		}
	}
	before := len(c.report)
	for _, w := range want {
		switch {
		case changed[w] && sent[w] == nil:
			missing, _ := w.outcomes()
			c.add(w.head.number, w.title()+missing, single(removed+w.headLine()))
		case changed[w]:
			c.add(w.head.number, w.title(), c.explain(w, sent[w]))
		}
	}
	for _, g := range got {
		if c.recorded[g] == nil && !c.tolerates(g) {
			_, unexpected := g.outcomes()
			c.add(step.Line, g.title()+unexpected, single(prefixed(added, g.lines())...))
		}
	}
	if len(c.report) > before {
		forgetRepeated(sent, got)
	}
	c.order(want, sent)
}

// forgetRepeated drops the pairs whose request was sent several times. Once a command has other differences, such a
// pair may be the wrong one, so it proves nothing about the order.
func forgetRepeated(sent map[*request]*request, got []*request) {
	times := map[string]int{}
	for _, g := range got {
		times[g.title()]++
	}
	recorded := map[string]int{}
	for w := range sent {
		recorded[w.title()]++
	}
	maps.DeleteFunc(sent, func(w, g *request) bool { return g != nil && (times[g.title()] > 1 || recorded[w.title()] > 1) })
}

// explain aligns lists to shorten a diff, but never lets that change the verdict.
func (c *comparison) explain(w, g *request) []change {
	if missing := missingBase(w); missing != nil {
		return missing
	}
	trial := maps.Clone(c.bindings)
	exact := diffRequest(w, g, c.bindings, diffFields)
	fields := diffAligned
	if w.method() != g.method() {
		c.newMethod = true
		fields = diffAcrossMethods(w, g)
	}
	if aligned := diffRequest(w, g, trial, fields); len(exact) > 0 && len(aligned) > 0 {
		c.bindings = trial
		return aligned
	}
	return exact
}

func (c *comparison) takeEqual(w *request, got []*request) *request {
	name := w.nameInBody()
	for _, g := range got {
		if c.recorded[g] != nil || g.background != w.background || !fits(w.head, g.head) {
			continue
		}
		if other := g.nameInBody(); other != name && isPlainKey(name+other) { // a shortcut
			continue
		}
		trial := maps.Clone(c.bindings)
		if len(diffRequest(w, g, trial, diffFields)) == 0 {
			c.bindings = trial
			c.recorded[g] = w
			return g
		}
	}
	return nil
}

func (c *comparison) takeSimilar(w *request, got []*request, identify func(*request) string) (best *request) {
	identity := identify(w)
	if identity == "" {
		return nil
	}
	fewest := 0
	for _, g := range got {
		if c.recorded[g] != nil || g.background != w.background || identify(g) != identity {
			continue
		}
		if n := len(linesOf(diffRequest(w, g, maps.Clone(c.bindings), diffFields))); best == nil || n < fewest {
			best = g
			fewest = n
		}
	}
	if best != nil {
		c.recorded[best] = w
	}
	return best
}

// tolerates accepts a routine read of Helm, and a read that an event may have prompted, if any command is known to send it.
func (c *comparison) tolerates(g *request) bool {
	if g.routine {
		return true
	}
	if !g.head.optional || !g.exchange.succeeded() && !g.exchange.isStale() {
		return false
	}
	return slices.ContainsFunc(c.file.Steps, func(s *Step) bool {
		return slices.ContainsFunc(s.requests, func(w *request) bool {
			return fits(w.head, g.head) && len(diffFields(w.sent, g.sent, varying.Bindings{})) == 0
		})
	})
}

// order reports each write that began before one that must precede it.
func (c *comparison) order(want []*request, sent map[*request]*request) {
	var latest, beforeBarrier *request
	for _, w := range want {
		if w.barrier {
			beforeBarrier = latest
		}
		g := sent[w]
		if g == nil || w.background || !w.isWrite() {
			continue
		}
		if beforeBarrier != nil && g.exchange.Began.Before(sent[beforeBarrier].exchange.Began) {
			c.add(w.head.number, w.title(), single(
				fmt.Sprintf("now comes before line %d, %s.", beforeBarrier.head.number, beforeBarrier.title()),
				`To allow that, delete the blank lines between them, or add "ignore order".`,
			))
		}
		if latest == nil || g.exchange.Began.After(sent[latest].exchange.Began) {
			latest = w
		}
	}
}
