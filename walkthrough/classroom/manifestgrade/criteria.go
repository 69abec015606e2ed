package manifestgrade

// What a criterion depends on: the steps that it reads.

import (
	"slices"
	"strings"

	"kuberow/internal/base/lazyregexp"
	"kuberow/internal/base/sqltoken"
	"kuberow/walkthrough/classroom/play"
	"kuberow/walkthrough/internal/cmdline"
)

var nameFilter = lazyregexp.New(`\bname (= '[^']*'|in \([^()]*\))`)

// reads reports whether a criterion may read a step. One of lab.yaml reads only its own commands.
// A query may read all steps, unless each use of lab_steps selects by name.
func (r *review) reads(result Result, step int) bool {
	if owner := r.steps[step].criterion; owner != "" || r.lab.criterionOf(result) != nil {
		return owner == result.Criterion
	}
	text := strings.ToLower(strings.Join(r.tokensOf(result), " "))
	uses := strings.Count(text, "lab_steps")
	filters := 0
	for _, filter := range nameFilter().FindAllString(text, -1) {
		isNamed := func(s StepResult) bool { return strings.Contains(filter, "'"+strings.ToLower(s.Name)+"'") }
		if uses > 0 && isNamed(r.steps[step]) {
			return true
		}
		if slices.ContainsFunc(r.steps, isNamed) {
			filters++
		}
	}
	return filters < uses
}

// tokensOf returns a criterion's SELECT, the parts of the query that belong to no criterion, and the common table
// expressions that these use. A SELECT belongs to the criterion whose title is its first column.
func (r *review) tokensOf(result Result) []string {
	titleOf := func(result Result) string {
		start, _, _ := strings.Cut(result.Criterion, "'") // a quote splits a text into two tokens
		return "'" + start + "'"
	}
	parts := map[string][]string{} // by title, by the name of an expression, or by "" for the rest
	var part, previous string
	var depth, partDepth int
	inWith := true
	for _, token := range sqltoken.List(r.lab.Query) {
		word := strings.ToLower(token)
		isTitle := previous == "select" &&
			slices.ContainsFunc(r.results, func(other Result) bool { return titleOf(other) == token })
		depth += map[string]int{"(": 1, ")": -1}[token]
		switch {
		case isTitle:
			part = token
			partDepth = depth
		case depth == 0 && inWith && slices.Contains([]string{"with", "recursive", ","}, previous):
			part = strings.Trim(word, `"`)
		case depth == 0 && word == "select":
			part = ""
			inWith = false
		case depth < partDepth, depth == partDepth && word == "union":
			part = ""
			partDepth = 0
		}
		if !isTitle {
			parts[part] = append(parts[part], token)
		}
		previous = word
	}
	tokens := slices.Concat(parts[titleOf(result)], parts[""])
	delete(parts, "")
	for i := 0; i < len(tokens); i++ {
		name := strings.Trim(strings.ToLower(tokens[i]), `"`)
		tokens = append(tokens, parts[name]...)
		delete(parts, name)
	}
	return tokens
}

// command returns the zero value for a step that is not a command of kubectl or kuberow.
func (r *review) command(step int) cmdline.Command {
	words, _ := play.Words(r.steps[step].run) // it has run
	c, _ := cmdline.Parse(words)
	return c
}

// entersPod reports whether a step's result can depend on the programs and files in pods.
func (r *review) entersPod(step int) bool {
	c := r.command(step)
	return slices.Contains([]string{"exec", "logs", "run", "debug", "cp", "ssh"}, c.Verb) || c.Flags["raw"] != nil
}
