package recording

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"kuberow/internal/base/lazyregexp"
)

// A change is the part of a diff that is about one field, or about an added or removed item.
type change struct {
	lines    []string
	line     int    // of the field in the file; 0 for the request's own
	identity string // equal for the same change in another place; empty if it is never summarized
	side     string // removed or added, if only one request has the field
	inBody   bool   // it is about a field that was sent
}

// single returns the lines of a diff, if there are any, as a change that stays with its request.
func single(lines ...string) []change {
	if len(lines) == 0 {
		return nil
	}
	return []change{{lines: lines}}
}

func linesOf(changes []change) (lines []string) {
	for _, c := range changes {
		lines = append(lines, c.lines...)
	}
	return lines
}

var position = lazyregexp.New(`\[\d+\]`)

// anywhere returns a diff of a field without what only locates it: positions in lists, and the way to a template.
func anywhere(key string, diff []string) string {
	general := position().ReplaceAllString(key[max(0, strings.LastIndex(key, "metadata.")):], "[]")
	return strings.ReplaceAll(strings.Join(diff, "\n"), key, general)
}

// editIdentity counts a new tag as one change, even if it is that of several images.
func editIdentity(want, got line, diff []string) string {
	name := want.text[:strings.LastIndex(want.text, ":")+1]
	tag, sameName := strings.CutPrefix(got.text, name)
	if strings.HasSuffix(want.key, ".image") && name != "" && sameName {
		return "tag " + want.text[len(name):] + " " + tag
	}
	return anywhere(want.key, diff)
}

// oneSided describes added or removed fields. Those of one list item form one change.
func oneSided(sign string, fields, body []line) (changes []change) {
	item := ""
	changed := map[string]bool{}
	for _, l := range fields {
		changed[l.key] = true
	}
	var rest []line
	if len(fields) > 0 && len(fields) <= mostDetails {
		rest = withoutLines(body, func(l line) bool { return changed[l.key] })
	}
	for _, l := range fields {
		if item == "" || !isBelow(l.key, item) {
			changes = append(changes, withItem(change{line: l.number, side: sign, inBody: isBodyKey(l.key)}, l.key, rest))
			item = ""
			if all := position().FindAllStringIndex(l.key, -1); all != nil {
				item = l.key[:all[len(all)-1][1]]
			}
		}
		diff := prefixed(sign, l.fieldLines())
		last := &changes[len(changes)-1]
		last.lines = append(last.lines, diff...)
		if len(last.lines) <= mostDetails { // a longer one is not shown in full, so it is not summarized
			last.identity += anywhere(l.key, diff) + "\n"
		} else {
			last.identity = ""
		}
	}
	return changes
}

// summarized moves each change that occurs several times to the end, where it is listed once.
func (r Report) summarized() (once Report) {
	places := map[string][]int{}
	for _, d := range r {
		for _, c := range d.changes {
			places[c.identity] = append(places[c.identity], cmp.Or(c.line, d.line))
		}
	}
	var repeated Report
	listed := map[string]bool{}
	for _, d := range r {
		rest := d
		rest.changes = nil
		for _, c := range d.changes {
			switch {
			case c.identity == "" || len(places[c.identity]) == 1:
				rest.changes = append(rest.changes, c)
			case !listed[c.identity]:
				listed[c.identity] = true
				at := places[c.identity]
				repeated = append(repeated, difference{
					line: d.line, title: repeatedTitle(d.title, at), changes: []change{c}, times: len(at),
					secondary: d.secondary,
				})
			}
		}
		if len(rest.changes) > 0 || len(d.changes) == 0 {
			once = append(once, rest)
		}
	}
	// An install and an upgrade both show a mistake, so it may be among these.
	slices.SortStableFunc(repeated, func(a, b difference) int { return a.times - b.times })
	return append(once, repeated...)
}

func repeatedTitle(first string, places []int) string {
	title := fmt.Sprintf("%d times, first in %s", len(places), first)
	isFirst := func(number int) bool { return number == places[0] }
	others := each(slices.Compact(slices.DeleteFunc(slices.Sorted(slices.Values(places)), isFirst)), strconv.Itoa)
	switch len(others) {
	case 0:
		return title
	case 1:
		return title + "; also line " + others[0]
	}
	return title + "; also lines " + briefly(others)
}
