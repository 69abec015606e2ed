package scenario

import (
	"errors"
	"io"
	"runtime"
	"slices"
	"strings"

	"mvdan.cc/sh/v3/syntax"
)

// maxParserFrames bounds the parser's recursion, because a stack overflow cannot be recovered from.
const maxParserFrames = 2000

// shallowReader fails if the parser that calls it is nested too deeply.
type shallowReader struct{ io.Reader }

func (r shallowReader) Read(buffer []byte) (int, error) {
	if runtime.Callers(maxParserFrames, make([]uintptr, 1)) > 0 {
		return 0, errors.New("nested too deeply")
	}
	return r.Reader.Read(buffer)
}

func parseBash(source string) (*syntax.File, error) {
	return syntax.NewParser().Parse(shallowReader{strings.NewReader(source + "\n")}, "")
}

// statement is a top-level command of a script.
type statement struct {
	text    string
	command syntax.Command
}

// statements splits a script. One with a syntax error stays in one piece, for the shell to report.
func statements(source string) (all []statement) {
	file, err := parseBash(source)
	if err != nil {
		return []statement{{text: source}}
	}
	for _, s := range file.Stmts {
		var text strings.Builder
		_ = syntax.NewPrinter().Print(&text, s) // writing to a Builder cannot fail
		all = append(all, statement{text.String(), s.Cmd})
	}
	return all
}

// wordsOf returns a command without a prefix such as sudo. Each expansion in it becomes "$".
func wordsOf(call *syntax.CallExpr) (words []string) {
	for _, word := range call.Args {
		text := literalText(word.Parts)
		if len(words) > 0 || !slices.Contains([]string{"sudo", "nohup", "exec"}, text) {
			words = append(words, text)
		}
	}
	return words
}

func literalText(parts []syntax.WordPart) string {
	var text strings.Builder
	for _, part := range parts {
		switch part := part.(type) {
		case *syntax.Lit:
			text.WriteString(part.Value)
		case *syntax.SglQuoted:
			text.WriteString(part.Value)
		case *syntax.DblQuoted:
			text.WriteString(literalText(part.Parts))
		default:
			text.WriteByte('$')
		}
	}
	return text.String()
}
