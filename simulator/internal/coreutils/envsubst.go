package coreutils

import (
	"regexp"
	"strings"

	"kuberow/simulator/internal/kernel"
	"kuberow/simulator/internal/options"
)

var variableReference = regexp.MustCompile(`\$([A-Za-z_]\w*|\{[A-Za-z_]\w*\})`)

// Envsubst replaces the variables in its input: all of them, or those that its operand mentions.
func Envsubst(p *kernel.Process) int {
	operands := options.Parse(p, p.Args[1:], "").Operands
	selected := map[string]bool{}
	for _, text := range variableReference.FindAllString(strings.Join(operands, " "), -1) {
		selected[strings.Trim(text, "${}")] = true
	}
	input, err := p.ReadAll(p.Stdin())
	if err != nil {
		return p.Errorf("%v", err)
	}
	selects := func(name string) bool { return len(operands) == 0 || selected[name] }
	output := SubstituteVariables(p, string(input), selects)
	if _, err := p.Stdout().Write([]byte(output)); err != nil {
		return p.Errorf("%v", err)
	}
	return 0
}

// SubstituteVariables replaces the selected variables in input with their values in p's environment.
func SubstituteVariables(p *kernel.Process, input string, selects func(name string) bool) string {
	return variableReference.ReplaceAllStringFunc(input, func(text string) string {
		if name := strings.Trim(text, "${}"); selects(name) {
			if text = p.Getenv(name); text == "" {
				p.AssumeUnset(name)
			}
		}
		p.Work(len(p.Env))
		p.Alloc(len(text))
		return text
	})
}
