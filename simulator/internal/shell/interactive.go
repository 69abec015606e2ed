package shell

import (
	"errors"
	"fmt"
	"path"
	"slices"
	"strings"

	"mvdan.cc/sh/v3/syntax"

	"kuberow/simulator/internal/coreutils"
	"kuberow/simulator/internal/kernel"
	"kuberow/simulator/internal/vfs"
)

// interact reads commands at a prompt. An error, Ctrl-C or something that is not simulated ends only the command line.
func (s *shell) interact() {
	s.interactive = true
	s.p.Handle(kernel.SIGINT, s.defaultHandler(kernel.SIGINT))
	s.p.Rescue(func() { s.abandonLine(kernel.StatusNotSimulated) })
	if s.bash && s.runLine(s.readStartupFile) {
		return
	}
	s.loadHistory()
	for input := (&source{readLine: s.readPromptedLine}); !input.ended; {
		if s.bash && s.runLine(s.runPromptCommand) {
			return
		}
		if s.runLine(func() { s.runNext(input, false) }) {
			return
		}
		s.reportJobs((*job).done)
	}
}

// runLine runs one command line, and reports whether the shell should exit.
func (s *shell) runLine(line func()) (exit bool) {
	if s.catch(line) {
		return true
	}
	if s.abandon == kernel.SIGINT.Status() {
		fmt.Fprintln(s.p.Stderr())
	}
	s.abandon = 0
	s.conditions = 0
	s.loops = 0
	s.jump = noJump
	s.inTrap = false
	return false
}

func (s *shell) readStartupFile() {
	if name := s.get("HOME") + "/.bashrc"; s.p.FS().Access(s.p.Path(name), 0) == nil {
		s.dot([]string{".", name})
	}
}

func (s *shell) runPromptCommand() {
	defer s.setLastArg([]string{s.lastArg})
	status := s.status
	s.eval([]string{"eval", s.get("PROMPT_COMMAND")})
	s.status = status
}

func (s *shell) abandonLine(status int) {
	s.abandon = status
	if s.p.Kernel().Current() == s.p {
		s.checkAbandoned()
	}
	s.interrupt()
}

func (s *shell) checkAbandoned() {
	if s.abandon != 0 {
		panic(stop{status: s.abandon})
	}
}

func (s *shell) readPromptedLine(continued bool) (string, bool) {
	text := s.prompt("PS1", `\w \$ `)
	if continued {
		text = s.prompt("PS2", "> ")
	} else if s.bash {
		text = s.prompt("PS1", `\u@\h:\w\$ `)
	}
	terminal := s.p.Terminal(0)
	if terminal == nil {
		fmt.Fprint(s.p.Stderr(), text)
		return s.readStdinLine(continued)
	}
	terminal.SetForeground(s.p)
	for {
		s.checkSignals()
		s.interruptible = true
		line, err := terminal.ReadLine(kernel.Prompt{Text: text, History: s.history, Complete: s.complete})
		s.interruptible = false
		if errors.Is(err, kernel.ErrInterrupted) {
			continue
		}
		if err != nil {
			fmt.Fprintln(terminal)
		}
		if err != nil && continued {
			s.fail("syntax error: unexpected end of file")
		}
		if strings.TrimSpace(line) != "" {
			s.addHistory(line)
			s.saveHistory()
		}
		return line, err != nil
	}
}

func (s *shell) prompt(name, fallback string) string {
	text, set := s.parameter(name)
	if !set {
		text = fallback
	}
	if text = text[:min(len(text), 256)]; !strings.Contains(text, `\`) {
		return text
	}
	dir := s.p.Dir
	sign := "$"
	if home := s.get("HOME"); len(home) > 1 && vfs.Within(dir, home) {
		dir = "~" + dir[len(home):]
	}
	if s.p.FS().User.UID == 0 {
		sign = "#"
	}
	return strings.NewReplacer(`\w`, dir, `\W`, path.Base(dir), `\$`, sign, `\h`, s.p.Container.Hostname,
		`\u`, coreutils.UserName(s.p, s.p.FS().User.UID), `\n`, "\n", `\e`, "\x1b", `\[`, "", `\]`, "").Replace(text)
}

// typedText returns a background command as it was typed, if it is on the last line.
func (s *shell) typedText(stmt *syntax.Stmt) string {
	if len(s.history) == 0 {
		return ""
	}
	line := s.history[len(s.history)-1]
	if from, to := int(stmt.Pos().Offset()), int(stmt.Semicolon.Offset()); from < to && to < len(line) {
		line = line[from:to]
	}
	return strings.TrimSpace(line)
}

// complete extends the first word to a program and other words to a file.
func (s *shell) complete(line string) (insert string, choices []string) {
	start := strings.LastIndexAny(line, " <>|;&=(") + 1
	if strings.TrimSpace(line) == "" {
		return " ", nil // indentation in pasted text
	}
	dir, prefix := path.Split(line[start:])
	dirs := []string{dir + "."}
	if dir == "" && strings.TrimSpace(line[:start]) == "" {
		dirs = strings.Split(s.get("PATH"), ":")
	}
	if choices = s.completions(dirs, prefix); len(choices) == 0 {
		return "", nil
	}
	common := choices[0]
	for !strings.HasPrefix(choices[len(choices)-1], common) {
		common = common[:len(common)-1]
	}
	if len(common) > len(prefix) {
		return strings.ToValidUTF8(common[len(prefix):], ""), nil
	}
	return "", choices
}

func (s *shell) completions(dirs []string, prefix string) (names []string) {
	for _, dir := range dirs {
		entries, _ := s.readDir(dir) // a missing directory offers nothing
		for _, entry := range entries {
			if !strings.HasPrefix(entry.Name(), prefix) {
				continue
			}
			suffix := " "
			if info, err := s.p.FS().Stat(s.p.Path(dir + "/" + entry.Name())); err == nil && info.IsDir() {
				suffix = "/"
			}
			names = append(names, entry.Name()+suffix)
		}
	}
	slices.Sort(names)
	return slices.Compact(names)
}
