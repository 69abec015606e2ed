package recording

import (
	"fmt"
	"strconv"
	"strings"

	"kuberow/golden/internal/varying"
	"kuberow/internal/base/lazyregexp"
)

var numberedHole = lazyregexp.New(`<(varies|lines|secret):(\d+)>`)

func unnumbered(text string) string {
	if !strings.Contains(text, "<") {
		return text
	}
	return numberedHole().ReplaceAllString(text, "<$1>")
}

func (l *line) numberedHoles() []string {
	return numberedHole().FindAllString(l.key+"\n"+l.text+"\n"+string(l.parts), -1)
}

// recordedLines yields the lines that an update writes.
func (f *File) recordedLines(yield func(*line) bool) {
	all := func(lines []line) bool {
		for i := range lines {
			if !yield(&lines[i]) {
				return false
			}
		}
		return true
	}
	for _, s := range f.Steps {
		for _, r := range s.requests {
			if !yield(&r.head) || !all(r.sent) || !all(r.answer) {
				return
			}
		}
		if !all(s.output) {
			return
		}
	}
}

// keepNumbers gives each hole of a merged file the number that it had in the line that it replaces. New holes get
// numbers that the old file did not use.
func (f *File) keepNumbers(old *File) {
	last := 0
	for l := range old.recordedLines {
		for _, hole := range l.numberedHoles() {
			n, _ := strconv.ParseInt(numberedHole().FindStringSubmatch(hole)[2], 10, 30) // a huge one is capped
			last = max(last, int(n))
		}
	}
	renamed := f.formerHoles()
	rename := func(text string) string {
		if !strings.Contains(text, "<") {
			return text
		}
		return numberedHole().ReplaceAllStringFunc(text, func(hole string) string {
			if renamed[hole] == "" {
				last++
				kind, _, _ := strings.Cut(hole, ":")
				renamed[hole] = fmt.Sprintf("%s:%d>", kind, last)
			}
			return renamed[hole]
		})
	}
	for l := range f.recordedLines {
		if l.number != 0 { // it was kept from the old file
			continue
		}
		l.key = rename(l.key)
		l.text = rename(l.text)
		l.parts = varying.Pattern(rename(string(l.parts)))
		l.traits = each(l.traits, rename)
		// Other runs reveal slightly different traits, and the user may have deleted one.
		was := l.replaces
		isSame := was != nil && was.text == l.text && was.parts == l.parts
		if isSame && len(was.traits) > 0 && stillHolds(*was, *l) {
			l.traits = was.traits
		}
	}
}

// formerHoles maps new holes to old ones, one to one.
func (f *File) formerHoles() map[string]string {
	former := map[string]string{}
	taken := map[string]bool{}
	for l := range f.recordedLines {
		if l.replaces == nil {
			continue
		}
		was := l.replaces.numberedHoles()
		now := l.numberedHoles()
		if len(was) == 0 {
			continue
		}
		for i, j := range pairHoles(l.replaces, l) {
			if j >= 0 && former[now[j]] == "" && !taken[was[i]] && unnumbered(was[i]) == unnumbered(now[j]) {
				former[now[j]] = was[i]
				taken[was[i]] = true
			}
		}
	}
	return former
}

// pairHoles goes by position, or if a value gained or lost holes, by the text before each on its line.
func pairHoles(was, now *line) []int {
	labels := func(l *line) []string {
		texts := numberedHole().Split(l.key+"\n"+l.text+"\n"+string(l.parts), -1)
		return each(texts[:len(texts)-1], func(text string) string { return text[strings.LastIndex(text, "\n")+1:] })
	}
	a := labels(was)
	b := labels(now)
	return varying.Align(len(a), len(b), func(i, j int) bool { return len(a) == len(b) || a[i] == b[j] })
}
