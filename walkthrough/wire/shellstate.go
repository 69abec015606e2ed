package wire

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"

	"mvdan.cc/sh/v3/syntax"

	"kuberow/internal/base/screen"
)

// A recording looks like a terminal, but each line has a shell of its own. After a "cd" at the end of a line, the next
// command would act on other files than its author meant.

// checkShellChanges rejects a file that is not recorded yet, and warns about one that is.
func (d *document) checkShellChanges(out io.Writer) error {
	lines := d.lines()
	for i, line := range lines {
		change := lostChange(line.command)
		if change == "" {
			continue
		}
		problem := fmt.Sprintf("%s:%d: %q has no effect on later lines, because each line has a shell of its own",
			d.path, line.number, change)
		if d.isUnrecorded() {
			return fmt.Errorf("%s, so no command was run.\n%s", problem, howToJoin(lines[i:]))
		}
		_, _ = fmt.Fprintf(out, "Warning: %s.\n", problem) // the verdict does not depend on it
	}
	return nil
}

// howToJoin takes lines of which the first ends with a change.
func howToJoin(lines []scriptLine) string {
	const script = `Put the lines that depend on each other into a script, and record "$ sh script.sh".`
	var parts []string
	for _, line := range lines {
		change := lostChange(line.command)
		if change == "" {
			prefix := "$ "
			if line.setup {
				prefix = "! "
			}
			return script + "\nOr move the change to the start of every line that needs it, in this way:\n  " +
				prefix + screen.Plain(strings.Join(append(parts, line.command), " && "))
		}
		// An alias starts to work on the next line, and a substitution may have another result each time.
		if strings.HasPrefix(change, "alias ") || strings.ContainsAny(change, "(`") {
			return script
		}
		if file, found := strings.CutPrefix(change, "source "); found { // which not every sh has
			change = ". " + explicitPath(file)
		}
		parts = append(parts, change)
	}
	return "No later command needs it, so remove it."
}

// explicitPath keeps sh from searching PATH for a file.
func explicitPath(word string) string {
	if strings.ContainsAny(word, `/$'"`) {
		return word
	}
	return "./" + word
}

// lostChange returns the text of the last command on a line if it only changes the shell, and otherwise "".
func lostChange(line string) string {
	file, err := syntax.NewParser().Parse(strings.NewReader(line), "")
	if err != nil { // which sh reports
		return ""
	}
	change := finalChange(file.Stmts...)
	if change == nil {
		return ""
	}
	return line[change.Pos().Offset():change.End().Offset()]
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
	return isCall && len(call.Args) > 0 && len(statement.Redirs) == 0 &&
		slices.Contains([]string{"true", ":", "exit"}, call.Args[0].Lit())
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
