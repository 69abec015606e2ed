package recording

import (
	"slices"
	"strings"

	"kuberow/golden/internal/varying"
	"kuberow/internal/base/lazyregexp"
)

// essence returns the part of a line of output that is compared.
func essence(l line) string { return withoutColumns(hard(l.text)) }

func sections(runs [][]line) []varying.Section {
	return varying.Sections(each(runs, func(lines []line) []string { return each(lines, essence) }))
}

func (m *merger) output(runs [][]line) (merged []line, anyOrder bool) {
	anyOrder = hasMovedLine(sections(runs))
	if anyOrder {
		byText := func(a, b line) int { return strings.Compare(essence(a), essence(b)) }
		runs = each(runs, func(lines []line) []line { return slices.SortedFunc(slices.Values(lines), byText) })
	}
	for _, s := range joinEncoded(sections(runs)) {
		section := make([][]line, len(runs))
		for run, items := range s.Items {
			section[run] = runs[run][:len(items)]
			runs[run] = runs[run][len(items):]
		}
		if s.Common || sameLength(section) && !isEncoded(s) {
			merged = append(merged, m.lines(section)...)
		} else {
			merged = append(merged, optionalLines(s)...)
		}
	}
	return merged, anyOrder
}

// hasMovedLine reports whether every run printed some line, but not in the same place.
func hasMovedLine(all []varying.Section) bool {
	printedBy := map[string]map[int]bool{}
	for _, s := range all {
		for run, items := range s.Items {
			for _, text := range items {
				if s.Common || text == "" {
					continue
				}
				if printedBy[text] == nil {
					printedBy[text] = map[int]bool{}
				}
				printedBy[text][run] = true
				if len(printedBy[text]) == len(s.Items) {
					return true
				}
			}
		}
	}
	return false
}

var encodedLine = lazyregexp.New(`^ *[A-Za-z0-9+/]{60,}$`)

// isEncoded reports whether a section starts in a block of base64, such as a certificate.
func isEncoded(s varying.Section) bool {
	return len(s.Items[0]) > 1 && encodedLine().MatchString(s.Items[0][0])
}

// joinEncoded lets a difference extend over the lines of such a block on which the runs agree, such as its date.
func joinEncoded(all []varying.Section) (joined []varying.Section) {
	isOther := func(text string) bool { return !encodedLine().MatchString(text) }
	for _, s := range all {
		n := len(joined)
		if n == 0 || joined[n-1].Common || s.Common && slices.ContainsFunc(s.Items[0], isOther) {
			joined = append(joined, s)
			continue
		}
		for run, items := range s.Items {
			joined[n-1].Items[run] = append(joined[n-1].Items[run], items...)
		}
	}
	return joined
}

// optionalLines covers a section whose length varies: with one pattern, or by listing a few unrelated lines.
func optionalLines(s varying.Section) []line {
	const few = 4
	texts := slices.Concat(s.Items...)
	slices.Sort(texts)
	texts = slices.Compact(texts)
	pattern := varying.Learn(texts)
	samples := each(texts, func(text string) line { return line{text: text} })
	if len(texts) <= few && !hasText(pattern) {
		return each(samples, func(s line) line {
			return line{text: string(varying.Literal(s.text)), optional: true, samples: []line{s}}
		})
	}
	return []line{{text: string(pattern), optional: true, samples: samples}}
}
