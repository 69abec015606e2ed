package wire

import (
	"cmp"
	"slices"
	"strings"

	"mvdan.cc/sh/v3/syntax"
)

// This file reads a line to learn whether it changes its shell. That decides a new file's format, and which warnings a
// file gets (draft.go). What the lines of format 6 share comes from the shell itself (sharedshell.go).

func parseLine(line string) []*syntax.Stmt {
	file, err := syntax.NewParser().Parse(strings.NewReader(line), "")
	if err != nil { // which sh reports
		return nil
	}
	return file.Stmts
}

// lostChange returns the text of the last command on a line if it only changes the shell, and otherwise "".
func lostChange(line string) string { return textOf(finalChange(parseLine(line)...), line) }

// firstChangeIn is like lostChange, for a change anywhere on a line.
func firstChangeIn(line string) (change string) {
	for _, statement := range parseLine(line) {
		syntax.Walk(statement, func(node syntax.Node) bool {
			switch n := node.(type) {
			case *syntax.Subshell, *syntax.Word:
				return false
			case *syntax.BinaryCmd:
				return n.Op == syntax.AndStmt || n.Op == syntax.OrStmt
			case *syntax.Stmt:
				if last := finalChange(n); last != nil && last == n.Cmd {
					change = cmp.Or(change, textOf(last, line))
				}
				return !n.Background
			}
			return true
		})
	}
	return change
}

// unsharedChange is like lostChange, for the changes that do not last in format 6 either.
func unsharedChange(line string) string {
	switch c := finalChange(parseLine(line)...).(type) {
	case *syntax.FuncDecl:
		return textOf(c, line)
	case *syntax.CallExpr:
		if calls(c, "trap", "ulimit") {
			return textOf(c, line)
		}
	}
	return ""
}

// mayDefineFunction reports whether a line defines a function, or runs code in its own shell that could.
func mayDefineFunction(line string) (found bool) {
	for _, statement := range parseLine(line) {
		syntax.Walk(statement, func(node syntax.Node) bool {
			_, defines := node.(*syntax.FuncDecl)
			call, isCall := node.(*syntax.CallExpr)
			found = found || defines || isCall && calls(call, ".", "source", "eval")
			return true
		})
	}
	return found
}

func calls(call *syntax.CallExpr, names ...string) bool {
	return len(call.Args) > 0 && slices.Contains(names, call.Args[0].Lit())
}

func textOf(node syntax.Node, line string) string {
	if node == nil {
		return ""
	}
	return line[node.Pos().Offset():node.End().Offset()]
}

// onlyChangesShell reports whether a line changes its shell, and certainly does nothing else.
func onlyChangesShell(line string) bool {
	hasEffect := false
	for _, statement := range parseLine(line) {
		syntax.Walk(statement, func(node syntax.Node) bool {
			switch n := node.(type) {
			case *syntax.FuncDecl:
				return false
			case *syntax.Stmt:
				hasEffect = hasEffect || len(n.Redirs) > 0
				return !onlyEnds(n)
			case *syntax.CallExpr:
				hasEffect = hasEffect || calls(n, ".", "source", "eval", "trap") || !changesShell(n)
			}
			return true
		})
	}
	return !hasEffect && lostChange(line) != ""
}

// finalChange returns a command that can be the last of some statements to run, and that only changes their shell.
func finalChange(statements ...*syntax.Stmt) syntax.Node {
	statements = slices.DeleteFunc(slices.Clone(statements), onlyEnds)
	if len(statements) == 0 || statements[len(statements)-1].Background {
		return nil
	}
	last := statements[len(statements)-1]
	switch c := last.Cmd.(type) {
	case *syntax.BinaryCmd:
		if c.Op == syntax.AndStmt {
			return finalChange(c.X, c.Y)
		}
		if c.Op == syntax.OrStmt {
			return cmp.Or(finalChange(c.X), finalChange(c.Y))
		}
	case *syntax.Block:
		return finalChange(c.Stmts...)
	case *syntax.IfClause:
		for branch := c; branch != nil; branch = branch.Else {
			if change := finalChange(branch.Then...); change != nil {
				return change
			}
		}
	case *syntax.FuncDecl:
		return c
	case *syntax.DeclClause:
		if slices.ContainsFunc(c.Args, func(arg *syntax.Assign) bool { return arg.Name != nil }) {
			return c
		}
	case *syntax.CallExpr:
		if changesShell(c) {
			return c
		}
	}
	return nil
}

// onlyEnds reports whether a statement does nothing but choose the exit status.
func onlyEnds(statement *syntax.Stmt) bool {
	call, isCall := statement.Cmd.(*syntax.CallExpr)
	return isCall && len(statement.Redirs) == 0 && calls(call, "true", ":", "exit")
}

func changesShell(call *syntax.CallExpr) bool {
	if len(call.Args) == 0 { // only assignments
		return true
	}
	args := call.Args[1:]
	hasOperand := slices.ContainsFunc(args, func(arg *syntax.Word) bool { return !strings.HasPrefix(arg.Lit(), "-") })
	switch call.Args[0].Lit() {
	case "cd", "pushd", "popd", "source", ".", "unset", "unalias":
		return true
	case "alias", "umask", "ulimit", "shopt", "trap": // without an operand, these print
		return hasOperand
	case "set":
		return len(args) > 1 || len(args) == 1 && args[0].Lit() != "-o" && args[0].Lit() != "+o"
	case "eval": // of a program's output, as in eval "$(ssh-agent)"
		return len(args) == 1 && isSubstitution(args[0].Parts)
	}
	return false
}

func isSubstitution(parts []syntax.WordPart) bool {
	if len(parts) != 1 {
		return false
	}
	if quoted, isQuoted := parts[0].(*syntax.DblQuoted); isQuoted {
		return isSubstitution(quoted.Parts)
	}
	_, is := parts[0].(*syntax.CmdSubst)
	return is
}
