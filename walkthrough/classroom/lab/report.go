package lab

import (
	"cmp"
	"fmt"
	"io"
	"maps"
	"math"
	"slices"
	"strings"

	"kuberow/internal/base/lazyregexp"
	"kuberow/internal/base/screen"
)

// What a teacher sees of a class: how many have each criterion and what most of the others have instead, then who has how much. All that
// comes out of a hand-in is printed, never obeyed: without characters that act on a terminal, and in a spreadsheet never as a formula.

// unproven stands below every table.
const unproven = "A submission cannot prove who did the work."

// waiting is how the hint begins of points that only count together with others: they are no failure of their own.
const waiting = "This counts"

// Table prints it for a terminal.
func (c *Class) Table(out io.Writer) {
	graded, refused := c.split()
	if len(graded) > 0 {
		c.summary(out, graded)
		printCriteria(out, graded)
	}
	c.ranking(out)
	var reasons, copies []string
	for _, h := range refused {
		if !h.hasScore() {
			reasons = append(reasons, h.label()+": "+h.Refused)
		}
	}
	for _, who := range c.Copies {
		copies = append(copies, strings.Join(who, ", "))
	}
	c.printUndecided(out)
	section(out, "not graded", reasons)
	section(out, "submitted the same cluster", copies)
	c.printFindings(out)
	c.printNotes(out)
	c.PrintSkipped(out)
	fmt.Fprintln(out, "\n"+strings.Join(append(c.sample().gradedBy(), unproven), "\n"))
}

// PrintSkipped lists the files that were not graded as submissions.
func (c *Class) PrintSkipped(out io.Writer) { section(out, "skipped", skippedLines(c.Skipped)) }

func skippedLines(skipped []Skipped) (lines []string) {
	for _, s := range skipped {
		lines = append(lines, s.File+": "+s.Reason)
	}
	return lines
}

func (c *Class) printNotes(out io.Writer) {
	who := map[string][]string{}
	for _, h := range c.Handins {
		for _, note := range h.Notes {
			who[note] = append(who[note], h.label())
		}
	}
	for _, note := range slices.Sorted(maps.Keys(who)) {
		section(out, note, who[note])
	}
}

// section prints a titled list, unless it is empty.
func section(out io.Writer, title string, lines []string) {
	if len(lines) > 0 {
		fmt.Fprintf(out, "\n%s\n", plain(title, 0))
	}
	for _, line := range lines {
		printLine(out, "  ", plain(line, 1000))
	}
}

// printLine wraps a line only on a terminal, so that scripts can search for it.
func printLine(out io.Writer, indent, line string) {
	if s := screen.Of(out); s.Terminal {
		line = strings.TrimLeft(screen.Wrap(line, indent+"  ", s.Width), " ")
	}
	fmt.Fprintln(out, indent+line)
}

func (h *Handin) label() string {
	if h.File == "" {
		return h.Student
	}
	return h.Student + " (" + h.File + ")"
}

func plural(n float64, noun string) string {
	if n != 1 {
		noun += "s"
	}
	return formatPoints(n) + " " + noun
}

func (c *Class) split() (graded, refused []Handin) {
	for _, h := range c.Handins {
		if h.Results == nil {
			refused = append(refused, h)
		} else {
			graded = append(graded, h)
		}
	}
	return graded, refused
}

func (c *Class) summary(out io.Writer, graded []Handin) {
	total := c.maximum()
	var whole, withheld int
	var points []float64
	for _, h := range c.Handins {
		if h.withheld() {
			withheld++
		}
		if h.hasScore() {
			points = append(points, h.Score())
		}
		if h.hasScore() && h.Score() == total {
			whole++
		}
	}
	fmt.Fprintf(out, "%s: %d of %s graded", c.Lab, len(points), plural(float64(len(c.Handins)), "submission"))
	if withheld > 0 {
		fmt.Fprintf(out, ", and %d undecided", withheld)
	}
	fmt.Fprint(out, ".")
	if len(points) > 0 {
		slices.Sort(points)
		median := (points[(len(points)-1)/2] + points[len(points)/2]) / 2
		fmt.Fprintf(out, " %d scored the full %s; the median is %s.", whole, plural(total, "point"), formatPoints(median))
	}
	var most, stuck int
	for i := range graded[0].Results {
		if n := len(failures(graded, i)); n > most {
			most = n
			stuck = i + 1
		}
	}
	if most > 0 {
		fmt.Fprintf(out, " Criterion %d failed most often.", stuck)
	}
	fmt.Fprint(out, "\n\n")
}

// failures is what was seen of a criterion where it failed by itself.
func failures(graded []Handin, criterion int) (seen []string) {
	for _, h := range graded {
		if r := h.Results[criterion]; r.missed() && !strings.HasPrefix(r.Hint, waiting) {
			seen = append(seen, alike().ReplaceAllString(cmp.Or(r.CommonSeen, r.Seen), ""))
		}
	}
	return seen
}

// alike is what differs where students did the same: revisions, and the ends of pods' names.
var alike = lazyregexp.New(` at revision \d+|-[a-z0-9]{5,10}-[a-z0-9]{5}\b`)

// bar is how long that of a criterion is which all have passed.
const bar = 14

func printCriteria(out io.Writer, graded []Handin) {
	width := len("criterion")
	digits := max(2, len(fmt.Sprint(len(graded))))
	for _, r := range graded[0].Results {
		width = max(width, len([]rune(plain(r.Criterion, 48))))
	}
	fmt.Fprintf(out, "   %-*s %-*s  most common failure\n", width, "criterion", digits+1+bar, "passed")
	for i, r := range graded[0].Results {
		passed := 0
		for _, h := range graded {
			if h.Results[i].met() {
				passed++
			}
		}
		line := fmt.Sprintf("%2d %-*s %*d %-*s  %s", i+1, width, plain(r.Criterion, 48), digits, passed, bar,
			strings.Repeat("█", (passed*bar+len(graded)/2)/len(graded)), mostOf(failures(graded, i)))
		fmt.Fprintln(out, strings.TrimRight(line, " "))
	}
}

// mostOf says what was seen most often, when it was more than once.
func mostOf(seen []string) string {
	times := map[string]int{}
	most := ""
	for _, text := range seen {
		if times[text]++; times[text] > times[most] || times[text] == times[most] && text < most {
			most = text
		}
	}
	if times[most] < 2 {
		return ""
	}
	return fmt.Sprintf("%d × %s", times[most], plain(most, 70))
}

// mark is how a result looks in a list.
func (r Result) mark() string {
	switch {
	case r.undecided():
		return "?"
	case r.Passed:
		return "●"
	case r.earned() != 0:
		return "◐"
	}
	return "·"
}

// ranking has a line for all who passed the same. Those without a score come last.
func (c *Class) ranking(out io.Writer) {
	type rank struct {
		points float64
		dots   string
	}
	criteria := len(c.sample().Results)
	who := map[rank][]string{}
	for _, h := range c.Handins {
		r := rank{points: h.Score()}
		if h.withheld() {
			r.points = math.Inf(-1)
		}
		for _, result := range h.Results {
			r.dots += " " + result.mark()
		}
		if h.hasScore() || h.withheld() {
			who[r] = append(who[r], plain(h.Student, 64))
		}
	}
	if len(who) == 0 {
		return
	}
	lines := slices.SortedFunc(maps.Keys(who), func(a, b rank) int {
		return cmp.Or(cmp.Compare(b.points, a.points), cmp.Compare(b.dots, a.dots))
	})
	fmt.Fprint(out, "\npoints ")
	for i := range criteria {
		fmt.Fprintf(out, " %d", (i+1)%10)
	}
	fmt.Fprintln(out, "   students")
	for _, r := range lines {
		points := formatPoints(r.points)
		if math.IsInf(r.points, -1) {
			points = "?"
		}
		fmt.Fprintf(out, "%6s %-*s   %s\n", points, 2*criteria, r.dots, strings.Join(who[r], ", "))
	}
}

// One prints a student's feedback, with that student's object names.
func (h *Handin) One(out io.Writer) { h.print(out, nil) }

// print leaves out the hidden criteria, which still count in the score.
func (h *Handin) print(out io.Writer, hidden []string) {
	shown := *h
	shown.Results = slices.DeleteFunc(slices.Clone(h.Results), func(r Result) bool { return slices.Contains(hidden, r.Criterion) })
	const indent, width = "        ", 80
	if causes := h.causes(); causes != nil { // before the hints, which only guess
		fmt.Fprintln(out, "Problems:")
		for _, line := range causes {
			printLine(out, "  ", plain(line, 1000))
		}
		fmt.Fprintln(out)
	}
	defer section(out, "About the manifests:", h.remarks())
	for _, r := range shown.Results {
		fmt.Fprintf(out, "%s %4s  %s\n", r.mark(), formatPoints(r.worth()), plain(r.title(), 0))
		if !r.Passed && r.earned() != 0 {
			fmt.Fprintf(out, "%s%s of %s\n", indent, formatPoints(r.earned()), plural(r.worth(), "point"))
		}
		text := r.feedback(" ")
		if r.Details != "" {
			for line := range strings.SplitSeq(r.Details, "\n") {
				printLine(out, indent, plain(line, 0))
			}
			text = r.Hint
		}
		if text != "" {
			fmt.Fprintln(out, screen.Wrap(plain(text, 0), indent, width))
		}
	}
	if count := len(h.Results) - len(shown.Results); count > 0 {
		fmt.Fprintf(out, "Not shown: %s, worth %s.\n", plural(float64(count), "hidden check"),
			plural(h.sum(Result.worth)-shown.sum(Result.worth), "point"))
	}
	student := plain(h.Student, 64)
	switch {
	case h.hasScore():
		fmt.Fprintf(out, "%s: %s of %s\n", student, formatPoints(h.Score()), plural(h.maximum(), "point"))
	case h.withheld():
		fmt.Fprintf(out, "%s has no score yet: %s, marked with ?\n", student, h.WhyNoScore())
	default:
		fmt.Fprintf(out, "%s is not graded: %s\n", student, plain(h.Refused, 0))
	}
	if h.hiddenPoints > 0 {
		fmt.Fprintf(out, "The grade also has %s, which this check omits.\n", plural(h.hiddenPoints, "hidden point"))
	}
	for _, note := range slices.Concat(h.Notes, shown.reviews()) {
		printLine(out, "", "Note: "+plain(note, 0))
	}
	if h.Commit != "" {
		fmt.Fprintf(out, "This is for the commit %s.\n", h.Commit)
	}
	for _, line := range h.gradedBy() {
		fmt.Fprintln(out, line)
	}
}

func plain(text string, width int) string { return screen.Cut(screen.Plain(text), width) }
