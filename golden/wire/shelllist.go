package wire

import (
	"bytes"
	"errors"
	"maps"
	"os"
	"slices"
	"strings"

	"mvdan.cc/sh/v3/syntax"

	"kuberow/internal/base/lazyregexp"
)

// listState prints the fields of a shellState, each followed by a NUL, which no value can contain.
const listState = `pwd; printf '\0'; set; printf '\0'; export -p; printf '\0'; readonly -p; ` +
	`printf '\0'; alias; printf '\0'; set +o; printf '\0'; umask; printf '\0'`

// A shellState has what a shell listed, in its own quoting. The maps hold one entry of a list for each name.
type shellState struct {
	dir, umask string

	variables, exported, readonly, aliases, options map[string]string
}

var errNoState = errors.New("the shell did not list it")

func readShellState(path string) (*shellState, error) {
	text, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}
	const fieldCount = 7
	fields := strings.Split(string(text), "\x00")
	if len(fields) <= fieldCount {
		return nil, errNoState
	}
	s := &shellState{dir: strings.TrimSuffix(fields[0], "\n"), umask: strings.TrimSpace(fields[6])}
	for i, list := range []*map[string]string{&s.variables, &s.exported, &s.readonly, &s.aliases, &s.options} {
		if *list, err = splitList(fields[1+i]); err != nil {
			return nil, err
		}
	}
	return s, nil
}

var (
	entryName = lazyregexp.New(`^(?:(?:export|readonly|alias|set)(?: [-+]\w+)* )?'?([^=\s]+)`)
	// ownVariable matches what a shell sets for itself, and what differs from one process to the next.
	ownVariable = lazyregexp.New(`^(_|PPID|LINENO|S?RANDOM|SECONDS|EPOCH(SECONDS|REALTIME)|HISTCMD|FUNCNAME|PIPESTATUS|` +
		`DIRSTACK|GROUPS|SHELLOPTS|BASH(PID|OPTS|_(ARG[CV]0?|ALIASES|CMDS|COMMAND|LINENO|REMATCH|SOURCE|SUBSHELL))|` +
		`BASH_EXECUTION_STRING|kuberow_file)$`)
)

// splitList returns the entries of a list by name. An entry is shell syntax, and its value may have several lines.
func splitList(list string) (map[string]string, error) {
	// The parser rejects bytes that are not UTF-8. It only has to find where each entry ends.
	ascii := []byte(list)
	for i, b := range ascii {
		if b > '~' || b == '\r' {
			ascii[i] = '_'
		}
	}
	file, err := syntax.NewParser().Parse(bytes.NewReader(ascii), "")
	if err != nil {
		return nil, errors.New("sh listed it in an unknown syntax") // the parser's message could quote a value
	}
	entries := map[string]string{}
	for _, statement := range file.Stmts {
		entry := list[statement.Pos().Offset():statement.End().Offset()]
		if m := entryName().FindStringSubmatch(entry); m != nil && !ownVariable().MatchString(m[1]) {
			entries[m[1]] = entry
		}
	}
	return entries, nil
}

// changedKeys returns the sorted names of the entries that were added, changed or removed.
func changedKeys(before, after map[string]string) []string {
	names := slices.Concat(slices.Collect(maps.Keys(before)), slices.Collect(maps.Keys(after)))
	slices.Sort(names)
	return slices.DeleteFunc(slices.Compact(names), func(name string) bool { return before[name] == after[name] })
}

// changesSince returns the commands that lead from an earlier state to s, apart from the directory and the options.
func (s *shellState) changesSince(before *shellState) []string {
	commands := []string{"umask " + s.umask}
	names := slices.Concat(changedKeys(before.variables, s.variables), changedKeys(before.exported, s.exported))
	slices.Sort(names)
	for _, name := range slices.Compact(names) {
		if s.variables[name] == "" || s.exported[name] == "" && before.exported[name] != "" {
			commands = append(commands, "unset "+name)
		}
		commands = append(commands, s.variables[name])
		if s.exported[name] != "" {
			commands = append(commands, "export "+name)
		}
	}
	for _, name := range changedKeys(before.readonly, s.readonly) {
		commands = append(commands, "readonly "+name)
	}
	var aliases []string // defined on one line, so that none applies to the definition of the next
	for _, name := range changedKeys(before.aliases, s.aliases) {
		if entry := s.aliases[name]; entry != "" {
			aliases = append(aliases, "alias "+strings.TrimPrefix(entry, "alias "))
		}
	}
	return append(commands, strings.Join(aliases, "; "))
}
