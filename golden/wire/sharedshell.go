package wire

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"kuberow/internal/base/shellword"
)

// In format 6, the lines of a recording act as if they were typed into one shell. Each still gets a process of its own,
// so that it can exit, time out, be retried or run in the background. That process:
//
//  1. applies the changes of the earlier lines;
//  2. runs the line;
//  3. lists its state, apart from its functions, which a POSIX shell cannot list.
//
// The next line applies the difference between that list and the one of a new shell. A variable that no line has
// changed is therefore not carried, and a background command keeps its own KUBECONFIG.
//
// The state can include credentials. It is never printed, and is on disk only while it passes to or from a shell.

// A sharedShell holds what the lines so far have changed.
type sharedShell struct {
	dir     string      // for its files; only the user can read it
	initial *shellState // of a new shell; nil before the first foreground line
	latest  *shellState // in which the latest foreground line ended; nil if that replaced or killed its shell

	workDir string // in which the next line starts; empty until a line has left the first
	changes string // commands that restore the variables, aliases and umask
	options string // commands that restore the options of set
	status  int    // for $?
}

// defineSource adds a command that people type in a terminal, although dash lacks it.
const defineSource = `kuberow_source() { kuberow_file=$1; shift; ` +
	`case $kuberow_file in */*) . "$kuberow_file";; *) . "./$kuberow_file";; esac; }; alias source=kuberow_source`

func quotePath(dir, name string) string {
	return shellword.Quote(filepath.ToSlash(filepath.Join(dir, name)))
}

// script returns the argument of sh -c that runs a line. The changes pass through a file in dir, because other users
// can see a process's arguments.
func (s *sharedShell) script(dir, line string) (string, error) {
	if err := os.WriteFile(filepath.Join(dir, "changes"), []byte(s.changes), 0o600); err != nil {
		return "", fmt.Errorf("pass on the shell's state: %w", err)
	}
	commands := []string{defineSource}
	if s.workDir != "" {
		enter := "cd " + shellword.Quote(s.workDir)
		commands = append(commands, enter+" || { : >"+quotePath(dir, "lost")+"; exit 1; }")
	}
	start := s.options
	if s.status != 0 {
		start += fmt.Sprintf("{ (exit %d) && :; } 2>/dev/null", s.status) // which sets $?, even under set -e
	}
	changes := quotePath(dir, "changes")
	commands = append(commands, ". "+changes, ": >"+changes, "eval "+shellword.Quote(start+"\n"+line))
	return strings.Join(commands, "; "), nil
}

// run runs a foreground line with sh, which takes a script. Its changes last only if keep is called.
func (s *sharedShell) run(line string, sh func(script string) error) error {
	if s.initial == nil {
		if err := s.runOnce(":", sh); err != nil {
			return err
		}
		s.initial = s.latest
	}
	return s.runOnce(line, sh)
}

func (s *sharedShell) runOnce(line string, sh func(script string) error) error {
	script, err := s.script(s.dir, line)
	if err != nil {
		return err
	}
	list := filepath.Join(s.dir, "list")
	if err := os.WriteFile(list, nil, 0o600); err != nil { // so that the line's umask does not apply
		return fmt.Errorf("save the shell's state: %w", err)
	}
	defer func() { _ = os.Remove(list) }()            // or else it goes with the directory
	const save = `{ kuberow_save "$?"; } 2>/dev/null` // the redirection hides it from set -x
	define := `kuberow_save() { { ` + listState + `; } >|` + quotePath(s.dir, "list") + `; return "$1"; }`
	// The trap is for a line that exits, and the last command for one that sets a trap of its own.
	ran := sh(strings.Join([]string{define, "trap " + shellword.Quote(save) + " EXIT", script, save}, "; "))
	if _, err := os.Stat(filepath.Join(s.dir, "lost")); err == nil {
		return fmt.Errorf("the shell's directory %s no longer exists; leave a directory before you delete it", s.workDir)
	}
	if s.latest, err = readShellState(list); err != nil && !errors.Is(err, errNoState) {
		return fmt.Errorf("read the shell's state: %w", err)
	}
	return ran
}

// keep lets the next line start in the state in which the latest foreground line ended.
func (s *sharedShell) keep(status int) {
	s.status = max(status, 0)
	if s.latest == nil || s.initial == nil {
		return
	}
	if s.latest.dir != "" && (s.latest.dir != s.initial.dir || s.workDir != "") {
		s.workDir = s.latest.dir
	}
	s.options = ""
	for _, option := range changedKeys(s.initial.options, s.latest.options) {
		s.options += s.latest.options[option] + "; "
	}
	s.changes = strings.Join(s.latest.changesSince(s.initial), "\n") + "\n"
}
