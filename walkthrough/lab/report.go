package lab

import (
	"cmp"
	"encoding/csv"
	"encoding/json"
	"fmt"
	"io"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"kuberow/walkthrough/internal/escape"
	"kuberow/walkthrough/screen"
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
		criteria(out, graded)
		ranking(out, graded)
	}
	if len(refused) > 0 {
		fmt.Fprintln(out, "\nnot graded")
		for _, h := range refused {
			fmt.Fprintf(out, "  %s: %s\n", plain(h.Student, 64), plain(h.Refused, 200))
		}
	}
	if len(c.Copies) > 0 {
		fmt.Fprintln(out, "\nsubmitted the same cluster")
		for _, who := range c.Copies {
			fmt.Fprintf(out, "  %s\n", plain(strings.Join(who, ", "), 200))
		}
	}
	fmt.Fprintln(out, "\n"+unproven)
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
	total, whole := 0, 0
	for _, r := range graded[0].Results {
		total += r.Points
	}
	points := make([]int, len(graded))
	for i, h := range graded {
		points[i] = h.Points
		if h.Points == total {
			whole++
		}
	}
	slices.Sort(points)
	median := float64(points[(len(points)-1)/2]+points[len(points)/2]) / 2
	fmt.Fprintf(out, "%s: %d of %d submissions graded. %d scored all %d points; the median is %s.", c.Lab, len(graded), len(c.Handins), whole, total, strconv.FormatFloat(median, 'f', -1, 64))
	most, stuck := 0, 0
	for i := range graded[0].Results {
		if n := len(failures(graded, i)); n > most {
			most, stuck = n, i+1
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
		if r := h.Results[criterion]; !r.Passed && !strings.HasPrefix(r.Hint, waiting) {
			seen = append(seen, alike.ReplaceAllString(r.Seen, ""))
		}
	}
	return seen
}

// alike is what differs where students did the same: revisions, and the ends of pods' names.
var alike = regexp.MustCompile(` at revision \d+|-[a-z0-9]{5,10}-[a-z0-9]{5}\b`)

// bar is how long that of a criterion is which all have passed.
const bar = 14

func criteria(out io.Writer, graded []Handin) {
	width := len("criterion")
	for _, r := range graded[0].Results {
		width = max(width, len([]rune(plain(r.Criterion, 48))))
	}
	fmt.Fprintf(out, "   %-*s %-*s  most common failure\n", width, "criterion", bar+3, "passed")
	for i, r := range graded[0].Results {
		passed := 0
		for _, h := range graded {
			if h.Results[i].Passed {
				passed++
			}
		}
		line := fmt.Sprintf("%2d %-*s %2d %-*s  %s", i+1, width, plain(r.Criterion, 48), passed, bar, strings.Repeat("█", (passed*bar+len(graded)/2)/len(graded)), mostOf(failures(graded, i)))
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

// ranking has a line for all who passed the same.
func ranking(out io.Writer, graded []Handin) {
	who := map[string][]string{}
	points := map[string]int{}
	for _, h := range graded {
		var dots strings.Builder
		for _, r := range h.Results {
			dots.WriteString(map[bool]string{true: " ●", false: " ·"}[r.Passed])
		}
		who[dots.String()] = append(who[dots.String()], h.Student)
		points[dots.String()] = h.Points
	}
	lines := make([]string, 0, len(who))
	for dots := range who {
		lines = append(lines, dots)
	}
	slices.SortFunc(lines, func(a, b string) int {
		return cmp.Or(cmp.Compare(points[b], points[a]), cmp.Compare(b, a))
	})
	fmt.Fprint(out, "\npoints ")
	for i := range graded[0].Results {
		fmt.Fprintf(out, " %d", (i+1)%10)
	}
	fmt.Fprintln(out, "   who")
	for _, dots := range lines {
		fmt.Fprintf(out, "%6d %s   %s\n", points[dots], dots, strings.Join(who[dots], ", "))
	}
}

// One prints what is known of a single hand-in, with the hints.
func (h *Handin) One(out io.Writer) {
	total := 0
	for _, r := range h.Results {
		total += r.Points
		fmt.Fprintf(out, "%s %2d  %-36s %s\n", map[bool]string{true: "●", false: "·"}[r.Passed], r.Points, plain(r.Criterion, 48), plain(r.Seen, 100))
		if !r.Passed {
			fmt.Fprintf(out, "%44s? %s\n", "", plain(r.Hint, 200))
		}
	}
	if h.Results == nil {
		fmt.Fprintf(out, "%s is not graded: %s\n", plain(h.Student, 64), plain(h.Refused, 200))
		return
	}
	fmt.Fprintf(out, "  %2d of %d points\n", h.Points, total)
}

// CSV prints a line for each hand-in, for a spreadsheet.
func (c *Class) CSV(out io.Writer) error {
	graded, _ := c.split()
	head := []string{"student", "points"}
	if len(graded) > 0 {
		for _, r := range graded[0].Results {
			head = append(head, cell(r.Criterion))
		}
	}
	lines := csv.NewWriter(out)
	_ = lines.Write(append(head, "not graded because")) // Error has it
	for _, h := range c.Handins {
		line := []string{cell(h.Student), strconv.Itoa(h.Points)}
		for i := range len(head) - 2 {
			points := ""
			if h.Results != nil {
				points = strconv.Itoa(map[bool]int{true: h.Results[i].Points}[h.Results[i].Passed])
			}
			line = append(line, points)
		}
		if h.Results == nil {
			line[1] = ""
		}
		_ = lines.Write(append(line, cell(h.Refused)))
	}
	lines.Flush()
	return lines.Error()
}

// JSON prints all that is known.
func (c *Class) JSON(out io.Writer) error {
	text, err := json.MarshalIndent(c, "", "  ")
	if err != nil {
		return err
	}
	// encoding/json leaves DEL and the C1 controls as they are. Go's escapes for the latter are also valid JSON.
	_, err = fmt.Fprintln(out, escape.Text(strings.ReplaceAll(string(text), "\x7f", `\u007f`)))
	return err
}

func plain(text string, width int) string { return screen.Cut(screen.Plain(text), width) }

// cell is a text that no spreadsheet takes for a formula.
func cell(text string) string {
	text = plain(text, 200)
	if text != "" && strings.ContainsAny(text[:1], "=+-@") {
		return "'" + text
	}
	return text
}
