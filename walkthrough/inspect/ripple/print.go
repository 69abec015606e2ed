package ripple

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/jmoiron/sqlx"

	"kuberow/internal/base/screen"
)

// Drawing. A line's dot stands in the column of its writer: full for work, a ring for news that flows back. The
// stroke to it begins at the dot of the line that it answers.
//
//	 0 ms  ●          you                    Deployment web
//	14 ms  ╰─●        deployment-controller  ReplicaSet web-5fc9f4bf66

// Options say how to print.
type Options struct {
	Width int  // columns of the terminal; 0 for any number
	Color bool // a colour for each writer
	Lines int  // at most so many; 0 for any number
}

// narrowest is how much of a line's text there is room for, however many writers there are.
const narrowest = 16

// Print draws a ripple.
func Print(ctx context.Context, db sqlx.QueryerContext, r *Ripple, o Options, out io.Writer) error {
	columns := columnsOf(r.Lines)
	strokes := draw(r.Lines, columns)
	from, to := leftOut(len(r.Lines), o.Lines)
	writers, before := 0, 10+2*len(columns)+1 // columns of the terminal, in front of the writers
	crowded := o.isCrowded(r.Lines, before)
	for _, l := range r.Lines {
		writers = max(writers, len(screen.Plain(l.writer(crowded))))
	}
	room := 0
	if o.Width > 0 {
		writers = min(writers, max(o.Width-before-2-narrowest, 6))
		room = o.Width - before - writers - 2
	}
	heading, err := r.heading(ctx, db, o.Width)
	if err != nil {
		return err
	}
	fmt.Fprintf(out, "%s\n\n", heading)
	for i, l := range r.Lines {
		if i >= from && i < to {
			if i == from {
				fmt.Fprintf(out, "%6s\n", "⋮")
			}
			continue
		}
		texts, err := l.say(ctx, db)
		if err != nil {
			return err
		}
		cause := l.passes(r.Lines[:i])
		if slices.Contains(r.Lines[from:to], l.Up) {
			cause = "  ← ⋮"
		}
		if l.Rounds == 0 {
			cause = l.reasonMark() + cause
		}
		if l.Inferred {
			cause += "  " + inferredMark
		}
		if l.Rounds > 0 { // they have several writers
			fmt.Fprintf(out, "%s  %s  %s\n", clockwork(l.after), strokes[i], fit(texts, cause, max(o.Width-before, 0)))
			continue
		}
		text := fit(texts, cause, room)
		fmt.Fprintln(out, strings.TrimRight(fmt.Sprintf("%s  %s  %s  %s", clockwork(l.after), o.paint(l.Lane, strokes[i]),
			o.paint(l.Lane, fmt.Sprintf("%-*s", writers, screen.Cut(screen.Plain(l.writer(crowded)), writers))), text), " "))
	}
	if rest := r.rest(to - from); rest != "" {
		fmt.Fprintln(out, screen.Wrap(rest, strings.Repeat(" ", before), o.Width))
	}
	return nil
}

// outcome is how many lines at the end are always there: they say what came of it.
const outcome = 4

// leftOut gives the lines in the middle that there is no room for.
func leftOut(lines, room int) (from, to int) {
	if room == 0 || lines <= room {
		return 0, 0
	}
	return max(room-outcome-1, 1), lines - outcome
}

// headline is the answer to "what did my line do?"; the lines are its proof.
func (r *Ripple) headline(aftermath string, width int) string {
	aftermath = asSentence(aftermath)
	answer := cmp.Or(aftermath, "No controller reacted.")
	if n := len(r.Others); n > 0 {
		answer = fmt.Sprintf("%s wrote %d. %s wrote %d more in %s.", capital(r.By), r.Yours, capital(others(n)), r.Rows-r.Yours, took(r.Took))
		answer = strings.TrimSpace(answer + " " + aftermath)
	}
	return screen.Wrap(fmt.Sprintf("One %s, %s.", r.Title, screen.Count(r.Rows, "row")), "", width) + "\n" + screen.Wrap(answer, "", width)
}

// Sentence is the summary in one line: One kubectl apply, 34 rows: you wrote 4, five components wrote 30 more in 213 ms.
func (r *Ripple) Sentence() string { return r.sentence("") }

func (r *Ripple) sentence(aftermath string) string {
	answer := cmp.Or(aftermath, "no controller reacted")
	if n := len(r.Others); n > 0 {
		answer = fmt.Sprintf("%s wrote %d, %s wrote %d more in %s", r.By, r.Yours, others(n), r.Rows-r.Yours, took(r.Took))
		if aftermath != "" {
			answer += "; " + aftermath
		}
	}
	return fmt.Sprintf("One %s, %s: %s.", r.Title, screen.Count(r.Rows, "row"), answer)
}

func others(n int) string {
	if n == 1 {
		return "one component"
	}
	return spell(n) + " components"
}

// capital begins a sentence; the name of a program stays as it is.
func capital(word string) string {
	if word == "you" || strings.Contains(word, " component") {
		return strings.ToUpper(word[:1]) + word[1:]
	}
	return word
}

// rest counts the rows that have no line, so that all add up.
func (r *Ripple) rest(hidden int) string {
	var parts []string
	if hidden > 0 {
		parts = append(parts, screen.Count(hidden, "more line"))
	}
	if r.Events > 0 {
		parts = append(parts, screen.Count(r.Events, "event"))
	}
	if r.Steps > 0 {
		parts = append(parts, screen.Count(r.Steps, "intermediate update"))
	}
	if len(parts) == 0 {
		return ""
	}
	return "and " + strings.Join(parts, ", ")
}

func spell(n int) string {
	words := []string{"no", "one", "two", "three", "four", "five", "six", "seven", "eight", "nine"}
	if n < len(words) {
		return words[n]
	}
	return fmt.Sprint(n)
}

// took is a time for a sentence.
func took(d time.Duration) string {
	if d < time.Second {
		return fmt.Sprintf("%d ms", d.Milliseconds())
	}
	return d.Round(100 * time.Millisecond).String()
}

// clockwork is a time since the beginning, 8 columns wide.
func clockwork(d time.Duration) string {
	switch {
	case d < 10*time.Second:
		return fmt.Sprintf("%5d ms", d.Milliseconds())
	case d < 10*time.Minute:
		return fmt.Sprintf("%5.0f s ", d.Seconds())
	}
	return fmt.Sprintf("%4.0f min", d.Minutes())
}

// columnsOf puts the writers in their order.
func columnsOf(lines []*Line) map[string]int {
	var there []string
	outside := map[string]bool{}
	for _, l := range lines {
		outside[l.Lane] = outside[l.Lane] || l.Inferred
		if !slices.Contains(there, l.Lane) {
			there = append(there, l.Lane)
		}
	}
	place := func(lane string) int {
		if i := slices.Index(lanes, lane); i >= 0 {
			return 2 * i
		}
		if lane == lines[0].Lane { // a program of yours that began it
			return -1
		}
		if outside[lane] { // an operator gives work to the built-in controllers
			return 1
		}
		return 2 * len(lanes)
	}
	slices.SortStableFunc(there, func(a, b string) int {
		if d := place(a) - place(b); d != 0 {
			return d
		}
		return strings.Compare(a, b)
	})
	columns := map[string]int{}
	for i, lane := range there {
		columns[lane] = 2 * i
	}
	return columns
}

// The arms of a box-drawing character.
const (
	up = 1 << iota
	down
	left
	right
)

var boxes = map[int]rune{
	0: ' ', up: '│', down: '│', up | down: '│', left: '─', right: '─', left | right: '─', up | right: '╰', up | left: '╯', up | down | right: '├', up | down | left: '┤',
	up | left | right: '┴', up | down | left | right: '┼',
}

// draw gives the dots and strokes of each line.
func draw(lines []*Line, columns map[string]int) []string {
	row := map[*Line]int{}
	exits := map[*Line][]int{} // the columns in which strokes leave a summary
	grid := make([][]int, len(lines))
	for y, l := range lines {
		row[l], grid[y] = y, make([]int, 2*len(columns)-1)
		if l.Up == nil {
			continue
		}
		from, to := columns[l.Up.Lane], columns[l.Lane]
		if column, ok := columns[l.upLane]; ok && l.Up.Rounds > 0 {
			from = column
			exits[l.Up] = append(exits[l.Up], from)
		}
		for i := row[l.Up] + 1; i < y; i++ {
			grid[i][from] |= up | down
		}
		grid[y][from] |= up
		for x := min(from, to); x < max(from, to); x++ {
			grid[y][x] |= right
			grid[y][x+1] |= left
		}
	}
	drawn := make([]string, len(lines))
	for y, l := range lines {
		cells := make([]rune, len(grid[y]))
		for x, arms := range grid[y] {
			cells[x] = boxes[arms]
		}
		cells[columns[l.Lane]] = '●'
		if l.News {
			cells[columns[l.Lane]] = '○'
		}
		if l.Rounds > 0 {
			cells[columns[l.Lane]] = '⋮'
		}
		for _, x := range exits[l] {
			cells[x] = '⋮'
		}
		drawn[y] = string(cells)
	}
	return drawn
}

// passes names what a line answers when another dot of that writer stands between them, where the stroke misleads.
func (l *Line) passes(before []*Line) string {
	if l.Up == nil {
		return ""
	}
	if l.Up.Rounds > 0 {
		return "  ← rounds"
	}
	for _, b := range slices.Backward(before) {
		if b.Lane == l.Up.Lane {
			if b != l.Up || l.Lane == b.Lane { // an edge within a column has no stroke of its own
				return "  ← " + l.Up.gist()
			}
			return ""
		}
	}
	return ""
}

// gist is a word for what a line said.
func (l *Line) gist() string {
	switch word := l.word(); {
	case l.Restart != "":
		return "restart"
	case l.Status != "":
		return strings.TrimPrefix(l.state(), "Running, ")
	case l.Scaled > 0:
		return "scale-up"
	case l.Scaled < 0:
		return "scale-down"
	case l.News:
		return "status"
	case l.Disruption != "":
		return l.Disruption
	case l.Kind == "Pod" && word != "" && word != "changed":
		return word
	}
	return l.Kind
}

// roomy is how much text should fit beside the full names of the writers.
const roomy = 29

// isCrowded reports whether the writers' names must be shortened, if they start at a column.
func (o *Options) isCrowded(lines []*Line, column int) bool {
	tooLong := func(l *Line) bool { return column+len(l.Writer())+2+roomy > o.Width }
	return o.Width > 0 && (o.Width < 76 || slices.ContainsFunc(lines, tooLong))
}

// writer is the name beside the strokes, shorter where there is little room.
func (l *Line) writer(crowded bool) string {
	if crowded {
		return strings.TrimSuffix(l.Writer(), "-controller")
	}
	return l.Writer()
}

// colors of the writers, as the page has them; who is not here is grey, and you are the terminal's own ink.
var colors = map[string]int{
	"you": 0, "deployment-controller": 33, "job-controller": 160, "garbage-collector-controller": 130, "replicaset-controller": 208,
	"scheduler": 135, "kubelet": 35, "endpoints": 74,
}

func (o *Options) paint(lane, text string) string {
	color, known := colors[lane]
	switch {
	case !o.Color || lane == "you":
		return text
	case !known:
		color = 244
	}
	return fmt.Sprintf("\x1b[38;5;%dm%s\x1b[0m", color, text)
}

// fit puts what a line says, and what it answers, into the room that there is; 0 is any.
func fit(texts []string, from string, room int) string {
	for i := range texts {
		texts[i] = screen.Plain(texts[i])
	}
	if room == 0 {
		return texts[0] + from
	}
	text := screen.Fit(max(room-utf8.RuneCountInString(from), room/2, 1), texts...)
	return screen.Cut(text+from, max(room, 1))
}
