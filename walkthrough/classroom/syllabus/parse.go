package syllabus

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"go.yaml.in/yaml/v3"

	"kuberow/internal/base/textfile"
)

const (
	maxFileBytes = 64 << 10
	maxVisits    = 2 * maxFileBytes // more than a file without aliases needs
)

// Parse reads a schedule. An error has the file's name and the line. The caller must check that the exercises exist.
func Parse(name string, raw []byte) ([]Week, error) {
	if len(raw) > maxFileBytes {
		return nil, fmt.Errorf("%s: a schedule is limited to %d KiB", name, maxFileBytes>>10)
	}
	text, err := textfile.Decode(name, raw)
	if err != nil {
		return nil, err
	}
	root, err := onlyDocument(textfile.TrimLines(text))
	if err != nil {
		return nil, fmt.Errorf("%s: %s", name, strings.TrimPrefix(textfile.ExplainSpaces(err, text).Error(), "yaml: "))
	}
	var p parser
	weeks := p.weeks(root)
	if p.err != nil {
		return nil, fmt.Errorf("%s: %w", name, p.err)
	}
	return weeks, nil
}

// parserError matches the errors for which the YAML library counts lines from 0. It names the line where the list or
// map begins.
var parserError = regexp.MustCompile(`^yaml: line (\d+): (did not find expected (?:',' or|'-'|key|node|<doc).*)`)

func correctLine(err error) error {
	match := parserError.FindStringSubmatch(err.Error())
	if match == nil {
		return err
	}
	line, _ := strconv.Atoi(match[1])
	return fmt.Errorf("line %d or below: %s", line+1, match[2])
}

func onlyDocument(text []byte) (root *yaml.Node, err error) {
	decoder := yaml.NewDecoder(bytes.NewReader(text))
	for {
		var document yaml.Node
		switch err := decoder.Decode(&document); {
		case errors.Is(err, io.EOF) && root == nil:
			return nil, errors.New("the file is empty")
		case errors.Is(err, io.EOF):
			return root, nil
		case err != nil:
			return nil, correctLine(err)
		case resolve(document.Content[0]) == nil:
		case root != nil:
			return nil, fmt.Errorf("line %d: a schedule is one YAML document; remove the ---", document.Line)
		default:
			root = document.Content[0]
		}
	}
}

// period is when work opens and is due. A week inherits the file's, and an exercise its week's.
type period struct{ opens, due Moment }

func (p *parser) period(fields map[string]*yaml.Node, inherited period) period {
	own := period{
		opens: p.moment(fields["opens"], inherited.opens, startOfDay),
		due:   p.moment(fields["due"], inherited.due, endOfDay),
	}
	if own.opens.Clock == "" {
		p.fail(fields["opens"], `only "due" can be "never"`)
	}
	return own
}

func (p *parser) moment(n *yaml.Node, inherited Moment, edge string) Moment {
	if n == nil {
		return inherited
	}
	usual := inherited
	if p.oneDay {
		usual = Moment{Clock: inherited.Clock}
	}
	m, err := parseMoment(p.text(n), n.Line, usual, edge)
	if err != nil {
		p.fail(n, "%v", err)
	}
	m.Week = inherited.Week
	m.Line = n.Line
	return m
}

func (p *parser) weeks(root *yaml.Node) (weeks []Week) {
	top := p.fields(root, "opens", "due", "weeks", "sessions")
	p.oneDay = top["sessions"] != nil
	wholeWeek := period{Moment{Clock: startOfDay, Line: root.Line}, Moment{Day: 6, Clock: endOfDay, Line: root.Line}}
	usual := p.period(top, wholeWeek)
	if p.oneDay && top["weeks"] != nil {
		p.fail(top["sessions"], "a schedule has either weeks or sessions")
	}
	var breaks []Break
	calendarWeek := 0
	for _, n := range slices.Concat(p.list(top["weeks"]), p.list(top["sessions"])) {
		fields := p.fields(n, "title", "reading", "exercises", "opens", "due", "break")
		if fields["break"] != nil {
			b := p.freeWeeks(fields, calendarWeek)
			breaks = append(breaks, b)
			calendarWeek += b.Weeks
			continue
		}
		noun := "Session"
		if !p.oneDay {
			noun = "Week"
			usual.opens.Week = calendarWeek
			usual.due.Week = calendarWeek
		}
		w := p.week(fields, usual)
		if w.Title == "" {
			p.fail(n, "expected a title, or a break")
		}
		w.Label = fmt.Sprint(noun, " ", len(weeks)+1)
		if !p.oneDay {
			w.Breaks = breaks
		}
		weeks = append(weeks, w)
		breaks = nil
		calendarWeek++
	}
	if len(weeks) == 0 {
		p.fail(root, "the schedule has no weeks")
	}
	return weeks
}

func (p *parser) week(fields map[string]*yaml.Node, usual period) Week {
	when := p.period(fields, usual)
	w := Week{Title: p.text(fields["title"]), Opens: when.opens}
	readings := p.expect(fields["reading"], yaml.MappingNode, `lines of the form "TITLE: LINK", without dashes`)
	for pair := range slices.Chunk(readings.Content, 2) {
		w.Reading = append(w.Reading, Reading{Title: p.text(pair[0]), Link: p.text(pair[1]), Line: pair[0].Line})
	}
	for _, n := range p.list(fields["exercises"]) {
		w.Exercises = append(w.Exercises, p.exercise(n, when))
	}
	return w
}

func (p *parser) exercise(n *yaml.Node, usual period) Exercise {
	fields := map[string]*yaml.Node{"name": n}
	if !isScalar(n) {
		fields = p.fields(n, "name", "opens", "due", "examMinutes")
	}
	when := p.period(fields, usual)
	e := Exercise{Name: p.text(fields["name"]), Opens: when.opens, Due: when.due, Line: n.Line}
	if e.Name == "" {
		p.fail(n, "the exercise needs a name")
	}
	if limit := fields["examMinutes"]; limit != nil {
		minutes, err := strconv.ParseInt(p.text(limit), 10, 64)
		if err != nil || minutes < 1 {
			p.fail(limit, "examMinutes must be a whole number, such as 90")
		}
		e.ExamMinutes = minutes
	}
	return e
}
