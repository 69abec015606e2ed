package lesson

import (
	"io/fs"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"mvdan.cc/sh/v3/syntax"
	"sigs.k8s.io/yaml"

	"kuberow/walkthrough/classroom/play"
	"kuberow/walkthrough/labs"
)

// powerShellTraps match the source of a word that Windows PowerShell 5.1 passes to a program differently than sh does.
var powerShellTraps = map[string]*regexp.Regexp{
	"it drops an empty argument":                regexp.MustCompile(`^(''|"")$`),
	"it expands $ and ` in double quotes":       regexp.MustCompile("^[^']*\".*(`|\\$[\\w{(?^$])"),
	"a backslash is not an escape":              regexp.MustCompile(`^[^'"]*\\|^[^']*"[^"]*\\["\\$\n]|\\['"]$`),
	"it ends an argument at the closing quote":  regexp.MustCompile(`^('[^']*'|"[^"]*").`),
	"braces and a leading @ need quotes":        regexp.MustCompile(`^@|^[^'"]*[{}]`),
	"it splits a short flag at a dot or colon":  regexp.MustCompile(`^-[A-Za-z][^'"]*[.:]`),
	"it reads typographic quotes as plain ones": regexp.MustCompile(`[‘’“”]`),
}

// powerShellTrap returns the reason why a command does not work in PowerShell 5.1, or "".
func powerShellTrap(line string) string {
	words, err := play.Words(line)
	if err != nil {
		return err.Error()
	}
	if slices.ContainsFunc(words, func(word string) bool { return strings.Contains(word, `"`) }) {
		return "it removes double quotes inside an argument"
	}
	for word, err := range syntax.NewParser().WordsSeq(strings.NewReader(line)) {
		if err != nil {
			return err.Error()
		}
		for reason, trap := range powerShellTraps {
			if trap.MatchString(line[word.Pos().Offset():word.End().Offset()]) {
				return reason
			}
		}
	}
	return ""
}

func TestPowerShellTraps(t *testing.T) {
	for _, args := range []string{
		`-p '{"a":1}'`, `-p "{\"a\":1}"`, `''`, `a\ b`, `'a'b`, `-o jsonpath={.a}`, `-ojsonpath=.a`, `@a`, `"$a"`, `| wc`,
	} {
		if powerShellTrap("kubectl "+args) == "" {
			t.Errorf("%s was accepted", args)
		}
	}
	if reason := powerShellTrap(`kubectl -p "a: {b: '1'}" --for='x={.a}' "SELECT '$.a'" -- sh -c 'echo $A'`); reason != "" {
		t.Errorf("a portable command was rejected: %s", reason)
	}
}

var (
	inlineCommand = regexp.MustCompile("`((?:kubectl|kuberow|sqlite3) [^`]+)`")
	fencedBlock   = regexp.MustCompile("(?ms)^```\\w*\n(.*?)^```")
)

// commandsIn finds the commands in code spans, and those after a prompt in code blocks.
func commandsIn(markdown string) (all []string) {
	for _, block := range fencedBlock.FindAllStringSubmatch(markdown, -1) {
		for _, c := range parseConsole(block[1]) {
			all = append(all, c.line)
		}
	}
	for _, span := range inlineCommand.FindAllStringSubmatch(markdown, -1) {
		all = append(all, span[1])
	}
	return all
}

// shownCommands returns what a student is told to type. Setup and the other sample answers run without a shell.
func (l *Lesson) shownCommands() []string {
	shown := lines(l.Solve[0])
	text := []string{l.opening, l.Solution, l.Debrief, l.Can}
	for _, s := range l.steps {
		text = append(text, s.text)
		for _, c := range s.commands {
			text = append(text, c.text)
			shown = append(shown, c.line)
		}
	}
	for _, c := range l.Checks {
		text = append(text, c.Hints...)
	}
	return append(shown, commandsIn(strings.Join(text, "\n"))...)
}

func TestShownCommandsWorkInPowerShell(t *testing.T) {
	shown := map[string][]string{}
	all, err := All()
	must(t, err)
	template, err := Open("example")
	must(t, err)
	for _, l := range append(all, template) {
		shown[l.Name] = l.shownCommands()
	}
	for _, folder := range []fs.FS{labs.Files, os.DirFS("../lab")} {
		for _, pattern := range []string{"*/*.md", "*/*.sql"} {
			files, err := fs.Glob(folder, pattern)
			must(t, err)
			for _, file := range files {
				text, err := fs.ReadFile(folder, file)
				must(t, err)
				shown[file] = commandsIn(string(text))
			}
		}
	}
	text, err := os.ReadFile("../drill/faults.yaml")
	must(t, err)
	admin, err := os.ReadFile("../drill/admin.yaml")
	must(t, err)
	var faults []struct {
		Name, Cause, Fix string
		Hints            []string
	}
	must(t, yaml.Unmarshal(append(text, admin...), &faults))
	for _, f := range faults {
		shown["drill "+f.Name] = append(commandsIn(strings.Join(append(f.Hints, f.Cause), "\n")), f.Fix)
	}

	count := 0
	for source, commands := range shown {
		for _, line := range commands {
			if strings.HasPrefix(line, "edit ") || strings.HasPrefix(line, "write ") { // shown as instructions
				continue
			}
			count++
			if reason := powerShellTrap(line); reason != "" {
				t.Errorf("%s: %s\n%s", source, reason, line)
			}
		}
	}
	if count < 400 {
		t.Errorf("found only %d commands", count)
	}
}
