package shell

import (
	"slices"
	"strings"

	"mvdan.cc/sh/v3/syntax"
)

// notInDash are the builtins of ash that dash lacks.
var notInDash = []string{"help", "history", "let", "source"}

// rewriteForDash returns a text that Bash's grammar reads as dash reads the original.
// Empty quotes make a keyword an ordinary command, and a space splits &> in two.
// The parser's POSIX mode does not fit, because it rejects &> and splits the values in export.
func rewriteForDash(file *syntax.File, text string) string {
	insertions := map[int]string{}
	syntax.Walk(file, func(node syntax.Node) bool {
		switch n := node.(type) {
		case *syntax.TestClause, *syntax.LetClause:
			insertions[int(n.Pos().Offset())] = "''"
		case *syntax.FuncDecl:
			if n.RsrvWord {
				insertions[int(n.Pos().Offset())] = "''"
			}
		case *syntax.Redirect:
			if n.Op == syntax.RdrAll || n.Op == syntax.AppAll {
				insertions[int(n.OpPos.Offset())+len("&")] = " "
			}
		}
		return true
	})
	if len(insertions) == 0 {
		return text
	}
	var rewritten strings.Builder
	for i := range len(text) {
		rewritten.WriteString(insertions[i])
		rewritten.WriteByte(text[i])
	}
	return rewritten.String()
}

func (s *shell) lacksBuiltin(name string) bool { return s.dash && slices.Contains(notInDash, name) }
