package shell

import "strings"

// An interactive shell keeps its history in $HISTFILE, if that is set. As in Bash, a file that cannot be read or
// written is not an error.

const (
	maxHistory          = 100 // lines
	maxHistoryFileBytes = 64 << 10
)

func (s *shell) addHistory(line string) {
	s.history = append(s.history[max(0, len(s.history)+1-maxHistory):], strings.TrimSuffix(line, "\n"))
}

func (s *shell) loadHistory() {
	if name := s.get("HISTFILE"); name != "" {
		text, _ := s.p.FS().Peek(s.p.Path(name), maxHistoryFileBytes)
		for line := range strings.Lines(string(text)) {
			s.addHistory(line)
		}
	}
}

// saveHistory runs after each line, because the server may stop before the shell exits.
func (s *shell) saveHistory() {
	name := s.get("HISTFILE")
	if name == "" {
		return
	}
	text := strings.Join(s.history, "\n") + "\n"
	for len(text) > maxHistoryFileBytes {
		_, text, _ = strings.Cut(text, "\n")
	}
	_ = s.p.FS().WriteFile(s.p.Path(name), []byte(text), 0o600)
}

func (s *shell) listHistory([]string) int {
	for i, line := range s.history {
		s.p.Printf("%4d %s\n", i, line)
	}
	return 0
}
