package script

import (
	"slices"
	"strings"

	"mvdan.cc/sh/v3/syntax"
)

// The builtins that affect their shell. Few of them can be undone by listing and restoring its state.
var (
	restorable = strings.Fields(`. source eval cd pushd popd set shopt unset alias unalias umask read getopts mapfile
		readarray command builtin`)
	final = strings.Fields("exit exec return trap ulimit shift")
)

// MayChangeShell reports whether a command can affect later ones through their shell. It errs toward true.
func MayChangeShell(command string) bool {
	changes := HasFinalEffect(command) || LeavesJob(command)
	inShell(command, func(node syntax.Node) {
		switch n := node.(type) {
		case *syntax.DeclClause, *syntax.ForClause, *syntax.LetClause, *syntax.ArithmCmd, *syntax.ArithmExp:
			changes = true
		case *syntax.CallExpr:
			printsToVariable := calls(n, "printf") && len(n.Args) > 1 && n.Args[1].Lit() == "-v"
			changes = changes || len(n.Args) == 0 || calls(n, restorable...) || printsToVariable
		case *syntax.ParamExp:
			effects := []syntax.ParExpOperator{
				syntax.AssignUnset, syntax.AssignUnsetOrNull, syntax.ErrorUnset, syntax.ErrorUnsetOrNull,
			}
			changes = changes || n.Exp != nil && slices.Contains(effects, n.Exp.Op)
		}
	})
	return changes
}

// HasFinalEffect reports whether a command ends its shell, or changes more than its variables, options and directory.
func HasFinalEffect(command string) (found bool) {
	inShell(command, func(node syntax.Node) {
		_, defines := node.(*syntax.FuncDecl)
		found = found || defines || calls(node, final...)
	})
	return found
}

// ChangesDirectory reports whether a command has a call that would change the directory of its own shell.
func ChangesDirectory(command string) (found bool) {
	inShell(command, func(node syntax.Node) { found = found || calls(node, "cd", "pushd", "popd") })
	return found
}

// EndsInChange reports whether the last thing that a command does is only of use to later commands, as a cd is.
func EndsInChange(command string) (ends bool) {
	inShell(command, func(node syntax.Node) {
		switch n := node.(type) {
		case *syntax.Subshell, *syntax.BinaryCmd:
			ends = false
		case *syntax.DeclClause, *syntax.FuncDecl:
			ends = true
		case *syntax.CallExpr:
			if calls(n, "exit", "true", ":") { // as in "cd a || exit"
				return
			}
			ends = len(n.Args) == 0 || calls(n, "cd", "pushd", "source", ".", "unset", "alias", "set", "umask")
		}
	})
	return ends
}

// End returns the offset at which a valid command of one line ends, and a comment may follow.
func End(line string) int {
	statements := parse(line).Stmts
	if len(statements) == 0 {
		return 0
	}
	return int(statements[len(statements)-1].End().Offset())
}

// ReplaceExit replaces each exit that would end a command's own shell. with gets the text of its arguments.
func ReplaceExit(command string, with func(arguments string) string) string {
	var replaced strings.Builder
	done := uint(0)
	inShell(command, func(node syntax.Node) {
		if !calls(node, "exit") {
			return
		}
		arguments := command[node.(*syntax.CallExpr).Args[0].End().Offset():node.End().Offset()]
		replaced.WriteString(command[done:node.Pos().Offset()] + with(arguments))
		done = node.End().Offset()
	})
	return replaced.String() + command[done:]
}
