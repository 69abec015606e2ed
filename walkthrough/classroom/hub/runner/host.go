package runner

import (
	"cmp"
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"maps"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"kuberow/walkthrough/classroom/exercise"
	"kuberow/walkthrough/classroom/hub/workspace"
	"kuberow/walkthrough/classroom/play"
	"kuberow/walkthrough/inspect/webui"
)

// maxPaneBytes bounds the text that the page shows. Older replies are dropped.
const maxPaneBytes = 64 << 10

// host stands between an exercise and its shell, and turns the exercise's replies into a workspace.Status.
type host struct {
	student string
	traits  exercise.Traits
	edition exercise.Edition
	dir     string // for the status and the submission, which are thus saved with the home directory

	settling sync.Mutex // a desk settles for one caller at a time

	mu      sync.Mutex
	state   state
	changed chan struct{}
	shell   *shell // nil before the first one
	draft   *draft // nil unless a command waits for the editor
}

// state is kept in a file, so that the text survives a restart.
type state struct {
	workspace.Status
	Attempt   string // the directory of the attempt that the text belongs to
	Edition   string // the exercise.Edition.Text that it comes from; d4a9d98 recorded none
	Delivered bool   // that attempt was submitted after it was solved
}

// shell is what belongs to one shell of the student and its cluster. It does not change.
type shell struct {
	ctx     context.Context
	desk    *play.Desk
	actions play.Actions
	page    func() http.Handler
}

func newHost(student string, e exercise.Exercise, dir string) *host {
	h := &host{student: student, traits: e.Traits(), edition: e.Edition(), dir: dir, changed: make(chan struct{})}
	if text, err := os.ReadFile(filepath.Join(dir, "status.json")); err == nil {
		_ = json.Unmarshal(text, &h.state) // without it, the task is shown again
	}
	if h.state.Draft != "" { // its command has not survived
		h.state.abandonDraft()
	}
	return h
}

// assumeEdition gives a state of d4a9d98 the text that the hub has replaced since, if there is one.
func (h *host) assumeEdition(earlierText string) {
	h.state.Edition = cmp.Or(h.state.Edition, earlierText)
}

func (h *host) update(change func(*state)) {
	h.mu.Lock()
	defer h.mu.Unlock()
	before, _ := json.Marshal(h.state)
	change(&h.state)
	if after, _ := json.Marshal(h.state); !slices.Equal(before, after) {
		h.state.Version = rand.Text()
		close(h.changed)
		h.changed = make(chan struct{})
		_ = replaceFile(filepath.Join(h.dir, "status.json"), after) // a full disk must not stop the exercise
	}
}

func (h *host) current() (state, *shell, <-chan struct{}) {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.state, h.shell, h.changed
}

func (h *host) use(ctx context.Context, d *play.Desk, actions play.Actions) {
	newPage := func() http.Handler {
		cluster := d.Cluster()
		return webui.New(ctx, webui.Config{Store: cluster.Store(), SQL: d.Database(), Kubeconfig: cluster.Kubeconfig()}).Handler()
	}
	h.update(func(s *state) {
		h.shell = &shell{ctx, d, actions, sync.OnceValue(newPage)}
		s.Cluster = rand.Text()
	})
}

// opened notices that a lab was reset, which replaces the cluster and keeps the shell.
func (h *host) opened(d *play.Desk) {
	if _, s, _ := h.current(); s != nil && s.desk.Dir() == d.Dir() {
		h.use(s.ctx, d, s.actions)
	}
}

// attach returns handlers that show the exercise's replies on the page.
func (h *host) attach(ctx context.Context, d *play.Desk, t play.Terminal) play.Actions {
	actions := maps.Clone(t.Actions)
	if h.traits.ManualSubmit {
		h.addLabActions(actions)
	}
	h.use(ctx, d, actions)
	h.greet(ctx, d, actions)
	if h.traits.Polled {
		go h.poll(ctx)
	}
	wrapped := play.Actions{}
	for action := range actions {
		wrapped[action] = func(ctx context.Context, r play.Request) play.Reply {
			reply := h.do(ctx, r)
			result := play.Reply{Output: reply.Output, Failed: reply.Failed}
			if reply.Text != "" && action != play.Ran {
				result.Text = "See the instructions pane.\n"
			}
			return result
		}
	}
	if t.Exercise != play.Lesson {
		explainLessonCommand(wrapped)
	}
	return wrapped
}

// greet shows the opening text, unless the page already has this attempt's.
func (h *host) greet(ctx context.Context, d *play.Desk, actions play.Actions) {
	var offered []string
	for _, action := range []play.Action{play.Check, play.Hint, play.Solution, play.Submit, play.Back} {
		isUseless := action == play.Submit && !h.traits.ManualSubmit || action == play.Check && h.traits.Unchecked
		if actions[action] != nil && !isUseless {
			offered = append(offered, string(action))
		}
	}
	h.update(func(s *state) { s.Actions = offered })
	before, _, _ := h.current()
	resumed := before.Attempt == d.Dir() && len(before.Pane) > 0
	edited := before.Edition != h.edition.Text
	if resumed && !before.Guessing {
		if edited {
			h.showEditedText(ctx, actions)
		}
		h.showMovedStep(ctx, actions)
		return
	}
	if resumed && !edited {
		return
	}
	request := play.Request{Screen: browser}
	reply := actions[play.Task](ctx, request)
	guessing := false
	if actions[play.Intro] != nil && reply.Progress.Step == 0 {
		reply = actions[play.Intro](ctx, request)
		guessing = true
	}
	// Only Undo all starts an attempt after the guided steps. Their explanations still apply.
	undone := before.Checks > 0 && reply.Progress.Step > 0 && !edited
	h.update(func(s *state) {
		s.Attempt = d.Dir()
		s.Edition = h.edition.Text
		s.Guessing = guessing
		if undone {
			s.show(play.Reply{Text: "Your changes were undone, and the exercise starts again."})
		} else {
			s.Pane = nil
		}
		s.Checklist = nil
		s.CheckedAt = 0
		s.NoSolution = ""
		s.Progress = workspace.Progress{Hints: s.Hints}
		s.Delivered = false
		s.show(reply)
	})
}

// showEditedText replaces the text of a resumed attempt with the introduction and the current task, as they read now.
// The progress and the submission stay as they are.
func (h *host) showEditedText(ctx context.Context, actions play.Actions) {
	request := play.Request{Screen: browser}
	var texts []string
	for _, action := range []play.Action{play.Intro, play.Task} {
		if actions[action] == nil {
			continue
		}
		reply := actions[action](ctx, request)
		if reply.Progress.Solved { // the lesson cannot repeat its debrief, so the page keeps it
			return
		}
		texts = append(texts, reply.Text)
	}
	h.update(func(s *state) {
		// Without an edition, only the opening text can show an edit. If there was none, the hints are worth keeping.
		if s.Edition != "" || !slices.Contains(s.Pane, toHTML(texts[0])) {
			s.Pane = nil
		}
		s.Edition = h.edition.Text
		for _, text := range texts {
			if !slices.Contains(s.Pane, toHTML(text)) {
				s.show(play.Reply{Text: text})
			}
		}
	})
}

// showMovedStep shows the task of a lesson that has resumed at another step than the page has.
func (h *host) showMovedStep(ctx context.Context, actions play.Actions) {
	before, _, _ := h.current()
	if before.Step >= before.Steps {
		return
	}
	reply := actions[play.Task](ctx, play.Request{Screen: browser})
	if reply.Progress.Step != before.Step {
		h.update(func(s *state) { s.show(reply) })
	}
}

// poll notices a drill that is solved between commands.
func (h *host) poll(ctx context.Context) {
	for tick := time.Tick(time.Second); ctx.Err() == nil; <-tick {
		h.do(ctx, play.Request{Action: play.Ran, Words: []string{"kuberow"}})
	}
}

// do performs an action that the exercise has, and shows its reply.
func (h *host) do(ctx context.Context, r play.Request) play.Reply {
	before, shell, _ := h.current()
	if before.Guessing && r.Action != play.Guess { // the student skipped the guess
		h.do(ctx, play.Request{Action: play.Guess})
	}
	r.Screen = browser
	reply := shell.actions[r.Action](ctx, r)
	if isRestart(r, before.Progress) {
		h.update(func(s *state) { s.report(workspace.Restart) })
	}
	if shell.ctx.Err() != nil { // the action closed the shell
		return reply
	}
	if r.Action == play.Reset {
		h.update(func(s *state) { s.Attempt = "" })
		h.greet(ctx, shell.desk, shell.actions)
	}
	shown := reply
	if r.Action == play.Check && reply.Progress.Checks != nil && !reply.Progress.Solved { // the list has the result
		shown.Output = ""
	}
	var due bool
	h.update(func(s *state) {
		s.show(shown)
		// Other replies may only repeat an earlier result.
		if reply.Progress.Checks != nil && (r.Action == play.Check || h.traits.ManualSubmit) {
			s.CheckedAt = time.Now().Unix()
		}
		if h.isNewHint(r, reply, before.Pane) && s.Checks > 0 && !s.Solved {
			s.Hints++
			s.report(workspace.Hint)
		}
		if r.Action == play.Solution && reply.Progress.SawSolution && !s.Solved {
			s.report(workspace.Solution)
		}
		s.Guessing = false
		due = s.Solved && !s.Delivered && !h.traits.ManualSubmit
	})
	work := reply.Work
	if due && work == nil { // a solved lesson or drill submits itself, even after Ctrl-C
		work = shell.actions[play.Submit](shell.ctx, play.Request{Screen: browser}).Work
	}
	// A message about that would push the debrief out of view.
	if work != nil {
		if err := h.offer(work.File(h.student)); err != nil || r.Action == play.Submit {
			reply = submitted(err)
			h.update(func(s *state) { s.show(reply) })
		}
	}
	return reply
}

func (s *state) show(reply play.Reply) {
	if text := toHTML(reply.Output + reply.Text); text != "" && (s.Pane == nil || text != s.Pane[len(s.Pane)-1]) {
		s.Pane = append(s.Pane, text)
		size := 0
		for i, text := range slices.Backward(s.Pane[:len(s.Pane)-1]) {
			if size += len(text); size > maxPaneBytes {
				s.Pane = s.Pane[i+1:]
				break
			}
		}
	}
	p := reply.Progress
	if p.Steps == 0 && p.Checks == nil { // the reply does not report any
		return
	}
	s.Progress = workspace.Progress{
		Step: p.Step, Steps: p.Steps, Checks: len(p.Checks), Failing: p.Command, Hints: s.Hints, Solved: p.Solved,
	}
	s.NoSolution = p.NoSolution
	earlier := s.Checklist
	s.Checklist = nil
	for _, check := range p.Checks {
		listed := workspace.Check{Fact: check.Fact, Passed: check.Passed}
		if check.Passed {
			s.Passed++
		} else {
			s.Failing = cmp.Or(s.Failing, check.Fact)
			listed.Seen = readable(check.Seen)
		}
		s.Checklist = append(s.Checklist, listed)
	}
	if !slices.Equal(s.Checklist, earlier) {
		s.CheckedAt = time.Now().Unix()
	}
}

// await waits until a shell runs and the status has another version. The shell is nil if ctx ends first.
func (h *host) await(ctx context.Context, version string) (workspace.Status, *shell) {
	for {
		s, shell, changed := h.current()
		if shell != nil && s.Version != version {
			return s.Status, shell
		}
		select {
		case <-ctx.Done():
			return s.Status, nil
		case <-changed:
		}
	}
}

func (h *host) serveAction(w http.ResponseWriter, r *http.Request, s *shell) error {
	var request play.Request
	if err := json.NewDecoder(r.Body).Decode(&request); err != nil {
		return err
	}
	if s.actions[request.Action] == nil || request.Action == play.Ran {
		http.NotFound(w, r)
		return nil
	}
	reply := h.do(s.ctx, request)
	if request.Action != play.Submit || !h.traits.ManualSubmit {
		return nil
	}
	if reply.Failed { // the page must mark it as not sent
		return errors.New("your work could not be submitted; see the instructions pane")
	}
	after, _, _ := h.current()
	return json.NewEncoder(w).Encode(after.Submission)
}
