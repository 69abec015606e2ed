package shell

import (
	"strings"

	"mvdan.cc/sh/v3/syntax"

	"kuberow/simulator/internal/kernel"
)

// prepare checks a parsed command before any of it runs, and adapts its words for package expand.
func (s *shell) prepare(file *syntax.File, text string) {
	var open []syntax.Node
	syntax.Walk(file, func(node syntax.Node) bool {
		if node == nil {
			s.adapt(open[len(open)-1])
			open = open[:len(open)-1]
			return true
		}
		if open = append(open, node); len(open) > 2*kernel.MaxDepth { // a level is a statement and its command
			s.tooDeep()
		}
		if !s.bash {
			s.rejectBashSyntax(node)
		}
		if what := unsupported(node); what != "" {
			s.p.NotSimulated("%s", what)
		}
		s.foldSubscript(node, text)
		s.keepSingleQuotes(node)
		return true
	})
}

// rejectBashSyntax fails as ash does.
func (s *shell) rejectBashSyntax(node syntax.Node) {
	switch n := node.(type) {
	case *syntax.CStyleLoop:
		s.fail("syntax error: bad for loop variable")
	case *syntax.ProcSubst:
		s.p.NotSimulated("process substitution")
	case *syntax.ArithmCmd:
		s.p.NotSimulated("(( )) outside bash")
	case *syntax.Assign:
		if n.Array != nil {
			s.fail(`syntax error: unexpected "("`)
		}
		if n.Index != nil {
			s.p.NotSimulated("a shell array outside bash")
		}
		if n.Append {
			s.p.NotSimulated("+= outside bash")
		}
	case *syntax.Redirect:
		if n.Op == syntax.WordHdoc {
			s.fail("syntax error: unexpected redirection")
		}
	case *syntax.ParamExp:
		bashOperator := n.Exp != nil && n.Exp.Op >= syntax.UpperFirst
		if n.Excl || n.Index != nil || bashOperator {
			s.fail("syntax error: bad substitution")
		}
		if s.dash && (n.Slice != nil || n.Repl != nil) { // dash fails only if it reaches the expansion
			s.p.NotSimulated("a substring or replacement in dash")
		}
	}
}

// unsupported names the syntax of a node if the shell does not implement it.
func unsupported(node syntax.Node) string {
	when := func(condition bool, what string) string {
		if condition {
			return what
		}
		return ""
	}
	switch n := node.(type) {
	case *syntax.ProcSubst:
		return when(n.Op != syntax.CmdIn, "process substitution for output")
	case *syntax.ExtGlob:
		return "extended globbing"
	case *syntax.CoprocClause:
		return "coproc"
	case *syntax.TimeClause:
		return "time"
	case *syntax.FuncDecl:
		return when(n.Name == nil || n.Body == nil, "an anonymous or empty function")
	case *syntax.ForClause:
		return when(n.Select, "select")
	case *syntax.CaseItem:
		return when(n.Op != syntax.Break, n.Op.String()+" in case")
	case *syntax.CmdSubst:
		return when(n.TempFile || n.ReplyVar, "${ command; }")
	case *syntax.UnaryArithm:
		assigns := n.Op == syntax.Inc || n.Op == syntax.Dec
		return when(assigns && isElement(n.X), "changing an array in arithmetic")
	case *syntax.BinaryArithm:
		compares := n.Op == syntax.Eql || n.Op == syntax.Neq || n.Op == syntax.Leq || n.Op == syntax.Geq
		assigns := !compares && strings.HasSuffix(n.Op.String(), "=")
		return when(assigns && isElement(n.X), "changing an array in arithmetic")
	case *syntax.ParamExp:
		transforms := n.Exp != nil && n.Exp.Op == syntax.OtherParamOps // such as ${name@Q}
		return when(n.Param == nil || n.Names != 0 || transforms, "this form of ${ }")
	}
	return ""
}

func (s *shell) adapt(node syntax.Node) {
	switch n := node.(type) {
	case *syntax.Word:
		interceptArithmetic(n.Parts)
	case *syntax.SglQuoted:
		if n.Dollar {
			n.Value = s.adaptDollarQuotes(n.Value)
		}
	case *syntax.DblQuoted:
		interceptArithmetic(n.Parts)
		adaptQuotedDefaults(n.Parts)
	case *syntax.ParamExp:
		if n.Param != nil && n.Param.Value == "PWD" {
			s.p.AssumeSetting("PWD")
		}
		markConditionalWord(n)
		interceptPattern(n)
		if n.Slice != nil {
			n.Slice.Offset = interceptedWord(n.Slice.Offset)
			n.Slice.Length = interceptedWord(n.Slice.Length)
		}
	case *syntax.CallExpr:
		s.quoteBraces(n.Args)
	case *syntax.WordIter:
		s.quoteBraces(n.Items)
	case *syntax.Redirect:
		if n.Op == syntax.DashHdoc && n.Hdoc != nil {
			stripTabs(n.Hdoc)
		}
	}
}

var braceQuoter = strings.NewReplacer(`\\`, `\\`, `\{`, `\{`, `{`, `\{`)

// quoteBraces prevents brace expansion, which only bash has.
func (s *shell) quoteBraces(words []*syntax.Word) {
	for _, word := range words {
		for _, part := range word.Parts {
			if lit, ok := part.(*syntax.Lit); ok && !s.bash && strings.Contains(lit.Value, "{") {
				lit.Value = braceQuoter.Replace(lit.Value)
			}
		}
	}
}

func stripTabs(document *syntax.Word) {
	for i, part := range document.Parts {
		lit, ok := part.(*syntax.Lit)
		if !ok {
			continue
		}
		lines := strings.Split(lit.Value, "\n")
		for j, line := range lines {
			if i == 0 || j > 0 {
				lines[j] = strings.TrimLeft(line, "\t")
			}
		}
		lit.Value = strings.Join(lines, "\n")
	}
}
