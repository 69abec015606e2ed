package shell

import (
	"slices"

	"mvdan.cc/sh/v3/syntax"

	"kuberow/simulator/internal/kernel"
)

// stmts runs a list. Here and below, final means that the shell has nothing left to do afterwards, so a program can
// take over its process. That is how the last command of "sh -c" becomes process 1.
func (s *shell) stmts(list []*syntax.Stmt, final bool) {
	for i, stmt := range list {
		s.stmt(stmt, final && i == len(list)-1)
	}
}

func (s *shell) stmt(stmt *syntax.Stmt, final bool) {
	if s.jump != noJump {
		return
	}
	defer s.leave(s.scratch)
	defer s.closeSubstitutions(len(s.substituted))
	s.enter(stmt)
	if stmt.Background {
		s.background(stmt)
	} else {
		s.foreground(stmt, final)
	}
	s.checkSignals()
}

func (s *shell) enter(stmt *syntax.Stmt) {
	if s.depth++; s.depth > kernel.MaxDepth {
		s.tooDeep()
	}
	if s.line > 0 && s.locals == nil {
		s.line = s.firstLine + stmt.Pos().Line()
	}
	s.borrow(frameCost)
	s.p.Step(1)
	s.checkSignals()
}

func (s *shell) leave(scratch int) {
	s.depth--
	s.release(scratch)
}

func (s *shell) foreground(stmt *syntax.Stmt, final bool) {
	if !stmt.Negated {
		s.command(stmt, final)
		return
	}
	s.conditions++
	s.command(stmt, false)
	s.conditions--
	if s.jump == noJump {
		s.status = statusOf(s.status != 0)
	}
}

func statusOf(success bool) int {
	if success {
		return 0
	}
	return 1
}

// finish records the status of a command to which set -e applies.
func (s *shell) finish(status int) {
	s.status = status
	s.pipeStatus = nil
	if status == 0 || s.conditions > 0 || s.jump != noJump {
		return
	}
	s.runErrorTrap()
	if s.has(errExit) {
		s.checkSignals()
		s.exit(status)
	}
}

func (s *shell) condition(list ...*syntax.Stmt) bool {
	s.conditions++
	s.stmts(list, false)
	s.conditions--
	return s.status == 0
}

func (s *shell) command(stmt *syntax.Stmt, final bool) {
	if call, ok := stmt.Cmd.(*syntax.CallExpr); ok {
		s.finish(s.simple(call, stmt.Redirs, final))
		return
	}
	var saved savedFiles
	defer s.restoreFiles(&saved)
	if !s.redirect(stmt.Redirs, &saved) {
		s.finish(1)
		return
	}
	switch c := stmt.Cmd.(type) {
	case *syntax.Block:
		s.stmts(c.Stmts, final)
	case *syntax.BinaryCmd:
		if isPipe(c) {
			s.finishPipeline(s.startPipeline(c))
		} else if s.condition(c.X) == (c.Op == syntax.AndStmt) {
			s.stmt(c.Y, final)
		}
	case *syntax.IfClause:
		s.ifClause(c, final)
	case *syntax.WhileClause:
		s.loop(c.Do, func() bool { return s.condition(c.Cond...) != c.Until })
	case *syntax.ForClause:
		s.forClause(c)
	case *syntax.CaseClause:
		s.caseClause(c, final)
	default:
		s.finish(s.otherCommand(c))
	}
}

func (s *shell) otherCommand(command syntax.Command) int {
	switch c := command.(type) {
	case nil:
		return 0
	case *syntax.Subshell:
		return s.join(s.fork(func(child *shell) { child.stmts(c.Stmts, true) }))
	case *syntax.FuncDecl:
		s.define(c.Name.Value, c.Body)
		return 0
	case *syntax.DeclClause:
		return s.declaration(c)
	case *syntax.TestClause:
		return s.extendedTest(c.X)
	case *syntax.ArithmCmd:
		return s.arithmeticCommand(c.X)
	case *syntax.LetClause:
		return s.arithmeticCommand(c.Exprs...)
	}
	return s.p.NotSimulated("this shell syntax")
}

func (s *shell) ifClause(c *syntax.IfClause, final bool) {
	for ; c != nil; c = c.Else {
		if len(c.Cond) == 0 || s.condition(c.Cond...) || s.jump != noJump {
			s.stmts(c.Then, final)
			return
		}
	}
	s.status = 0
}

func (s *shell) caseClause(c *syntax.CaseClause, final bool) {
	text := s.literal(c.Word)
	i := slices.IndexFunc(c.Items, func(item *syntax.CaseItem) bool {
		return slices.ContainsFunc(item.Patterns, func(pattern *syntax.Word) bool { return s.matches(pattern, text) })
	})
	if i < 0 || len(c.Items[i].Stmts) == 0 {
		s.status = 0
		return
	}
	s.stmts(c.Items[i].Stmts, final)
}

func (s *shell) forClause(c *syntax.ForClause) {
	switch loop := c.Loop.(type) {
	case *syntax.WordIter:
		items := s.params
		if loop.InPos.IsValid() {
			items = s.fields(loop.Items...)
		}
		s.loop(c.Do, func() bool {
			if len(items) == 0 {
				return false
			}
			s.assign(loop.Name.Value, items[0])
			items = items[1:]
			return true
		})
	case *syntax.CStyleLoop:
		s.arithmeticLoop(loop, c.Do)
	}
}

func (s *shell) loop(body []*syntax.Stmt, next func() bool) {
	status := 0
	s.loops++
	for next() || s.jump != noJump {
		s.p.Work(1) // even an empty loop must be throttled
		s.stmts(body, false)
		status = s.status
		if s.leavesLoop() {
			break
		}
	}
	s.loops--
	s.status = status
}

// leavesLoop takes a pending jump past one loop, and reports whether that loop ends.
func (s *shell) leavesLoop() bool {
	pending := s.jump
	if pending == noJump || pending == jumpReturn {
		return pending == jumpReturn
	}
	if s.jumpLevels--; s.jumpLevels > 0 {
		return true
	}
	s.jump = noJump
	return pending == jumpBreak
}
