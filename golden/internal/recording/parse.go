package recording

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"kuberow/golden/internal/script"
	"kuberow/golden/internal/varying"
	"kuberow/internal/base/lazyregexp"
)

func squeeze(text string) string { return strings.Join(strings.Fields(text), " ") }

// Parse is like [Read] for formats 3 and later. It takes a text without a header for the current format.
func Parse(text string) (*File, error) { return parseText(text, false) }

func parseText(text string, mixed bool) (*File, error) {
	format, err := formatOf(text)
	if err != nil {
		return nil, err
	}
	p := &parser{file: &File{}, format: cmp.Or(format, CurrentFormat), mixed: mixed}
	if strings.TrimSpace(text) != "" {
		p.lines = strings.Split(strings.TrimRight(text, "\n"), "\n")
	}
	if err := p.parse(); err != nil {
		return nil, err
	}
	p.convert()
	return p.file, nil
}

func (p *parser) parse() error {
	for p.number < len(p.lines) {
		if err := p.lineAndBody(p.next()); err != nil {
			return err
		}
	}
	p.file.trailer = p.prose
	return p.finish()
}

func (p *parser) lineAndBody(text string) error {
	if err := p.line(text); err != nil {
		return fmt.Errorf("line %d: %w", p.number, err)
	}
	if p.format >= NestedFormat && p.request != nil && p.request.head.number == p.number {
		return p.body()
	}
	return nil
}

func (p *parser) finish() error {
	p.file.comparesRequests = p.file.hasControllersRequests()
	for _, s := range p.file.Steps {
		for _, r := range s.requests {
			if r.isObject() {
				r.status = objectStatus
			}
			if r.status == "" {
				return fmt.Errorf(`line %d: the request has no response, such as "< 200 OK"`, r.head.number)
			}
		}
	}
	return p.file.checkSettings()
}

type parser struct {
	file    *File
	format  int  // of the text
	mixed   bool // a merge may have put bodies of format 3 into a file of format 4
	lines   []string
	number  int      // of lines read
	prose   []string // comments and blank lines, which belong to the next other line
	step    *Step
	request *request
	bodies  bodies

	formerSettings []string // see convert.go
}

func (p *parser) next() string {
	text := p.lines[p.number]
	p.number++
	trimmed := strings.TrimRight(text, " \t\r")
	if strings.HasSuffix(trimmed, `\`) && strings.IndexAny(text, "$!") == 0 { // a shell keeps an escaped space
		return text
	}
	return trimmed
}

func (p *parser) line(text string) error {
	mark, rest, _ := strings.Cut(text, " ")
	switch {
	case text == "" || strings.HasPrefix(strings.TrimSpace(text), "#"):
		return p.comment(text)
	case mark == "$" || mark == "!":
		return p.command(mark, rest)
	case mark == caseMark && rest != "":
		return p.sections()
	case mark == findingMark || mark == findingMark+"?":
		return p.finding(mark, rest)
	case mark == "ignore":
		return p.ignore(text)
	case p.format < OneShellFormat && p.step != nil && p.step.Line == p.number-1 && strings.IndexAny(mark, "|?") != 0 &&
		!script.IsComplete(p.step.Runnable()):
		return fmt.Errorf("in format %d, a command must fit on one line; run kuberow replay --update before you add one "+
			"that does not", p.format)
	case !slices.Contains([]string{"", ">", ">?", "=", "=?", "<", "|", "|?", "?"}, mark) && text != anyOrderLine:
		return fmt.Errorf("expected a line that starts with #, $, !, >, <, |, ?, ignore or a space, got %.80q", text)
	case p.step == nil || p.step.Setup:
		return fmt.Errorf("a recorded line has no $ command above it: %.80q", text)
	default:
		return p.recorded(mark, rest)
	}
}

func (p *parser) comment(text string) error {
	words := squeeze(text)
	switch {
	case resemblesHeader().MatchString(words):
	case p.format >= NestedFormat && text != "" && text[0] != '#': // a setting is not indented
		p.prose = append(p.prose, indent+strings.TrimSpace(text))
	case p.step == nil && p.setting(words):
	case strings.HasPrefix(words, simulationHeader):
		p.file.Simulation = words[len(simulationHeader):]
	case strings.HasPrefix(words, seedHeader) && p.step == nil:
		p.file.Seed = words[len(seedHeader):]
	case strings.HasPrefix(words, shellHeader) && p.step == nil && p.format < OneShellFormat: // it was no setting yet
		p.prose = append(p.prose, indent+words)
	case strings.HasPrefix(words, shellHeader) && p.step == nil:
		p.file.Shell = words[len(shellHeader):]
		if !slices.Contains([]string{"bash", "sh", "dash"}, p.file.Shell) {
			return fmt.Errorf("the shell must be bash, sh or dash, not %.80q", p.file.Shell)
		}
	case strings.HasPrefix(words, assumeHeader) && p.step == nil && p.format < CurrentFormat: // likewise
		p.prose = append(p.prose, indent+words)
	case strings.HasPrefix(words, assumeHeader) && p.step == nil:
		return p.file.assume(words[len(assumeHeader):])
	case (words == randomKeysHeader || words == namespaceHeader) && p.step == nil:
		p.formerSettings = append(p.formerSettings, words)
	case p.step == nil && p.format >= OneShellFormat && saltSyntax().MatchString(words):
		p.file.salt = words[len(saltHeader):]
	case p.step == nil && clientsSyntax().MatchString(words):
		p.file.clients = strings.Fields(words[len(clientsHeader):])
	case strings.HasPrefix(text, blockIndent): // after an update, it might otherwise continue a block
		p.prose = append(p.prose, indent+strings.TrimSpace(text))
	default:
		p.prose = append(p.prose, text)
	}
	return nil
}

// ignore adds a rule. Its position is its scope, so a position that could mean either of two commands is an error.
func (p *parser) ignore(text string) error {
	rule, err := parseRule(text)
	switch {
	case err != nil:
		return err
	case p.step == nil:
		p.file.rules = append(p.file.rules, rule)
		p.prose = append(p.prose, text)
	case p.step.Setup || !p.step.isEmpty() || slices.Contains(p.prose, ""):
		return errors.New(`put "ignore" directly below a "$" command, or above the first command for the whole file`)
	default:
		p.step.rules = append(p.step.rules, rule)
		p.step.below = slices.Concat(p.step.below, p.prose, []string{text})
		p.prose = nil
	}
	return nil
}

var (
	headSyntax   = lazyregexp.New(`^\S+ /`)
	statusSyntax = lazyregexp.New(`^(\d{3}\b|` + noResponse + `)[\w '-]*$`)
	fieldSyntax  = lazyregexp.New(`^((?:"(?:[^"\\]|\\.)*"|[^"])+?): +(.+)$`)
	flatSyntax   = lazyregexp.New(`^` + indent + `(\w+[.\[]|\[\d|~ |` + backgroundLine + `)`)
	partsSyntax  = lazyregexp.New(`^(<varies(?::\d+)?>) = (\S*<hashed [ -~]*)$`)
)

func (p *parser) recorded(mark, rest string) (err error) {
	afterBlank := slices.Contains(p.prose, "")
	comments := slices.DeleteFunc(p.prose, func(text string) bool { return text == "" })
	p.prose = nil
	l := line{number: p.number, comments: comments, optional: strings.HasSuffix(mark, "?")}
	switch mark {
	case ">", ">?", objectMark, objectMark + "?":
		l.text, err = unquote(rest)
		isObject := mark[0] != '>'
		if isObject {
			l.text = objectMethod + " " + l.text
		}
		if err != nil || !headSyntax().MatchString(l.text) {
			return fmt.Errorf("expected a method and a path, got %.80q", rest)
		}
		p.request = &request{head: l, barrier: afterBlank, background: isObject}
		p.step.requests = append(p.step.requests, p.request)
	case "|", "|?":
		l.text, err = unquote(rest)
		p.step.output = append(p.step.output, l)
		p.request = nil
	case "|*":
		p.step.anyOrder = true
		p.prose = comments
	case "?":
		p.prose = comments
		if p.step.exit, err = strconv.Atoi(rest); err != nil {
			return fmt.Errorf("expected an exit status, got %.80q", rest)
		}
	case "<":
		if p.request == nil || p.request.status != "" || !statusSyntax().MatchString(rest) {
			return fmt.Errorf(`expected one status per request, such as "< 200 OK", got %.80q`, rest)
		}
		p.request.status = rest
		p.request.aboveStatus = comments
	default:
		return p.field(l, strings.TrimLeft(rest, " "))
	}
	return err
}

// body reads the YAML between a request's head and its status.
func (p *parser) body() (err error) {
	r := p.request
	text := p.indented()
	for r.isObject() && len(text) > 0 && indentation(text[len(text)-1]) == 0 { // it needs no response to end it
		text = text[:len(text)-1]
		p.number--
	}
	if len(text) == 0 {
		return nil
	}
	if p.mixed && slices.ContainsFunc(text, flatSyntax().MatchString) {
		p.number = r.head.number // to read it again, line by line
		return nil
	}
	p.prose, err = p.bodies.read(r, text)
	r.sent = slices.DeleteFunc(r.sent, func(l line) bool {
		switch {
		case l.key == backgroundKey && l.text == "true":
			r.background = true
		case l.key == unorderedKey:
			r.unordered = strings.Split(strings.TrimSpace(l.text), "\n")
		default:
			return false
		}
		r.head.comments = append(r.head.comments, outsideYAML(l.comments)...)
		return true
	})
	p.prose = outsideYAML(p.prose)
	if err == nil && !r.isObject() && p.number < len(p.lines) && !strings.HasPrefix(p.lines[p.number], "<") {
		return fmt.Errorf(`line %d: expected an indented field, or a response such as "< 200 OK"`, p.number+1)
	}
	return err
}

// indented reads up to the next line that has a mark.
func (p *parser) indented() (text []string) {
	for p.number < len(p.lines) && strings.IndexAny(p.lines[p.number]+" ", " \t\r#") == 0 {
		text = append(text, p.next())
	}
	return text
}

// outsideYAML limits the indentation of comments, so that they cannot continue a block above them.
func outsideYAML(comments []string) []string {
	return each(comments, func(text string) string { return text[max(0, indentation(text)-len(indent)):] })
}

func (p *parser) field(l line, text string) (err error) {
	r := p.request
	if r != nil && text == backgroundLine {
		r.background = true
		p.prose = l.comments
		return nil
	}
	if trait, found := strings.CutPrefix(text, traitMark); found {
		return p.trait(trait, l.comments)
	}
	m := fieldSyntax().FindStringSubmatch(text)
	if r != nil && r.status != "" && m == nil {
		return fmt.Errorf(`expected a path and a value, such as "spec.replicas: 1", got %.80q`, text)
	}
	if r == nil || m == nil {
		return fmt.Errorf(`expected "FIELD: VALUE" below a request or response, got %.80q`, text)
	}
	l.key = m[1]
	if err := p.value(&l, m[2]); err != nil {
		return err
	}
	switch {
	case r.status == "":
		r.sent = append(r.sent, l)
	case strings.HasPrefix(l.key, "("):
		r.answer = append(r.answer, l)
	default:
		l.test, err = parseOperators(m[2])
		l.typed = l.typed || l.test != nil
		r.assertions = append(r.assertions, l)
	}
	return err
}

func (p *parser) trait(text string, comments []string) error {
	above := p.step.output
	if r := p.request; r != nil && r.status == "" {
		above = r.sent
	} else if r != nil {
		above = r.answer
	}
	if len(above) == 0 {
		return errors.New(`a "~" line must be below a field or a line of output`)
	}
	field := &above[len(above)-1]
	field.traits = append(field.traits, text)
	field.comments = append(field.comments, comments...)
	return nil
}

func (p *parser) value(l *line, text string) (err error) {
	if m := partsSyntax().FindStringSubmatch(text); m != nil {
		l.text = m[1]
		l.parts = varying.Pattern(m[2])
		return nil
	}
	if text != "|" && text != "|-" {
		l.typed = typedValue().MatchString(text)
		l.text, err = unquote(text)
		return err
	}
	var block []string
	for p.number < len(p.lines) && strings.HasPrefix(p.lines[p.number], blockIndent) {
		part, err := unquote(strings.TrimPrefix(p.next(), blockIndent))
		if err != nil {
			return err
		}
		block = append(block, part)
	}
	if text == "|" {
		block = append(block, "")
	}
	l.text = strings.Join(block, "\n")
	return nil
}

func unquote(text string) (string, error) {
	if !strings.HasPrefix(text, `"`) {
		return text, nil
	}
	plain, err := strconv.Unquote(text)
	if err != nil {
		return "", fmt.Errorf("expected a quoted string with Go's escapes, got %.80q", text)
	}
	return plain, nil
}
