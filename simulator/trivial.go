package simulator

import (
	"path"
	"regexp"
	"slices"
	"strings"

	"mvdan.cc/sh/v3/expand"
	"mvdan.cc/sh/v3/syntax"

	"kuberow/controllers/kubelet"
)

const maxTrivialScript = 4096

// isTrivial reports whether a container's command depends only on its declared variables and its start time, and does
// nothing but print, sleep and exit. Such a command can be replayed after a restart.
//
// These are also the commands that exit with KeepReady. Existing tests depend on that set, so it must not grow.
func isTrivial(config kubelet.ContainerConfig) bool {
	words := slices.Concat(config.Command, config.Args)
	if len(words) == 0 {
		name, _, _ := strings.Cut(path.Base(config.Container.Image), ":")
		return name == "pause"
	}
	if len(words) != 3 || words[1] != "-c" || !isShell(words[0]) {
		return isTrivialCall(words)
	}
	if len(words[2]) > maxTrivialScript {
		return false
	}
	file, err := syntax.NewParser(syntax.Variant(syntax.LangPOSIX)).Parse(strings.NewReader(words[2]), "")
	if err != nil {
		return false
	}
	trivial := true
	syntax.Walk(file, func(node syntax.Node) bool {
		trivial = trivial && isTrivialNode(node, config.Env)
		return trivial
	})
	return trivial
}

func isShell(program string) bool { return strings.HasSuffix(program, "sh") }

func isTrivialNode(node syntax.Node, env []kubelet.EnvVar) bool {
	switch n := node.(type) {
	case *syntax.Stmt:
		return len(n.Redirs) == 0 && !n.Negated && !n.Background
	case *syntax.BinaryCmd:
		return n.Op == syntax.AndStmt || n.Op == syntax.OrStmt
	case *syntax.CallExpr:
		words := make([]string, len(n.Args))
		for i, word := range n.Args {
			if lit := word.Lit(); lit != `\*` && strings.ContainsAny(lit, "*?") {
				return false
			}
			words[i] = outline(word.Parts)
		}
		if len(n.Assigns) > 0 {
			return false
		}
		words = append(commandWords(n.Args[0], env), words[1:]...)
		return len(words) > 0 && (words[0] == "exit" || isTrivialCall(words))
	case *syntax.ParamExp:
		return n.Exp != nil || slices.ContainsFunc(env, func(v kubelet.EnvVar) bool { return v.Name == n.Param.Value })
	case *syntax.IfClause:
		return true
	case syntax.Command:
		return false
	}
	return true
}

// commandWords expands the first word of a command, which may be a variable that holds true or false.
// It returns an empty name if the word needs more than the variables.
func commandWords(word *syntax.Word, env []kubelet.EnvVar) []string {
	var pairs []string
	for _, v := range env {
		if len(v.Value) <= maxTrivialScript {
			pairs = append(pairs, v.Name+"="+v.Value)
		}
	}
	text, err := expand.Literal(&expand.Config{Env: expand.ListEnviron(pairs...)}, word)
	if err != nil {
		return []string{""}
	}
	return strings.Fields(text)
}

// outline returns a word without its quotes, and with 1 in place of each expansion.
func outline(parts []syntax.WordPart) (text string) {
	for _, part := range parts {
		switch p := part.(type) {
		case *syntax.Lit:
			text += p.Value
		case *syntax.SglQuoted:
			text += p.Value
		case *syntax.DblQuoted:
			text += strings.NewReplacer(`\"`, `"`, `\$`, `$`).Replace(outline(p.Parts))
		default:
			text += "1"
		}
	}
	return text
}

var sleepArgument = regexp.MustCompile(`^(inf|infinity|\d*\.?\d+[smhd]?)$`)

func isTrivialCall(words []string) bool {
	args := words[1:]
	switch path.Base(words[0]) {
	case "true", "false":
		return true
	case "echo":
		text := strings.Join(args, " ")
		return !strings.HasPrefix(text, "-") && !strings.ContainsAny(text, "\\\n")
	case "date":
		return len(args) == 0
	case "sleep":
		return len(args) == 1 && sleepArgument.MatchString(args[0])
	case "expr":
		return len(args) == 3
	case "[":
		return len(args) == 4 && slices.Contains(strings.Fields("= != -eq -ne -lt -le -gt -ge"), args[1])
	}
	return false
}
