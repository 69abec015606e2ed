// Package script reads the shell commands of a recording with a parser. It runs nothing.
package script

import (
	"errors"
	"io"
	"slices"
	"strings"

	"mvdan.cc/sh/v3/syntax"
)

// Extent returns the number of lines that a shell reads before it runs a command. next returns one line at a time.
func Extent(next func() (line string, ok bool)) (int, error) {
	input := &lineReader{next: next}
	parser := syntax.NewParser()
	for _, err := range parser.InteractiveSeq(input) {
		if syntaxErr := new(syntax.ParseError); errors.As(err, syntaxErr) {
			err = errors.New(syntaxErr.Text) // its position does not count from the start of the file
		}
		if err != nil {
			return input.count, err
		}
		if !parser.Incomplete() {
			break
		}
	}
	if input.ended {
		return input.count, errors.New("the last line ends in a backslash")
	}
	return input.count, nil
}

// A lineReader never reads ahead, so that count is what the parser needed.
type lineReader struct {
	next  func() (string, bool)
	rest  string
	count int
	ended bool
}

// Read implements io.Reader.
func (r *lineReader) Read(p []byte) (int, error) {
	if r.rest == "" {
		line, ok := r.next()
		if !ok {
			r.ended = true
			return 0, io.EOF
		}
		r.count++
		r.rest = line + "\n"
	}
	n := copy(p, r.rest)
	r.rest = r.rest[n:]
	return n, nil
}

// IsComplete reports whether a line is a valid command that no shell would continue on the next line.
func IsComplete(line string) bool {
	unread := true
	_, err := Extent(func() (string, bool) {
		ok := unread
		unread = false
		return line, ok
	})
	return err == nil
}

// parse returns no statements for an invalid command, which its shell reports.
func parse(command string) *syntax.File {
	file, err := syntax.NewParser().Parse(strings.NewReader(command), "")
	if err != nil {
		return &syntax.File{}
	}
	return file
}

// find reports whether any part of a command passes a test.
func find(command string, test func(syntax.Node) bool) (found bool) {
	syntax.Walk(parse(command), func(node syntax.Node) bool {
		found = found || node != nil && test(node)
		return !found
	})
	return found
}

// inShell visits the parts of a command that its shell runs itself, and at once.
func inShell(command string, visit func(syntax.Node)) {
	syntax.Walk(parse(command), func(node syntax.Node) bool {
		visit(node)
		switch n := node.(type) {
		case *syntax.Subshell, *syntax.CmdSubst, *syntax.ProcSubst, *syntax.FuncDecl:
			return false
		case *syntax.BinaryCmd:
			return n.Op == syntax.AndStmt || n.Op == syntax.OrStmt
		case *syntax.Stmt:
			return !n.Background
		}
		return true
	})
}

func calls(node syntax.Node, names ...string) bool {
	call, isCall := node.(*syntax.CallExpr)
	return isCall && len(call.Args) > 0 && slices.Contains(names, call.Args[0].Lit())
}

// Calls reports whether a command, or a function that it defines, calls one of the named commands.
func Calls(command string, names ...string) bool {
	return find(command, func(node syntax.Node) bool { return calls(node, names...) })
}

// Reads reports whether a command expands a parameter, such as "?".
func Reads(command, name string) bool {
	return find(command, func(node syntax.Node) bool {
		expansion, isExpansion := node.(*syntax.ParamExp)
		return isExpansion && expansion.Param != nil && expansion.Param.Value == name
	})
}

// Words returns the words of a command's calls. One with quotes or expansions is empty.
func Words(command string) (words []string) {
	find(command, func(node syntax.Node) bool {
		if call, isCall := node.(*syntax.CallExpr); isCall {
			for _, word := range call.Args {
				words = append(words, word.Lit())
			}
		}
		return false
	})
	return words
}

// QuotedLine returns the index of a line that starts inside a quoted string, and with one of the prefixes, or 0.
func QuotedLine(command string, prefixes ...string) (index int) {
	search := func(text syntax.Node) {
		for i := int(text.Pos().Offset()); i < int(text.End().Offset()) && index == 0; i++ {
			follows := func(prefix string) bool { return strings.HasPrefix(command[i+1:], prefix) }
			if command[i] == '\n' && slices.ContainsFunc(prefixes, follows) {
				index = strings.Count(command[:i+1], "\n")
			}
		}
	}
	syntax.Walk(parse(command), func(node syntax.Node) bool {
		switch n := node.(type) {
		case *syntax.Redirect:
			return n.Hdoc == nil
		case *syntax.SglQuoted:
			search(n)
		case *syntax.DblQuoted:
			for _, part := range n.Parts {
				if _, isText := part.(*syntax.Lit); isText {
					search(part)
				}
			}
		}
		return true
	})
	return index
}

// IsBackground reports whether all of a command runs in the background.
func IsBackground(command string) bool {
	statements := parse(command).Stmts
	return len(statements) == 1 && statements[0].Background
}

// LeavesJob reports whether only a part of a command runs in the background, and the rest does not wait for it.
func LeavesJob(command string) bool {
	starts := find(command, func(node syntax.Node) bool {
		statement, isStatement := node.(*syntax.Stmt)
		return isStatement && statement.Background
	})
	return starts && !IsBackground(command) && !Calls(command, "wait")
}

// NeedsBash reports whether a command has a keyword or builtin that a POSIX shell may lack.
func NeedsBash(command string) bool {
	return find(command, func(node syntax.Node) bool {
		switch n := node.(type) {
		case *syntax.TestClause, *syntax.LetClause, *syntax.ArithmCmd, *syntax.ArrayExpr, *syntax.ProcSubst:
			return true
		case *syntax.DeclClause:
			return n.Variant.Value == "declare" || n.Variant.Value == "typeset"
		case *syntax.Redirect:
			return n.Op == syntax.WordHdoc
		case *syntax.Lit:
			return n.Value == "pipefail"
		}
		return calls(node, "pushd", "popd", "shopt", "mapfile", "readarray", "disown")
	})
}
