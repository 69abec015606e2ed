package wire

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"mvdan.cc/sh/v3/syntax"

	"kuberow/golden/internal/recording"
)

// These checks run before any command. They refuse lines that would not do what they do in a terminal, unless the lines
// are recorded already: such a file keeps its verdict, and gets a warning.

const shellRemedy = `Put the change on one line with the commands that need it, or let the lines share a shell by ` +
	`making "` + formatHeader + `6" the first line.`

// newFormat returns the format that a new file gets.
func (d *document) newFormat() int {
	if _, found := d.firstChange(); found {
		return recording.SharedShellFormat
	}
	return recording.TerminalFormat
}

func (d *document) firstChange() (scriptLine, bool) {
	lines := d.lines()
	if i := slices.IndexFunc(lines, func(l scriptLine) bool { return lostChange(l.command) != "" }); i >= 0 {
		return lines[i], true
	}
	return scriptLine{}, false
}

// checkShellChanges takes whether the file is about to be updated to format 4 or later.
func (d *document) checkShellChanges(out io.Writer, updates bool) error {
	line, found := d.firstChange()
	shared := d.file.format == recording.SharedShellFormat
	switch {
	case !found:
		if updates && d.isNew() {
			d.noteSeparateShells(out)
		}
		return nil
	case updates && d.isNew() && d.hasOutput(): // it may be a draft, or a recording of format 1
		return fmt.Errorf("%s:%d: %q changes the shell, and the file has output but no header, so no command was run.\n"+
			"Make %q the first line if the lines share a shell, or use format %d if each has its own",
			d.path, line.number, lostChange(line.command), formatHeader+"6", recording.TerminalFormat)
	case updates && d.isNew():
		shared = true
	}
	for _, line := range d.lines() {
		change := lostChange(line.command)
		reason := "each line has a shell of its own"
		if shared {
			change = unsharedChange(line.command)
			reason = "functions, traps and limits last only for their own line"
		}
		if change == "" {
			continue
		}
		problem := fmt.Sprintf("%s:%d: %q has no effect on later lines, because %s", d.path, line.number, change, reason)
		if !shared && (d.isUnrecorded() || updates && d.gainsUselessLine(line)) {
			return fmt.Errorf("%s, so no command was run.\n%s", problem, shellRemedy)
		}
		_, _ = fmt.Fprintf(out, "Warning: %s.\n", problem) // the verdict does not depend on it
	}
	return nil
}

// gainsUselessLine reports whether a line of format 5 has no effect at all, and a command that may rely on it is new.
func (d *document) gainsUselessLine(line scriptLine) bool {
	isNewCommand := func(other scriptLine) bool {
		_, inBackground := backgroundCommand(other.command) // which has no output, and often no request
		return !other.setup && !other.recorded && !inBackground && !onlyChangesShell(other.command)
	}
	return d.file.format == recording.TerminalFormat && onlyChangesShell(line.command) &&
		slices.ContainsFunc(d.lines(), isNewCommand)
}

// noteSeparateShells is for a new file of format 5, whose author may expect the cd in "cd app && make" to last.
func (d *document) noteSeparateShells(out io.Writer) {
	lines := d.lines()
	for _, line := range lines[:len(lines)-1] {
		if change := firstChangeIn(line.command); change != "" {
			_, _ = fmt.Fprintf(out, "Note: %s:%d: %q lasts only for its line, because this file gets format %d.\n"+
				"If later lines need it, change the header to %q, and update the file again.\n",
				d.path, line.number, change, recording.TerminalFormat, formatHeader+"6")
			return
		}
	}
}

// isUnfinished reports whether a shell would take the next line for a part of a command.
func isUnfinished(command string) bool {
	file, err := syntax.NewParser().Parse(strings.NewReader(command+"\nnext"), "")
	if err != nil {
		return syntax.IsIncomplete(err)
	}
	return len(file.Stmts) > 0 && file.Stmts[len(file.Stmts)-1].Pos().Line() == 1
}

func isContinued(command string) bool {
	return strings.HasSuffix(command, `\`) && isUnfinished(command)
}

const oneLineRemedy = "a command must fit on one line; join its lines, or put it in a script"

func errContinued(line int) error {
	return fmt.Errorf("line %d ends in a backslash, but %s", line, oneLineRemedy)
}

// findContinued returns the error for the first command of several lines in a text that does not parse, or nil.
func findContinued(text string) error {
	for i, line := range strings.Split(text, "\n") {
		mark, command, _ := strings.Cut(line, " ")
		if mark != "$" && mark != "!" {
			continue
		}
		if isContinued(command) {
			return errContinued(i + 1)
		}
		if isUnfinished(command) {
			return fmt.Errorf("line %d leaves a here-document, quote or other construct open, but %s", i+1, oneLineRemedy)
		}
	}
	return nil
}

// checkContinued is for a file that parses, because the rest of the command looks like another line, as "| grep" does.
func (d *document) checkContinued(out io.Writer, update bool) error {
	for _, line := range d.lines() {
		if !isContinued(line.command) {
			continue
		}
		if update || d.isUnrecorded() {
			return fmt.Errorf("%s: %w", d.path, errContinued(line.number))
		}
		_, _ = fmt.Fprintf(out, "Warning: %s: %v.\n", d.path, errContinued(line.number))
	}
	return nil
}
