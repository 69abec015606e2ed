package drill

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"reflect"
	"runtime"
	"slices"
	"strings"
	"sync"
	"time"

	"kuberow/internal/base/screen"
	"kuberow/walkthrough/classroom/play"
)

const (
	trafficInterval = 2 * time.Second
	promptDelay     = time.Second     // how long a check may hold up the prompt after a write
	scriptGrace     = 5 * time.Second // for pods to start after the last line of piped input
)

const taskText = "# The shop is down\n\nIt worked a moment ago. Now customers get this:\n\n```wrap\n%s\n```\n\n" +
	"The shop runs in the namespace `default`. The Ingress `shop` sends requests to `web`, which gets the products " +
	"from `catalog` and today's offer from the Kubernetes API. %s; there may be more than one " +
	"fault. The drill notices when requests succeed again.\n\n"

const terminalCommands = "| `kuberow drill` | Show this again |\n" +
	"| `kuberow drill check` | Send a request now |\n" +
	"| `kuberow drill hint` | Get a hint |\n" +
	"| `kuberow diagnose` | Look for the cause; counts as a hint |\n" +
	"| `kuberow drill solution` | Give up, and see what broke |\n" +
	"| `exit` | Leave; on a terminal, you can resume later |"

// A session connects a drill to the student's shell.
type session struct {
	*drill
	options Options
	started time.Time

	mu        sync.Mutex // guards the fields below, the incidents' hint counters and desk.Settle
	result    error      // of the last complete check; it stays nil once the drill is solved
	checked   []change   // the changes that last triggered a check
	fixes     []change   // the student's changes when the drill was solved
	took      time.Duration
	gaveUp    bool
	announced bool // the review has been shown
	finished  bool // nothing is left to resume or to save
}

func (s *session) solved() bool { return s.result == nil }

func (s *session) run(ctx context.Context) error {
	play.Print(ctx, s.task(screen.Of(os.Stdout)))
	terminal := play.Terminal{Prompt: "drill " + s.options.Seed, Exercise: play.Drill, Actions: s.actions()}
	piped := !screen.Of(os.Stdin).Terminal
	if piped && runtime.GOOS != "windows" { // an interactive zsh or fish would read the terminal instead
		terminal.Shell = "/bin/sh"
		if bash, err := exec.LookPath("bash"); err == nil {
			terminal.Shell = bash
		}
	}
	var customers sync.WaitGroup
	traffic, stop := context.WithCancel(ctx)
	customers.Go(func() { s.sendTraffic(traffic) })
	err := s.desk.Terminal(ctx, terminal)
	stop()
	customers.Wait()
	if err != nil {
		return err
	}
	play.Print(ctx, s.finish(ctx, piped))
	if piped && !play.Hosted(ctx) && !s.solved() {
		return errors.New("the commands did not solve the drill")
	}
	return nil
}

// sendTraffic keeps the application's logs current, and notices a recovery that happens between commands.
func (s *session) sendTraffic(ctx context.Context) {
	for solved := false; ; {
		select {
		case <-ctx.Done():
			return
		case <-time.After(trafficInterval):
		}
		if solved { // a command that was running has had one interval to show the review
			if !play.Hosted(ctx) { // a host asks for the review, and shows it on its page
				s.interrupt()
			}
			return
		}
		result := s.check(ctx)
		s.mu.Lock()
		s.record(ctx, result)
		solved = s.solved()
		s.mu.Unlock()
	}
}

// interrupt announces success while the shell has the keyboard. A review that needs paging waits for the next command.
func (s *session) interrupt() {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.announced {
		return
	}
	on := screen.Of(os.Stdout)
	text := s.success(on)
	if on.Height > 0 && strings.Count(text, "\n") >= on.Height-1 {
		text = "\n" + on.Markdown("**Requests succeed again.** Run `kuberow drill` to review your fix.")
	} else {
		s.announced = true
	}
	if on.Terminal { // which may be in raw mode
		text = strings.ReplaceAll("\n"+text, "\n", "\r\n") + "Press Enter for a prompt. "
	}
	fmt.Print(text)
}

// record stores the result of a check, unless it was inconclusive. The next check tries again.
func (s *session) record(ctx context.Context, result error) {
	switch {
	case s.solved():
	case isSymptom(result):
		s.result = result
	case result == nil:
		if changes, err := s.changesSince(ctx, s.broken); err == nil {
			s.result = nil
			s.fixes = changes
			s.took = time.Since(s.started)
		}
	}
}

// actions returns the handlers for the student's commands.
func (s *session) actions() play.Actions {
	return play.Actions{
		play.Check:  s.checkNow,
		play.Submit: s.submit,
		play.Ran: s.handle(func(r play.Request, _ []change) string {
			if r.Exercise == play.Lesson && r.Status == 0 && !slices.Contains(r.Words, "--help") {
				if r.Screen.Browser {
					return "This is a drill. To open a lesson, use the menu at the top of the page.\n"
				}
				return "This is a drill's shell. Type exit before you start a lesson.\n"
			}
			return s.countDiagnosis(r.Words, r.Status)
		}),
		play.Task: s.handle(func(r play.Request, _ []change) string { return "\n" + s.task(r.Screen) }),
		play.Hint: s.handle(func(r play.Request, c []change) string { return "\n" + r.Screen.Markdown(s.nextHint(c)) }),
		play.Solution: s.handle(func(r play.Request, changes []change) string {
			s.gaveUp = s.gaveUp || !s.solved()
			return "\n" + s.solution(r.Screen, changes)
		}),
	}
}

// handle checks the student's changes before each request. Once the drill is solved, the review replaces most replies.
func (s *session) handle(text func(play.Request, []change) string) func(context.Context, play.Request) play.Reply {
	return func(ctx context.Context, r play.Request) play.Reply {
		s.mu.Lock()
		defer s.mu.Unlock()
		changes, err := s.changesSince(ctx, s.broken)
		if err != nil {
			return play.Reply{Text: fmt.Sprintf("kuberow: %v\n", err)}
		}
		s.checkAfterWrite(ctx, changes)
		check := play.Condition{Fact: factSolved, Passed: s.solved(), Seen: describe(s.result)}
		progress := play.Progress{Checks: []play.Condition{check}, Solved: s.solved()}
		shouldAnnounce := !s.announced && r.Action != play.Solution
		wantsGuidance := r.Action == play.Task || r.Action == play.Hint
		if s.solved() && (shouldAnnounce || wantsGuidance) {
			s.announced = true
			return play.Reply{Text: s.success(r.Screen), Progress: progress}
		}
		if r.Action == play.Hint || r.Action == play.Solution {
			defer func() { _ = s.save() }() // at worst, a hint is not counted
		}
		reply := play.Reply{Text: text(r, changes), Progress: progress}
		reply.Progress.SawSolution = s.gaveUp
		return reply
	}
}

// checkNow reports the result of new requests, which can fail even after the drill was solved.
func (s *session) checkNow(ctx context.Context, r play.Request) play.Reply {
	result := s.check(ctx)
	if result != nil && !isSymptom(result) {
		return play.Reply{Text: fmt.Sprintf("kuberow: %v\n", result), Failed: true}
	}
	s.mu.Lock()
	s.record(ctx, result)
	s.mu.Unlock()
	reply := s.handle(func(play.Request, []change) string { return "" })(ctx, r)
	reply.Output = describe(result) + "\n"
	reply.Failed = result != nil
	return reply
}

// checkAfterWrite shows a fix that works at once before the next prompt. Commands that only read are not delayed.
func (s *session) checkAfterWrite(ctx context.Context, changes []change) {
	if s.solved() || len(changes) == 0 || reflect.DeepEqual(changes, s.checked) {
		return
	}
	s.checked = changes
	limited, cancel := context.WithTimeout(ctx, promptDelay)
	defer cancel()
	if s.desk.Settle(limited) == nil {
		s.record(ctx, s.check(limited))
	}
}

// finish checks once more if the student changed anything, and returns the closing text.
func (s *session) finish(ctx context.Context, piped bool) (text string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if changes, err := s.changesSince(ctx, s.broken); err == nil && len(changes) > 0 && !s.solved() {
		grace := promptDelay
		if piped {
			grace = scriptGrace
		}
		s.record(ctx, retry(ctx, grace, s.check))
	}
	if !s.solved() {
		text = "The shop was still down. "
		s.finished = s.gaveUp
	} else {
		text = s.keepSolved(ctx)
		if !s.announced {
			text = s.verdict(screen.Of(os.Stdout)) + text
		}
	}
	return text + "To repeat or share this drill:\n  " + s.options.command() + "\n"
}

func (s *session) task(on screen.Screen) string {
	repair := "Repair it with `kubectl`"
	if s.admin {
		repair = "Its own objects are intact. Repair the cluster with `kubectl`, and with `kuberow ssh NODE` on the " +
			"nodes `control-plane` and `node-1`"
	}
	commands := terminalCommands
	if on.Browser {
		commands = browserCommands
	}
	return on.Markdown(fmt.Sprintf(taskText, describe(s.result), repair) + commands)
}

func (s *session) success(on screen.Screen) string {
	if on.Browser {
		return s.verdict(on)
	}
	return s.verdict(on) + on.Markdown("Type `exit`, then `"+s.options.levelCommand()+"` for a new drill.")
}

func (s *session) verdict(on screen.Screen) string {
	how := "in " + s.took.Round(time.Second).String()
	if s.gaveUp {
		how = "with the help of the solution"
	}
	return "\n" + on.Markdown("**Requests succeed again.** Solved "+how+".") + s.review(on, s.fixes)
}
