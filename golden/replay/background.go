package replay

import (
	"context"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"kuberow/golden/internal/recording"
	"kuberow/golden/wire"
	"kuberow/internal/base/lazyregexp"
	"kuberow/internal/base/screen"
	"kuberow/internal/base/shellword"
)

// A job is a command that ends in &. It runs until the end of the file, with a proxy, a kubeconfig and a log of its
// own. Its writes count for the step during which they happen.
type job struct {
	deaf
	step  *recording.Step
	pid   string // as the shell knows it
	log   string
	began time.Time
	stop  func()

	exited   bool
	starting bool // it may yet send its first request

	mu      sync.Mutex
	paths   map[string]bool // that it has read
	newPath bool            // since the last call of take: a controller that is starting reads before it writes
	writing int
	writes  []string // likewise; their methods and paths
}

func (s *session) startJob(ctx context.Context, step *recording.Step) error {
	dir, err := os.MkdirTemp(s.temp, "job-")
	if err != nil {
		return err
	}
	j := &job{step: step, log: filepath.Join(dir, "output"), began: time.Now(), starting: true, paths: map[string]bool{}}
	if err := os.WriteFile(j.log, nil, 0o600); err != nil {
		return err
	}
	o := &observer{run: s.run, home: s.home, background: true, compares: j.collects}
	proxy, env, err := s.openBackground(dir, witnesses{o, j})
	if err != nil {
		return err
	}
	stopped := make(chan struct{})
	go limitLog(j.log, stopped)
	j.stop = func() {
		close(stopped)
		_ = proxy.Close() // its listeners have nothing to flush
		s.contacted = s.contacted || proxy.Used()
	}
	s.jobs = append(s.jobs, j)
	// The shell itself starts the command, so that $! and wait work. Appending lets limitLog empty the file.
	command := "{ " + expandLine(step.Runnable(), proxy.Address()) + "\n} >>" + quotePath(j.log) + " 2>&1"
	var output string
	if _, err = s.shell.ask(ctx, switchVariables(s.kubeconfig.env, env)); err == nil {
		output, _, err = s.shell.run(ctx, command)
	}
	if err == nil {
		j.pid, err = s.shell.ask(ctx, switchVariables(env, s.kubeconfig.env)+watchLatestJob)
	}
	if err != nil {
		return s.cannotRun(ctx, step, output, err)
	}
	if !step.Setup {
		s.run.End("", 0)
	}
	return nil
}

// switchVariables returns commands that lead from one environment to another, except in what a command has changed.
func switchVariables(from, to []string) (commands string) {
	for _, variable := range to {
		name, value, _ := strings.Cut(variable, "=")
		i := slices.IndexFunc(from, func(other string) bool { return strings.HasPrefix(other, name+"=") })
		if i >= 0 && !slices.Contains(from, variable) {
			was := shellword.Quote(from[i][len(name)+1:])
			commands += fmt.Sprintf("case ${%[1]s-} in %s) %[1]s=%[3]s;; esac\n", name, was, shellword.Quote(value))
		}
	}
	return commands
}

const (
	pollInterval = 250 * time.Millisecond
	quietKnown   = time.Second      // without a write, once the writes are as expected
	quietUnknown = 3 * time.Second  // likewise in the first run of an update, which cannot know what to expect
	quietGiveUp  = 10 * time.Second // without a write, while they are not as recorded
	loopTime     = 10 * time.Second // of writing, between checks for a hot loop
	// startTimeout is how long a background command may take to send its first request, for example to compile itself.
	startTimeout = time.Minute
)

// awaitControllers waits until the background commands have finished reacting to a step.
func (s *session) awaitControllers(ctx context.Context, step *recording.Step) error {
	began := time.Now()
	checked := began
	var idle time.Duration
	isController := func(j *job) bool { return !j.step.Setup && !j.exited }
	for slices.ContainsFunc(s.jobs, isController) && idle < quietGiveUp {
		activity, err := s.pollControllers(ctx, step)
		if err != nil {
			return err
		}
		idle += pollInterval
		if activity != "" {
			idle = 0
		}
		if activity != "" && time.Since(began) > patienceOfStep {
			return fmt.Errorf("the background commands did not stop within %s; the last sent %s", patienceOfStep, activity)
		}
		if time.Since(checked) > loopTime {
			if err := s.run.HotLoop(s.file, step); err != nil {
				return err
			}
			checked = time.Now()
		}
		if idle >= quietKnown && s.hasConverged(idle) {
			break
		}
	}
	return s.run.HotLoop(s.file, step)
}

func (s *session) hasConverged(idle time.Duration) bool {
	if s.learned != nil {
		if _, complete := s.learned.BackgroundState(s.run); complete {
			return true
		}
	}
	if s.Update && idle < quietUnknown {
		return false
	}
	expected, complete := s.file.BackgroundState(s.run)
	return complete || !expected
}

// pollControllers waits for one interval, and returns what a background command did in it, or "".
func (s *session) pollControllers(ctx context.Context, step *recording.Step) (activity string, err error) {
	if err := sleep(ctx, pollInterval); err != nil {
		return "", err
	}
	s.pacer.settleBriefly(ctx)
	for _, j := range s.jobs {
		if j.step.Setup || j.exited {
			continue
		}
		if err := s.checkExit(ctx, j); err != nil {
			return "", err
		}
		writes, busy := j.take()
		if j.starting && time.Since(j.began) > startTimeout {
			j.starting = false
			fmt.Fprintf(s.Out, "Line %d sent no request within %s. If it is no client, start it with \"!\".\n",
				j.step.Line, startTimeout)
		}
		if busy || j.starting && !j.exited {
			activity = "a new request"
		}
		for _, route := range writes {
			if !s.file.Ignores(step, route) {
				activity = screen.Plain(route)
			}
		}
	}
	return activity, nil
}

// take returns the writes since the last call. busy reports other signs that more will follow.
func (j *job) take() (writes []string, busy bool) {
	j.mu.Lock()
	defer j.mu.Unlock()
	writes = j.writes
	busy = j.newPath || j.writing > 0
	j.starting = j.starting && len(j.paths) == 0
	j.writes = nil
	j.newPath = false
	return writes, busy
}

var (
	// routine matches the paths of leader election and Events, which a controller writes on its own schedule.
	routine = lazyregexp.New(
		`^/(api/v1|apis/(events|coordination)\.k8s\.io/\w+)/namespaces/[^/]+/(events|leases)(/[^/]+)?$`)
	review = lazyregexp.New(`/apis/(authentication|authorization)\.k8s\.io/.*reviews$`)
)

// collects reports whether a request belongs in the recording.
func (j *job) collects(e *wire.Exchange) bool {
	read := e.Method == http.MethodGet || e.Method == http.MethodHead || e.Method == http.MethodOptions
	return !j.step.Setup && !read && !review().MatchString(e.Path()) && !routine().MatchString(e.Path())
}

// Began implements wire.Witness.
func (j *job) Began(e *wire.Exchange) {
	j.mu.Lock()
	defer j.mu.Unlock()
	if j.collects(e) {
		j.writing++
	}
	if !j.paths[e.Path()] && !routine().MatchString(e.Path()) {
		j.paths[e.Path()] = true
		j.newPath = true
	}
}

// Ended implements wire.Witness.
func (j *job) Ended(e *wire.Exchange) {
	j.mu.Lock()
	defer j.mu.Unlock()
	if j.collects(e) {
		j.writing--
		j.writes = append(j.writes, e.Method+" "+e.Path())
	}
}
