package test

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// A fence is a fenced code block of a page.
type fence struct {
	line     int
	language string
	code     []string
	indented bool // as in a list item, where codeBlock does not match it
	marked   bool // directly below <!-- not run: REASON -->, or a comment that make nodes follows
}

// runs reports whether a reader executes the block.
func (f fence) runs() bool {
	return !f.marked && !f.indented && slices.Contains([]string{"console", "sh", "sql"}, f.language)
}

var (
	fenceStart = regexp.MustCompile("^( *)(```+|~~~+)(.*)$")
	notRun     = regexp.MustCompile(`^ *<!-- (not run:|run on|start on) \S.* -->$`)
	// client matches a command that uses the current kubeconfig. kuberow wire passes it on to its command.
	client     = regexp.MustCompile(`(?:^|[;|&({]|\b(?:time|sudo|do|then) )\s*(?:\$ )?(?:kubectl|helm|kuberow wire) `)
	makeTarget = regexp.MustCompile(`^\s*make ([a-z-]+)`)
)

func fences(page string) (all []fence) {
	lines := strings.Split(page, "\n")
	for i := 0; i < len(lines); i++ {
		m := fenceStart.FindStringSubmatch(lines[i])
		if m == nil {
			continue
		}
		f := fence{line: i + 1, language: m[3], indented: m[1] != "", marked: i > 0 && notRun.MatchString(lines[i-1])}
		for i++; i < len(lines) && strings.TrimSpace(lines[i]) != m[2]; i++ {
			f.code = append(f.code, lines[i])
		}
		all = append(all, f)
	}
	return all
}

// blockProblems lists the command blocks that are neither run nor marked, and the commands that would use the
// reader's own cluster or a missing make target.
func blockProblems(page, makefile string) (problems []string) {
	for _, f := range fences(page) {
		if slices.Contains([]string{"text", "yaml", "json", "markdown"}, f.language) {
			continue
		}
		if !f.runs() && !f.marked {
			problems = append(problems, fmt.Sprintf("%d: neither run nor marked <!-- not run: REASON -->", f.line))
		}
		exported := false
		for i, line := range f.code {
			if f.language == "console" && !strings.HasPrefix(strings.TrimSpace(line), "$ ") {
				continue
			}
			exported = exported || strings.Contains(line, "export KUBECONFIG=")
			if client.MatchString(line) && !exported && !strings.Contains(line, "--kubeconfig") {
				problems = append(problems, fmt.Sprintf("%d: uses the reader's own cluster", f.line+1+i))
			}
			if m := makeTarget.FindStringSubmatch(line); m != nil && !strings.Contains(makefile, "\n"+m[1]+":") {
				problems = append(problems, fmt.Sprintf("%d: no make target %s", f.line+1+i, m[1]))
			}
		}
	}
	return problems
}

func TestDocsBlocks(t *testing.T) {
	makefile := readPage(t, "../Makefile")
	for _, included := range regexp.MustCompile(`(?m)^include (\S+)`).FindAllStringSubmatch(makefile, -1) {
		makefile += readPage(t, "../"+included[1])
	}
	for _, page := range append(docsPages(t), readmePage) {
		if strings.HasSuffix(page, "cli.md") { // generated from the help text
			continue
		}
		for _, problem := range blockProblems(readPage(t, page), makefile) {
			t.Errorf("%s:%s", page, problem)
		}
	}
}

func TestDocsBlockProblemsAreFound(t *testing.T) {
	const mark = "<!-- not run: slow -->\n"
	for page, want := range map[string]string{
		"```sh\nkuberow kubectl get pods\nmake test\n```":         "",
		"````markdown\n```console\n$ kubectl get pods\n```\n````": "",
		"```console\n$ kuberow version\nkubectl v1\n```":          "",
		mark + "```sh\nexport KUBECONFIG=k\nhelm list\n```":       "",
		mark + "```sh\nkubectl --kubeconfig k get pods\n```":      "",
		"```bash\nkuberow check\n```":                             "1: neither",
		"```\nkuberow check\n```":                                 "1: neither",
		"1. Run:\n   ```sh\n   kuberow check\n   ```":             "2: neither",
		"<!-- not run: -->\n```python\npass\n```":                 "2: neither",
		mark + "```console\n$ kubectl get pods\n```":              "3: uses",
		mark + "```sh\ncat a | kubectl apply -f -\n```":           "3: uses",
		mark + "```sh\nkuberow wire -- helm list\n```":            "3: uses",
		mark + "```sh\nmake gone\n```":                            "3: no make",
	} {
		got := strings.Join(blockProblems(page, "\ntest:"), "\n")
		if !strings.HasPrefix(got, want) || want == "" && got != "" {
			t.Errorf("%s\ngot %q, want %q", page, got, want)
		}
	}
}
