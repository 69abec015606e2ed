package manual

import (
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/yuin/goldmark/v2/ast"
	"mvdan.cc/sh/v3/syntax"
)

var (
	ourCommand = regexp.MustCompile(`^(kuberow|kubectl|helm|make|sqlite3|etcdctl) `)
	// usageNotation matches the optional parts of a synopsis, which nobody pastes.
	usageNotation = regexp.MustCompile(` \[(-|[A-Z]|flags)`)
	// historyEvent matches a ! that an interactive shell replaces, even between double quotes.
	historyEvent = regexp.MustCompile(`(^|[^\\])![^\s=(]`)
	// filePattern matches a word that is meant as a glob.
	filePattern = regexp.MustCompile(`^([\w./-]*/[\w.-]*\*[\w.]*|\*\.\w+)$`)
)

// zshProblems lists what an interactive zsh with default options reads differently from sh. It has no comments, and
// rejects a pattern that matches no file.
func zshProblems(script string) (problems []string) {
	file, err := syntax.NewParser(syntax.KeepComments(true)).Parse(strings.NewReader(script), "")
	if err != nil {
		return []string{err.Error()}
	}
	syntax.Walk(file, func(node syntax.Node) bool {
		switch n := node.(type) {
		case *syntax.Comment:
			problems = append(problems, "comment #"+n.Text)
		case *syntax.CallExpr:
			for _, word := range n.Args {
				problems = append(problems, wordProblems(word)...)
			}
		}
		return true
	})
	return problems
}

func wordProblems(word *syntax.Word) (problems []string) {
	if text := word.Lit(); text == "[" || text == "=" || text == "!" || filePattern.MatchString(text) {
		return nil
	}
	for i, part := range word.Parts {
		parts := []syntax.WordPart{part}
		quotes, quoted := part.(*syntax.DblQuoted)
		if quoted {
			parts = quotes.Parts
		}
		for _, inner := range parts {
			literal, ok := inner.(*syntax.Lit)
			switch {
			case !ok:
			case historyEvent.MatchString(literal.Value):
				problems = append(problems, "history expansion in "+literal.Value)
			case quoted:
			case strings.ContainsAny(literal.Value, "*?["), i == 0 && strings.HasPrefix(literal.Value, "="):
				problems = append(problems, "unquoted "+literal.Value)
			}
		}
	}
	return problems
}

// offeredCommands returns a page's sh blocks, and the commands in its other blocks and its code spans.
func offeredCommands(p *Page) (scripts []string) {
	_ = ast.Walk(p.document, func(node ast.Node, entering bool) (ast.WalkStatus, error) {
		if !entering {
			return ast.WalkContinue, nil
		}
		switch n := node.(type) {
		case *ast.CodeBlock:
			scripts = append(scripts, commandsOfBlock(p, language(n, p.source), n.Value.Str(p.source))...)
		case *ast.CodeSpan:
			if text := p.textOf(n); isCommand(text) {
				scripts = append(scripts, text)
			}
		}
		return ast.WalkContinue, nil
	})
	return scripts
}

func isCommand(text string) bool {
	return ourCommand.MatchString(text) && !usageNotation.MatchString(text) && parses(text)
}

func parses(script string) bool {
	_, err := syntax.NewParser().Parse(strings.NewReader(script), "")
	return err == nil
}

func commandsOfBlock(p *Page, language, code string) (scripts []string) {
	if strings.HasPrefix(code, "#!") { // a file to save
		return nil
	}
	if language == "sh" {
		return []string{code}
	}
	lines := strings.Split(code, "\n")
	for i := 0; i < len(lines); i++ {
		command, prompted := strings.CutPrefix(lines[i], "$ ")
		helpExample := p.Name == "cli" && strings.HasPrefix(command, "  ") && isCommand(strings.TrimSpace(command))
		if !prompted && !helpExample {
			continue
		}
		for (!parses(command) || strings.HasSuffix(command, `\`)) && i+1 < len(lines) {
			i++
			command += "\n" + lines[i]
		}
		scripts = append(scripts, command)
	}
	return scripts
}

// zsh is the default shell of macOS. The page cli.md stands for the commands' help.
func TestCommandsCanBePastedIntoZsh(t *testing.T) {
	root := os.DirFS("../..")
	pages := slices.Clone(load(t).Pages)
	others := glob(root, "*.md", "api/*.md", "golden/*.md", "examples/*/*.md", "walkthrough/labs/*/*.md")
	for _, file := range others {
		source, err := os.ReadFile("../../" + file)
		check(t, err)
		pages = append(pages, parsePage(file, source))
	}
	count := 0
	for _, p := range pages {
		for _, script := range offeredCommands(p) {
			count++
			for _, problem := range zshProblems(script) {
				t.Errorf("%s: %s", p.path, problem)
			}
		}
	}
	if count < 1000 {
		t.Errorf("found only %d commands", count)
	}
}

func TestZshProblemsAreFound(t *testing.T) {
	for name, c := range map[string]struct{ page, want string }{
		"trailing comment":   {"```sh\nmake test # optional\n```", "[comment # optional]"},
		"comment line":       {"```sh\n# Then:\nmake test\n```", "[comment # Then:]"},
		"index":              {"```console\n$ kubectl get -o {.a[0]}\n[a]\n```", "[unquoted {.a[0]}]"},
		"query string":       {"Run `kubectl get --raw /readyz?verbose`.", "[unquoted /readyz?verbose]"},
		"exclamation mark":   {"```sh\nkubectl get pods -l \"!app\"\n```", "[history expansion in !app]"},
		"continued command":  {"```console\n$ kuberow sql \"\nSELECT 1\" # one\n```", "[comment # one]"},
		"quoted":             {"```sh\nkubectl get '{.a[0]} #!b' \"a != *\"\n```", "[]"},
		"here-document":      {"```sh\ncat <<'END'\n# a: [b]\nEND\n```", "[]"},
		"deliberate pattern": {"```sh\nkuberow replay testdata/*.txt\n```", "[]"},
	} {
		t.Run(name, func(t *testing.T) {
			var got []string
			for _, script := range offeredCommands(parsePage("docs/a.md", []byte(c.page))) {
				got = append(got, zshProblems(script)...)
			}
			if fmt.Sprint(got) != c.want {
				t.Errorf("got %q, want %s", got, c.want)
			}
		})
	}
}
