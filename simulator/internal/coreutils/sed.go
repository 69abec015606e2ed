package coreutils

import (
	"io"
	"strconv"
	"strings"

	"kuberow/simulator/internal/kernel"
)

// otherSedSyntax has the characters with which GNU sed's remaining commands and forms of addresses begin.
const otherSedSyntax = "\t#,:\\}~DFGHIMNPQRTWbeghlnrtvwxyz"

// sedAddress selects lines by pattern, by number, or the last one.
type sedAddress struct {
	pattern  *matcher
	line     int
	last     bool
	relative bool // line counts from the start of the range
}

// sedCommand is one of s, d, p, q, =, a, i and c, or the start of a block.
type sedCommand struct {
	from, to         *sedAddress
	negated, inRange bool
	verb             byte
	text             string // the replacement, or the text of a, i and c

	pattern       *matcher
	occurrence    int
	global, print bool

	blockEnd int // the index of the command after the closing brace
	endLine  int // of the current range, if that has a fixed length
}

type streamEditor struct {
	*command
	gnu       bool
	script    string // what remains to be parsed
	commands  []*sedCommand
	lookAhead bool // an address is $, so a line can only be edited once the next has arrived

	lineNumber    int
	quit, unended bool // unended: the last output had no newline
}

func sed(c *command) {
	if !c.Has("e") {
		c.Set("e", c.shift())
	}
	e := streamEditor{command: c, gnu: c.isGNU(), script: strings.Join(c.All("e"), "\n")}
	var blocks []*sedCommand
	for e.take("; \t\n"); e.script != ""; e.take("; \t\n") {
		c.Alloc(4 * lineCost)
		if last := len(blocks) - 1; last >= 0 && e.script[0] == '}' {
			e.next()
			blocks[last].blockEnd = len(e.commands)
			blocks = blocks[:last]
			continue
		}
		cmd := e.parseCommand()
		e.commands = append(e.commands, cmd)
		if cmd.verb == '{' {
			blocks = append(blocks, cmd)
		}
	}
	if len(blocks) > 0 {
		c.fatal("unterminated {")
	}
	if !c.Has("i") {
		e.edit(c.operandsOr("-"))
		return
	}
	c.need(1)
	for _, name := range c.args {
		e.editInPlace(name)
	}
}

// take consumes and returns a run of the given characters.
func (e *streamEditor) take(chars string) string {
	before := e.script
	e.script = strings.TrimLeft(before, chars)
	return before[:len(before)-len(e.script)]
}

func (e *streamEditor) next() byte {
	if e.script == "" {
		e.fatal("missing command")
	}
	b := e.script[0]
	e.script = e.script[1:]
	return b
}

func (e *streamEditor) parseCommand() *sedCommand {
	source := e.script
	cmd := &sedCommand{from: e.parseAddress(), occurrence: 1}
	if e.take(",") != "" {
		if e.take("+") != "" {
			cmd.to = &sedAddress{line: e.number(e.take("0123456789")), relative: true}
		} else {
			cmd.to = e.parseAddress()
		}
	}
	cmd.negated = strings.Contains(e.take(" !"), "!")
	cmd.verb = e.next()
	if e.gnu {
		e.checkVerb(cmd.verb)
	}
	switch cmd.verb {
	case 'd', 'p', 'q', '=':
	case '{':
		return cmd
	case 'a', 'i', 'c':
		cmd.text = e.decodeText(e.textLines())
		return cmd
	case 's':
		delimiter := e.next()
		expr := e.until(delimiter, true)
		text := e.until(delimiter, false)
		flags := e.take("gpiI0123456789")
		cmd.pattern = e.pattern(expr, strings.ContainsAny(flags, "iI"))
		cmd.text = e.decodeReplacement(text, cmd.pattern.compiled.NumSubexp())
		cmd.global = strings.Contains(flags, "g")
		cmd.print = strings.Contains(flags, "p")
		if digits := strings.Trim(flags, "gpiI"); digits != "" {
			cmd.occurrence = e.number(digits)
		}
		if e.script != "" && !strings.ContainsAny(e.script[:1], " \t\n;}#emMw") {
			e.fatal("bad option in substitution expression")
		}
	default:
		if !strings.ContainsRune(otherSedSyntax, rune(cmd.verb)) {
			e.fatal("unknown command: '%c'", cmd.verb)
		}
		e.unsupported("'" + source + "'")
	}
	e.take(" \t")
	if e.script != "" && e.script[0] != '}' && e.take(";\n") == "" {
		e.unsupported("'" + source + "'")
	}
	return cmd
}

// checkVerb rejects what GNU sed rejects, even if the command is not simulated. A file name in place of the script is
// the usual cause.
func (e *streamEditor) checkVerb(verb byte) {
	if verb == '}' {
		e.fatal("unexpected `}'")
	}
	rest := strings.TrimLeft(e.script, " \t")
	if strings.IndexByte("Qlq", verb) >= 0 {
		rest = strings.TrimLeft(rest, "0123456789 \t")
	}
	takesNoText := strings.IndexByte("=DFGHNPQdghlnpqxz", verb) >= 0
	if takesNoText && rest != "" && !startsWithAny(rest, "\n#;}") {
		e.fatal("extra characters after command")
	}
}

// textLines consumes the text of a, i or c, which continues after a line that ends in a backslash.
func (e *streamEditor) textLines() string {
	e.take(" \t")
	if e.gnu && (e.script == "" || e.script == `\`) {
		e.unsupported("with a, i or c and no text")
	}
	if rest, ok := strings.CutPrefix(e.script, `\`); ok { // it only marks the start of the text
		e.script = strings.TrimPrefix(rest, "\n")
	}
	var lines []string
	for continued := true; continued; {
		var line string
		line, e.script, _ = strings.Cut(e.script, "\n")
		backslashes := len(line) - len(strings.TrimRight(line, `\`))
		continued = backslashes%2 == 1 && (e.script != "" || !e.gnu)
		lines = append(lines, line[:len(line)-backslashes%2])
	}
	return strings.Join(lines, "\n")
}

func (e *streamEditor) parseAddress() *sedAddress {
	if digits := e.take("0123456789"); digits != "" {
		if e.number(digits) == 0 {
			e.unsupported("with line 0")
		}
		return &sedAddress{line: e.number(digits)}
	}
	if e.take("$") != "" {
		e.lookAhead = true
		return &sedAddress{last: true}
	}
	if strings.HasPrefix(e.script, "/") {
		return &sedAddress{pattern: e.pattern(e.until(e.next(), true), false)}
	}
	return nil
}

// until consumes a pattern or replacement and its closing delimiter.
func (e *streamEditor) until(delimiter byte, brackets bool) string {
	unquotesDelimiter := choose(brackets, e.gnu, delimiter != '&')
	var text strings.Builder
	for e.script != "" {
		n := 1
		switch b := e.script[0]; {
		case b == delimiter:
			e.next()
			return text.String()
		case b == '\\' && len(e.script) > 1 && e.script[1] == delimiter && unquotesDelimiter:
			e.next()
		case b == '\\':
			n = min(2, len(e.script))
		case b == '[' && brackets:
			if n += bracketEnd(e.script[1:]); n == 0 {
				n = len(e.script)
			}
		}
		text.WriteString(e.script[:n])
		e.script = e.script[n:]
	}
	e.fatal("unmatched '%c'", delimiter)
	return ""
}

func (e *streamEditor) pattern(expr string, ignoreCase bool) *matcher {
	if expr == "" {
		e.unsupported("with an empty pattern")
	}
	return e.compile(choose(ignoreCase, "(?i)", "") + e.translate(e.decodePattern(expr), e.Has("r", "E")))
}

// editInPlace replaces the file by renaming, so it needs a writable directory, as the real sed does.
func (e *streamEditor) editInPlace(name string) {
	info, err := e.stat(name)
	if !e.ok(err, bareName, name) {
		return
	}
	result := &kernel.Buffer{Process: e.Process}
	status := e.status
	e.out = result
	e.lineNumber = 0
	e.unended = false
	e.status = 0
	e.edit([]string{literalPath(name)})
	if e.status != 0 {
		return
	}
	e.status = status
	temp := name + e.randomSuffix()
	defer func() { _ = e.FS().Remove(e.Path(temp)) }() // it only remains after an error
	e.must(e.FS().WriteFile(e.Path(temp), result.Data, info.Mode().Perm()), "can't create temp file '%s'", temp)
	_ = e.FS().Chown(e.Path(temp), info.UID, info.GID) // only root can keep another user's ownership
	if suffix := e.String("i", ""); suffix != "" {
		e.must(e.FS().Rename(e.Path(name), e.Path(name+suffix)), "can't move '%s' to '%s'", name, name+suffix)
	}
	e.must(e.FS().Rename(e.Path(temp), e.Path(name)), "can't move '%s' to '%s'", temp, name)
	e.Alloc(-len(result.Data))
}

func (e *streamEditor) edit(names []string) {
	held := ""
	for _, name := range names {
		e.withInput(name, bareName, func(_ string, r io.Reader) {
			for line := range e.lines(r) {
				if e.lookAhead {
					line, held = held, line
				}
				e.editLine(line, false)
				if e.quit {
					return
				}
			}
		})
	}
	e.editLine(held, true)
}

func (e *streamEditor) emit(text string, newline bool) {
	e.print(choose(e.unended, "\n", "") + text + choose(newline, "\n", ""))
	e.unended = !newline
}

func (e *streamEditor) editLine(line string, last bool) {
	if line == "" || e.quit {
		return
	}
	e.lineNumber++
	e.Work(4 * len(e.commands))
	line, newline := strings.CutSuffix(line, "\n")
	var appended []string
	deleted := false
	resume := 0
	for i, cmd := range e.commands {
		if i < resume || deleted || e.quit || e.selects(cmd, line, last) == cmd.negated {
			resume = max(resume, cmd.blockEnd)
			continue
		}
		switch cmd.verb {
		case 'p':
			e.emit(line, true)
		case '=':
			e.emit(strconv.Itoa(e.lineNumber), true)
		case 'a':
			appended = append(appended, cmd.text)
		case 'i', 'c':
			if cmd.verb == 'i' || !cmd.inRange {
				e.emit(cmd.text, true)
			}
		case 's':
			var replaced bool
			if line, replaced = e.substitute(cmd, line); replaced && cmd.print {
				e.emit(line, newline)
			}
		}
		deleted = cmd.verb == 'd' || cmd.verb == 'c'
		e.quit = cmd.verb == 'q'
	}
	if !deleted && !e.Has("n") {
		e.emit(line, newline)
	}
	for _, text := range appended {
		e.emit(text, true)
	}
}

func (e *streamEditor) selects(cmd *sedCommand, line string, last bool) bool {
	at := func(a *sedAddress) bool {
		if a == nil {
			return true
		}
		atPosition := a.line == e.lineNumber || a.last && last
		return atPosition || a.pattern != nil && a.pattern.matches(line)
	}
	if cmd.to == nil {
		return at(cmd.from)
	}
	if !cmd.inRange && !at(cmd.from) {
		return false
	}
	if cmd.to.relative {
		if !cmd.inRange {
			cmd.endLine = e.lineNumber + cmd.to.line
		}
		cmd.inRange = e.lineNumber < cmd.endLine
		return e.lineNumber <= cmd.endLine
	}
	reachedEndLine := cmd.to.line > 0 && e.lineNumber >= cmd.to.line
	ends := reachedEndLine || cmd.inRange && at(cmd.to)
	cmd.inRange = !ends
	return true
}

func (e *streamEditor) substitute(cmd *sedCommand, line string) (result string, replaced bool) {
	var out strings.Builder
	add := func(text string) {
		e.Alloc(len(text))
		e.Work(len(text) + 1)
		out.WriteString(text)
	}
	end := 0
	for i, match := range cmd.pattern.findAll(line) {
		if i+1 < cmd.occurrence || i+1 > cmd.occurrence && !cmd.global {
			continue
		}
		add(line[end:match[0]])
		expandReplacement(cmd.text, line, match, add)
		end = match[1]
		replaced = true
	}
	add(line[end:])
	e.Alloc(-out.Len())
	return out.String(), replaced
}

func expandReplacement(text, line string, match []int, add func(string)) {
	for i := 0; i < len(text); i++ {
		group := choose(text[i] == '&', 0, -1)
		if text[i] == '\\' && i+1 < len(text) {
			if i++; isDigit(text[i]) {
				group = int(text[i] - '0')
			}
		}
		switch {
		case group < 0:
			add(text[i : i+1])
		case 2*group < len(match) && match[2*group] >= 0:
			add(line[match[2*group]:match[2*group+1]])
		}
	}
}
