package recording

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"kuberow/golden/internal/varying"
	"kuberow/internal/base/lazyregexp"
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

// A fieldDiffer is diffFields, which decides whether a request changed, or diffAligned, which explains how.
type fieldDiffer func(want, got []line, b varying.Bindings) []change

func diffRequest(want, got *request, b varying.Bindings, fields fieldDiffer) []change {
	diff := single(diffLine(want.head, got.head, b, func(l line) []string { return []string{l.marked(">")} })...)
	if diff != nil {
		diff[0].identity = strings.ReplaceAll(strings.Join(diff[0].lines, "\n"), want.route()+"?", "?")
		if want.method() != got.method() && want.object() == got.object() {
			diff[0].identity = want.method() + strings.TrimPrefix(want.head.text, want.route()) + "\n" +
				got.method() + strings.TrimPrefix(got.head.text, got.route())
		}
	}
	sent := foldedLike(want.sent, settingsLike(want.sent, got.sent))
	if hasKey(want.sent, releaseKey) {
		sent = foldRelease(sent)
	}
	diff = append(diff, fields(want.sent, orderedLike(want, sent), b)...)
	if !fitsStatus(want.status, got.status) {
		diff = append(diff, single(removed+"< "+want.status, added+"< "+got.status)...)
	}
	diff = append(diff, diffFields(want.answer, answerLike(want, got), b)...)
	for _, assertion := range want.assertions {
		if lines := diffAssertion(assertion, got, b); lines != nil {
			diff = append(diff, change{lines: append(lines, assertionNote), line: assertion.number})
		}
	}
	return diff
}

// answerLike looks up the recorded changes of admission in the response, because other servers do not report them.
func answerLike(want, got *request) []line {
	answer := slices.Clip(got.answer)
	isChange := func(l line) bool { return strings.HasPrefix(l.key, setPrefix) }
	if got.exchange.isReview() && !slices.ContainsFunc(want.answer, isChange) { // earlier releases left the answer out
		answer = withoutLines(answer, isChange)
	}
	known := indexByKey(answer)
	for _, w := range want.answer {
		if known[w.key] != nil || len(got.exchange.Mutated) > 0 || !got.exchange.succeeded() {
			continue
		}
		var source []line
		key, isSet := strings.CutPrefix(w.key, setPrefix)
		key, isDropped := strings.CutPrefix(key, droppedPrefix)
		if isSet {
			source = got.body()
		} else if isDropped && !hasKey(got.body(), key) {
			source = got.sent
		}
		if i := slices.IndexFunc(source, func(l line) bool { return l.key == key }); i >= 0 {
			answer = append(answer, source[i])
			answer[len(answer)-1].key = w.key
		}
	}
	return answer
}

func diffLine(want, got line, b varying.Bindings, show func(line) []string) []string {
	f, ok := fit(want, got)
	if !ok {
		return diffBlock(show(want), show(got))
	}
	if lost := lostTraits(want, got); len(lost) > 0 {
		now := slices.Compact(each(lost, func(trait string) string { return currentTrait(trait, want, got) }))
		return slices.Concat(prefixed("  ", show(got)), prefixed(removed+traitMark, lost), prefixed(added+traitMark, now))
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

// diffAligned compares each item of a list with its new version, wherever that is.
func diffAligned(want, got []line, b varying.Bindings) []change {
	a := alignLists(want, got)
	var kept, gone []line
	for i, l := range want {
		if a.keys[i] != "" {
			l.key = a.keys[i]
			kept = append(kept, l)
		} else if l.text != varying.Optional {
			gone = append(gone, l)
		}
	}
	return slices.Concat(single(a.moves...), oneSided(removed, gone, want), diffFields(kept, got, b))
}

// diffFields pairs fields by key, and those whose keys vary by their values.
func diffFields(want, got []line, b varying.Bindings) (diff []change) {
	byKey := indexByKey(got)
	partners := slices.Repeat([]int{-1}, len(want))
	taken := make([]bool, len(got))
	numbers := make([]int, len(got))
	for i, w := range want {
		if same := byKey[w.key]; len(same) == 1 && !taken[same[0]] && literalKey(w.key) == w.key {
			partners[i] = same[0]
			taken[same[0]] = true
			numbers[same[0]] = w.number
		}
	}
	var gone, fresh []line
	for i, w := range want {
		j := partners[i]
		if j < 0 {
			j = takeFitting(w, got, taken, fits)
		}
		if j < 0 {
			if w.text != varying.Optional {
				gone = append(gone, w)
			}
		} else if lines := diffLine(w, got[j], b, line.fieldLines); len(lines) > 0 {
			edit := change{line: w.number, identity: editIdentity(w, got[j], lines), inBody: isBodyKey(w.key)}
			edit.lines = append(lines, got[j].contents()...)
			diff = append(diff, withName(withItem(edit, w.key, got), w.key, got, byKey))
		}
	}
	above := 0 // a new field has the line of the recorded one before it
	for j, g := range got {
		above = cmp.Or(numbers[j], above)
		if !taken[j] {
			g.number = above
			fresh = append(fresh, g)
		}
	}
	return slices.Concat(diff, oneSided(removed, gone, want), oneSided(added, fresh, got))
}

// withName shows which variable a change to a field such as env[7].value is about.
func withName(edit change, key string, got []line, byKey map[string][]int) change {
	item, _, isValue := strings.Cut(key, "].value")
	if names := byKey[item+"].name"]; isValue && len(names) == 1 {
		edit.lines = append(prefixed("  ", got[names[0]].fieldLines()), edit.lines...)
		edit.identity += "\n" + got[names[0]].text
	}
	return edit
}

// inUnnamedItem matches a value in a list of a list's item, such as rules[3].verbs[1].
var inUnnamedItem = lazyregexp.New(`^((.*\[\d+\])\.\w+)\[\d+\]$`)

// withItem shows the other fields of an item that has no name, such as the resources of an RBAC rule.
func withItem(edit change, key string, body []line) change {
	const shown = 8
	m := inUnnamedItem().FindStringSubmatch(key)
	if m == nil || hasKey(body, m[2]+".name") {
		return edit
	}
	var others []string
	for _, l := range body {
		if isBelow(l.key, m[2]) && !isBelow(l.key, m[1]) {
			others = append(others, prefixed("  ", l.fieldLines())...)
		}
	}
	others = abridged(others, shown)
	edit.lines = append(others, edit.lines...)
	edit.identity += position().ReplaceAllString(strings.Join(others, "\n"), "[]")
	return edit
}

// takeFitting returns the index of the first free line that fits, or -1.
func takeFitting(want line, got []line, taken []bool, fits func(want, got line) bool) int {
	for j, g := range got {
		if !taken[j] && fits(want, g) {
			taken[j] = true
			return j
		}
	}
	return -1
}

func outputLines(l line) []string {
	return append([]string{l.marked("|")}, prefixed(indent+traitMark, l.traits)...)
}

// diffOutput allows a client that polls to print the same line for each attempt.
func diffOutput(want, got *result, b varying.Bindings) []change {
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
func diffPrinted(recorded, lines []line, anyOrder bool, b varying.Bindings) (diff []change) {
	number := 0 // of the latest recorded line, which a new one follows
	add := func(lines ...string) {
		if len(lines) > 0 {
			diff = append(diff, change{lines: lines, line: number})
		}
	}
	required := withoutLines(recorded, func(l line) bool { return l.optional })
	var allowed []line
	if anyOrder {
		lines = inOrderOf(required, lines)
		allowed = slices.DeleteFunc(slices.Clone(recorded), func(l line) bool { return !l.optional })
	}
	next := 0
	skipTo := func(end int) {
		for ; next < end; next++ {
			if !slices.ContainsFunc(allowed, func(w line) bool { return holds(w, lines[next]) }) {
				add(added + lines[next].marked("|"))
				if lines[next].besideWarning {
					add(besideWarningNote)
				}
			}
		}
	}
	partners := varying.Align(len(required), len(lines), func(i, j int) bool { return holds(required[i], lines[j]) })
	i := 0
	for _, w := range recorded {
		if w.optional {
			allowed = append(allowed, w)
			continue
		}
		if j := partners[i]; j >= 0 {
			skipTo(j)
			next++
			number = w.number
			add(diffLine(w, lines[j], b, outputLines)...)
			if !anyOrder {
				allowed = nil
			}
		} else {
			number = w.number
			add(prefixed(removed, outputLines(w))...)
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
				partners[i] = takeFitting(w, got, taken, holds)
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
