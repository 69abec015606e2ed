package shell

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"mvdan.cc/sh/v3/syntax"

	"kuberow/simulator/internal/kernel"
)

// maxJobs is the number of background jobs whose status is remembered.
const maxJobs = 128

type job struct {
	number  int
	process *kernel.Process
	text    string
	waited  bool
}

func (j *job) done() bool {
	_, done := j.process.Result()
	return done
}

func (s *shell) join(child *kernel.Process) int {
	status := s.p.Join(child)
	s.checkAbandoned()
	return status
}

func isPipe(c *syntax.BinaryCmd) bool { return c.Op == syntax.Pipe || c.Op == syntax.PipeAll }

// startPipeline starts one subshell per stage. The parser nests pipelines to the left.
func (s *shell) startPipeline(c *syntax.BinaryCmd) (stages []*kernel.Process) {
	if left, ok := c.X.Cmd.(*syntax.BinaryCmd); ok && isPipe(left) {
		stages = s.startPipeline(left)
	} else {
		stages = append(stages, s.fork(func(child *shell) { child.stmt(c.X, true) }))
	}
	writer := stages[len(stages)-1]
	reader := s.fork(func(child *shell) { child.stmt(c.Y, true) })
	r, w := s.p.Pipe()
	defer r.Close()
	defer w.Close()
	writer.SetFile(1, w)
	if c.Op == syntax.PipeAll {
		writer.SetFile(2, w)
	}
	reader.SetFile(0, r)
	return append(stages, reader)
}

func (s *shell) finishPipeline(stages []*kernel.Process) {
	status := 0
	var codes []string
	for _, stage := range stages {
		code := s.join(stage)
		codes = append(codes, strconv.Itoa(code))
		if code != 0 || !s.has(pipeFail) {
			status = code
		}
	}
	s.finish(status)
	s.pipeStatus = codes
}

func (s *shell) background(stmt *syntax.Stmt) {
	j := &job{number: 1, process: s.fork(func(child *shell) {
		if subshell, ok := stmt.Cmd.(*syntax.Subshell); ok { // $! must be the process that runs the commands
			block := &syntax.Block{Stmts: subshell.Stmts}
			stmt = &syntax.Stmt{Cmd: block, Redirs: stmt.Redirs, Negated: stmt.Negated}
		}
		child.foreground(stmt, true)
	})}
	j.process.SetFile(0, &kernel.File{Reader: strings.NewReader("")})
	if s.interactive {
		j.process.NewGroup()
		j.text = s.typedText(stmt)
	} else {
		j.process.Ignore(kernel.SIGINT)
		j.process.Ignore(kernel.SIGQUIT)
	}
	s.jobs = slices.DeleteFunc(s.jobs, func(old *job) bool { return old.waited })
	if i := slices.IndexFunc(s.jobs, (*job).done); i >= 0 && len(s.jobs) >= maxJobs {
		s.jobs = slices.Delete(s.jobs, i, i+1)
	}
	if len(s.jobs) > 0 {
		j.number = s.jobs[len(s.jobs)-1].number + 1
	}
	s.jobs = append(s.jobs, j)
	s.lastJob = j.process.PID
	s.status = 0
	s.p.Sleep(0) // let the job start, so that a loop of short jobs does not pile up
}

// findJob accepts a PID, %number or %%.
func (s *shell) findJob(name string) *job {
	for _, j := range slices.Backward(s.jobs) {
		if name == strconv.Itoa(j.process.PID) || name == "%"+strconv.Itoa(j.number) || name == "%%" || name == "%+" {
			return j
		}
	}
	return nil
}

func (s *shell) wait(args []string) (status int) {
	_, names := s.flags(args, "")
	jobs := s.jobs
	if len(names) > 0 {
		jobs = nil
		for _, name := range names {
			jobs = append(jobs, s.findJob(name))
		}
	}
	for _, j := range jobs {
		if j == nil || j.process.PPID != s.p.PID {
			status = 127
			continue
		}
		if !s.await(j) {
			return s.pending[0].Status()
		}
		exit, _ := j.process.Result()
		status = exit.Code
		if exit.NotSimulated != nil {
			s.p.NotSimulated("%s", exit.NotSimulated.What) // an interactive shell outlived the job
		}
	}
	if len(names) == 0 {
		return 0
	}
	return status
}

// await waits for a job and reports false if a trapped signal came first.
func (s *shell) await(j *job) bool {
	s.p.SetWaitingForJobs(true)
	defer s.p.SetWaitingForJobs(false)
	for !j.done() && (len(s.pending) == 0 || s.inTrap) {
		s.checkAbandoned()
		s.interruptible = true
		_ = s.p.Wait(j.process.Exited(), kernel.Instant{}, j.done) // the loop handles interruptions
		s.interruptible = false
	}
	j.waited = j.done()
	return j.waited
}

func (s *shell) fg(args []string) int {
	j := s.findJob(append(args, "%%")[1])
	if j == nil || !s.interactive {
		s.errorf("fg: No current job")
		return 2
	}
	s.p.Printf("%s\n", j.text)
	if terminal := s.p.Terminal(0); terminal != nil {
		terminal.SetForeground(j.process)
		defer terminal.SetForeground(s.p)
	}
	status := s.wait([]string{"wait", strconv.Itoa(j.process.PID)})
	if status == kernel.SIGINT.Status() {
		s.abandonLine(status)
	}
	return status
}

func (s *shell) listJobs(args []string) int {
	if flags, _ := s.flags(args, "p"); flags == "" {
		s.reportJobs(func(*job) bool { return true })
		return 0
	}
	for _, j := range s.jobs {
		if !j.done() {
			s.p.Printf("%d\n", j.process.PID)
		}
	}
	return 0
}

// reportJobs prints the selected jobs. A finished job is printed only once.
func (s *shell) reportJobs(selected func(*job) bool) {
	for i, j := range s.jobs {
		if j.waited || !selected(j) {
			continue
		}
		exit, done := j.process.Result()
		state := "Done"
		switch {
		case !done:
			state = "Running"
		case exit.Code == kernel.SIGTERM.Status():
			state = "Terminated"
		case exit.Code != 0:
			state = fmt.Sprintf("Done(%d)", exit.Code)
		}
		j.waited = done && j.process.PPID == s.p.PID
		s.p.Printf("[%d]%c  %-26s %s\n", j.number, "+- "[min(len(s.jobs)-1-i, 2)], state, j.text)
	}
}

func (s *shell) kill(args []string) int {
	for i, arg := range args {
		if !strings.HasPrefix(arg, "%") {
			continue
		}
		j := s.findJob(arg)
		if j == nil {
			s.errorf("kill: %s: no such job", arg)
			return 2
		}
		args[i] = strconv.Itoa(j.process.PID)
		if s.interactive {
			args[i] = "-" + args[i] // the job's process group
		}
		if i == 1 {
			return s.kill(slices.Insert(args, 1, "-TERM"))
		}
	}
	return s.utility(args)
}
