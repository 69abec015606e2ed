package shell

import (
	"errors"
	"io"
	"regexp"
	"strings"

	"mvdan.cc/sh/v3/syntax"

	"kuberow/simulator/internal/kernel"
)

// source supplies lines of commands. The shell reads one complete command at a time, so that commands before a syntax
// error run, and a command can read the lines that follow it on standard input.
type source struct {
	readLine func(continued bool) (line string, last bool)
	lines    uint
	ended    bool
}

// runText runs commands. If final is set, the shell has nothing to do afterwards.
func (s *shell) runText(text string, final bool) {
	input := &source{readLine: func(bool) (string, bool) {
		line := text
		if i := strings.IndexByte(text, '\n'); i >= 0 {
			line = text[:i+1]
		}
		text = text[len(line):]
		return line, text == ""
	}}
	defer func(line uint) { s.firstLine = line }(s.firstLine)
	for !input.ended && s.jump == noJump {
		s.runNext(input, final)
	}
}

func (s *shell) runNext(input *source, final bool) {
	defer s.release(s.scratch)
	if s.bash {
		defer s.resumeAfterDiscard(s.conditions, s.loops)
	}
	s.firstLine = input.lines
	stmts := s.parse(input)
	if !s.has(noExec) {
		s.stmts(stmts, final && input.ended)
	}
}

func (s *shell) readStdinLine(bool) (string, bool) {
	var line []byte
	for {
		b, err := s.readByte()
		if errors.Is(err, kernel.ErrInterrupted) {
			s.checkSignals()
			continue
		}
		if err != nil {
			return string(line), true
		}
		line = append(line, b)
		if b == '\n' {
			return string(line), false
		}
	}
}

// readByte reads standard input without a buffer, which would take input away from other commands.
func (s *shell) readByte() (byte, error) {
	var b [1]byte
	s.borrow(expandCost)
	s.interruptible = true
	_, err := io.ReadFull(s.p.Stdin(), b[:])
	s.interruptible = false
	return b[0], err
}

// commandReader feeds lines to a parser until they form a complete command.
type commandReader struct {
	shell         *shell
	input         *source
	parser        *syntax.Parser
	line, unread  string
	text          strings.Builder // all lines
	open, deepest int             // brackets and keywords, as an estimate of the parser's depth
}

func (r *commandReader) Read(b []byte) (int, error) {
	for r.unread == "" {
		continued := r.line != ""
		complete := continued && !r.parser.Incomplete() && !endsInEscape(r.line)
		if r.input.ended || complete {
			return 0, io.EOF
		}
		r.line, r.input.ended = r.input.readLine(continued)
		if strings.HasSuffix(r.line, "\r\n") { // the parser would drop the carriage return, which a real shell keeps
			r.shell.p.NotSimulated("a script with Windows (CRLF) line endings")
		}
		r.unread = r.line
		r.text.WriteString(r.line)
		r.input.lines++
		r.shell.borrow(len(r.line) * syntaxCost)
		r.chargeDepth()
		r.shell.p.Work(8*len(r.line) + 128)
	}
	n := copy(b, r.unread)
	r.unread = r.unread[n:]
	return n, nil
}

// parserDepth is the nesting at which the parser gives up. prepare applies the shell's own limit only afterwards.
const parserDepth = 10_000

// chargeDepth charges for the stack that the parser holds while it waits for the next line.
func (r *commandReader) chargeDepth() {
	for word := range strings.FieldsSeq(r.line) {
		brackets := strings.Count(word, "(") + strings.Count(word, "{") - strings.Count(word, ")") -
			strings.Count(word, "}")
		r.open = max(0, r.open+brackets+nestingKeywords[strings.TrimRight(word, ";")])
		if depth := min(r.open, parserDepth); depth > r.deepest {
			r.shell.borrow(frameCost * (depth - r.deepest))
			r.deepest = depth
		}
	}
}

var nestingKeywords = map[string]int{
	"if": 1, "while": 1, "until": 1, "for": 1, "case": 1, "fi": -1, "done": -1, "esac": -1,
}

func endsInEscape(line string) bool {
	line = strings.TrimSuffix(line, "\n")
	return (len(line)-len(strings.TrimRight(line, `\`)))%2 == 1
}

func (s *shell) parse(input *source) []*syntax.Stmt {
	parser := syntax.NewParser() // Bash's grammar, since ash has several of its extensions
	reader := &commandReader{shell: s, input: input, parser: parser}
	file, err := parser.Parse(reader, "")
	if s.line > 0 {
		s.line = input.lines
	}
	text := reader.text.String()
	if err == nil && s.dash {
		if rewritten := rewriteForDash(file, text); rewritten != text {
			text = rewritten
			file, err = parser.Parse(strings.NewReader(text), "")
		}
	}
	if err != nil {
		s.syntaxError(err)
	}
	s.prepare(file, text)
	return s.share(text, file.Stmts)
}

var malformedExpression = regexp.MustCompile(`an expression|must follow a name|ternary`)

func (s *shell) syntaxError(err error) {
	message := err.Error()
	if parseErr, ok := errors.AsType[syntax.ParseError](err); ok {
		message = parseErr.Text
	}
	switch {
	case strings.HasPrefix(message, "nesting is deeper"):
		s.tooDeep()
	case strings.Contains(message, "floating point arithmetic"):
		if s.bash { // the parser also takes the key in map[a.b] for a number
			s.p.NotSimulated("an unquoted dot in arithmetic or a subscript")
		}
		s.fail("arithmetic syntax error")
	case strings.Contains(message, "arithmetic operator"), strings.Contains(message, "UTF-8"):
		// A real shell may accept these, as in $((1 $op 2)).
		s.p.NotSimulated("this shell syntax (%s)", message)
	case s.bash && malformedExpression.MatchString(message): // Bash notices only when it evaluates, and continues
		s.p.NotSimulated("a malformed expression (%s)", message)
	}
	s.fail("syntax error: %s", message)
}
