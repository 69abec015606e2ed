package recording

import (
	"fmt"
	"slices"
	"strings"

	"kuberow/internal/varying"
)

// These functions return the lines of a diff, and none if the run is as recorded.

const (
	removed = "- "
	added   = "+ "
)

func prefixed(prefix string, lines []string) (all []string) {
	for _, text := range lines {
		all = append(all, prefix+text)
	}
	return all
}

func diffRequest(want, got *request, b varying.Bindings) (diff []string) {
	diff = diffLine(want.head, got.head, b, func(l line) []string { return []string{l.marked(">")} })
	diff = append(diff, diffFields(want.sent, got.sent, b)...)
	if !fitsStatus(want.status, got.status) {
		diff = append(diff, removed+"< "+want.status, added+"< "+got.status)
	}
	diff = append(diff, diffFields(want.answer, got.answer, b)...)
	for _, assertion := range want.assertions {
		diff = append(diff, diffAssertion(assertion, got, b)...)
	}
	return diff
}

func diffAssertion(want line, got *request, b varying.Bindings) []string {
	for _, l := range got.body() {
		if dotted(l.key) == dotted(want.key) {
			l.key = want.key
			return diffLine(want, l, b, line.fieldLines)
		}
	}
	return append(prefixed(removed, want.fieldLines()), "  The response has no such field.")
}

func diffLine(want, got line, b varying.Bindings, show func(line) []string) []string {
	f, ok := fit(want, got)
	if !ok {
		return diffBlock(show(want), show(got))
	}
	if lost := lostTraits(want, got); len(lost) > 0 {
		return append(prefixed("  ", show(got)), prefixed(removed+traitMark, lost)...)
	}
	if len(f.values) == 0 {
		return nil
	}
	if err := b.Bind(f.pattern, f.values, fmt.Sprint("line ", want.number)); err != nil {
		return append(diffBlock(show(want), show(got)), "  "+err.Error()+".")
	}
	return nil
}

// diffBlock shows the key of a value with several lines, and those of its lines that differ.
func diffBlock(want, got []string) (diff []string) {
	if want[0] != got[0] || len(want) == 1 {
		return append(prefixed(removed, want), prefixed(added, got)...)
	}
	diff = []string{"  " + want[0]}
	for _, s := range varying.Sections([][]string{want, got}) {
		if !s.Common {
			diff = slices.Concat(diff, prefixed(removed, s.Items[0]), prefixed(added, s.Items[1]))
		}
	}
	return diff
}

// diffFields pairs fields by key, and those whose keys vary by their values.
func diffFields(want, got []line, b varying.Bindings) (diff []string) {
	byKey := make(map[string][]int, len(got))
	for j, l := range got {
		byKey[l.key] = append(byKey[l.key], j)
	}
	partners := slices.Repeat([]int{-1}, len(want))
	taken := make([]bool, len(got))
	for i, w := range want {
		if same := byKey[w.key]; len(same) == 1 && !taken[same[0]] {
			partners[i] = same[0]
			taken[same[0]] = true
		}
	}
	for i, w := range want {
		j := partners[i]
		if j < 0 {
			j = takeFitting(w, got, taken)
		}
		if j >= 0 {
			diff = append(diff, diffLine(w, got[j], b, line.fieldLines)...)
		} else if w.text != varying.Optional {
			diff = append(diff, prefixed(removed, w.fieldLines())...)
		}
	}
	for j, g := range got {
		if !taken[j] {
			diff = append(diff, prefixed(added, g.fieldLines())...)
		}
	}
	return diff
}

// takeFitting returns the index of the first free line that fits, or -1.
func takeFitting(want line, got []line, taken []bool) int {
	for j, g := range got {
		if !taken[j] && fits(want, g) {
			taken[j] = true
			return j
		}
	}
	return -1
}

func outputLines(l line) []string { return []string{l.marked("|")} }

// diffOutput allows a client that polls to print the same line for each attempt.
func diffOutput(want, got *result, b varying.Bindings) []string {
	diff := diffPrinted(want.output, got.output, want.anyOrder, b)
	if len(diff) == 0 || !got.polled {
		return diff
	}
	once := func(lines []line) []line {
		return slices.CompactFunc(slices.Clone(lines), func(a, b line) bool { return hard(a.text) == hard(b.text) })
	}
	if len(diffPrinted(once(want.output), once(got.output), want.anyOrder, b)) == 0 {
		return nil
	}
	return diff
}

// diffPrinted lets an optional line occur any number of times between its neighbors.
func diffPrinted(recorded, lines []line, anyOrder bool, b varying.Bindings) (diff []string) {
	required := withoutLines(recorded, func(l line) bool { return l.optional })
	var allowed []line
	if anyOrder {
		lines = inOrderOf(required, lines)
		allowed = slices.DeleteFunc(slices.Clone(recorded), func(l line) bool { return !l.optional })
	}
	next := 0
	skipTo := func(end int) {
		for ; next < end; next++ {
			if !slices.ContainsFunc(allowed, func(w line) bool { return fits(w, lines[next]) }) {
				diff = append(diff, added+lines[next].marked("|"))
			}
		}
	}
	partners := varying.Align(len(required), len(lines), func(i, j int) bool { return fits(required[i], lines[j]) })
	i := 0
	for _, w := range recorded {
		if w.optional {
			allowed = append(allowed, w)
			continue
		}
		if j := partners[i]; j >= 0 {
			skipTo(j)
			next++
			diff = append(diff, diffLine(w, lines[j], b, outputLines)...)
			if !anyOrder {
				allowed = nil
			}
		} else {
			diff = append(diff, removed+w.marked("|"))
		}
		i++
	}
	skipTo(len(lines))
	return diff
}

// inOrderOf sorts lines like the recorded ones that they fit. Constant lines choose first.
func inOrderOf(want, got []line) (sorted []line) {
	taken := make([]bool, len(got))
	partners := make([]int, len(want))
	for _, hasPlaceholder := range []bool{false, true} {
		for i, w := range want {
			if strings.Contains(w.text, "<") == hasPlaceholder {
				partners[i] = takeFitting(w, got, taken)
			}
		}
	}
	for _, j := range partners {
		if j >= 0 {
			sorted = append(sorted, got[j])
		}
	}
	for j, g := range got {
		if !taken[j] {
			sorted = append(sorted, g)
		}
	}
	return sorted
}
