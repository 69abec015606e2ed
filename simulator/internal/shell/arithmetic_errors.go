package shell

import (
	"regexp"
	"strings"

	"mvdan.cc/sh/v3/syntax"
)

// An arithmetic error ends a script in ash, but not in Bash. There it makes (( )), let, for (( )) and a comparison in
// [[ ]] fail, and in an expansion it discards the rest of the top-level command.

// tryArithmetic evaluates an expression. After an error, it returns only in Bash.
func (s *shell) tryArithmetic(expr syntax.ArithmExpr) (n int, ok bool) {
	n, err := s.evaluate(expr)
	if err != nil && s.bash {
		s.rejectPartialEvaluation(err)
		s.errorf("%v", err)
		return 0, false
	}
	s.check(err)
	return n, true
}

var (
	assignment = regexp.MustCompile(
		`\w\s*([-+*/%&|^]|<<|>>)?=\s*[^=\s]|[A-Za-z_]\w*\s*(\+\+|--)|(\+\+|--)\s*[A-Za-z_]`)
	variableName = regexp.MustCompile(`\b[A-Za-z_]\w*`)
)

// rejectPartialEvaluation stops where the text before a syntax error may have had an effect. Bash evaluates while it
// parses, and package expand only afterwards.
func (s *shell) rejectPartialEvaluation(err error) {
	text, _, malformed := strings.Cut(err.Error(), ": arithmetic syntax error")
	if !malformed {
		return
	}
	hasEffect := assignment.MatchString(text)
	for _, name := range variableName.FindAllString(text, -1) {
		v := s.vars[name]
		mayBeUnbound := !v.set || variableName.MatchString(v.value[:min(len(v.value), 64)])
		hasEffect = hasEffect || mayBeUnbound && s.has(noUnset)
	}
	if hasEffect {
		s.p.NotSimulated("the malformed expression %q", text)
	}
}

// arithmeticCommand returns the status of (( )) or let.
func (s *shell) arithmeticCommand(exprs ...syntax.ArithmExpr) int {
	status := 1
	for _, expr := range exprs {
		n, ok := s.tryArithmetic(expr)
		if !ok {
			return 1
		}
		status = statusOf(n != 0)
	}
	return status
}

func (s *shell) arithmeticLoop(loop *syntax.CStyleLoop, body []*syntax.Stmt) {
	step := loop.Init
	ok := true
	s.loop(body, func() bool {
		defer s.release(s.scratch)
		_, ok = s.tryArithmetic(step)
		step = loop.Post
		condition := 1
		if ok && loop.Cond != nil {
			condition, ok = s.tryArithmetic(loop.Cond)
		}
		return ok && condition != 0
	})
	if !ok {
		s.status = 1
	}
}

// arithmeticExpansion evaluates $(( )), or an offset in ${name:offset}.
func (s *shell) arithmeticExpansion(expr syntax.ArithmExpr) int {
	n, ok := s.tryArithmetic(expr)
	if !ok && s.redirecting { // what Bash skips depends on whether it has already forked
		s.p.NotSimulated("continuing after an arithmetic error in a redirection")
	}
	if !ok {
		panic(stop{status: 1, discard: true})
	}
	return n
}

// resumeAfterDiscard is deferred for a top-level command, with the counters as they were before it.
func (s *shell) resumeAfterDiscard(conditions, loops int) {
	r := recover()
	if cause, ok := r.(stop); ok && cause.discard {
		s.status = cause.status
		s.pipeStatus = nil
		s.conditions = conditions
		s.loops = loops
	} else if r != nil {
		panic(r)
	}
}
