package login

import (
	"regexp"
	"strings"

	"kuberow/controllers/kubelet/simulated/internal/kernel"
	"kuberow/controllers/kubelet/simulated/internal/options"
)

var reference = regexp.MustCompile(`\$([A-Za-z_]\w*|\{[A-Za-z_]\w*\})`)

// envsubst replaces the variables in its input: all of them, or those that its operand mentions.
func envsubst(p *kernel.Process) int {
	operands := options.Parse(p, p.Args[1:], "").Operands
	selected := map[string]bool{}
	for _, text := range reference.FindAllString(strings.Join(operands, " "), -1) {
		selected[strings.Trim(text, "${}")] = true
	}
	input, err := p.ReadAll(p.Stdin())
	if err != nil {
		return p.Errorf("%v", err)
	}
	output := reference.ReplaceAllStringFunc(string(input), func(text string) string {
		if name := strings.Trim(text, "${}"); len(operands) == 0 || selected[name] {
			text = p.Getenv(name)
		}
		p.Work(len(p.Env))
		p.Alloc(len(text))
		return text
	})
	if _, err := p.Stdout().Write([]byte(output)); err != nil {
		return p.Errorf("%v", err)
	}
	return 0
}
