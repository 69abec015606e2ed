package lesson

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"time"

	"kuberow/internal/base/screen"
	"kuberow/walkthrough/classroom/play"
)

// A student's attempt runs in the configuration directory, and its position is saved after every command.
// It can therefore be resumed however the process exited.

// savedAttempt is the content of attempt.json.
type savedAttempt struct {
	dir string

	Lesson   string            `json:"lesson"`
	Identity string            `json:"identity"` // of the exercise in which the position is valid
	Checksum string            `json:"checksum"` // of the lesson's text; d44d064 and d4a9d98 know no identity
	Time     time.Time         `json:"time"`
	Seed     string            `json:"seed"`
	Guess    string            `json:"guess"`
	Step     int               `json:"step"`
	Typed    int               `json:"typed"`
	Strayed  bool              `json:"strayed"`
	Solved   bool              `json:"solved"`
	Hints    map[int]int       `json:"hints"`
	Names    map[string]string `json:"names"`
	Begun    map[string]string `json:"exerciseNames"`
	Files    map[string]string `json:"files"`

	ExerciseStart int64 `json:"exerciseStart"`
	SawSolution   bool  `json:"sawSolution"`
	Reached       int   `json:"reached,omitempty"`
}

const attemptFile play.StateFile = "attempt.json"

// attemptsDir returns the parent directory of all attempts, or "" if it cannot be created.
func attemptsDir() string {
	home, _ := play.AttemptsHome(attemptsName) // open warns about it
	return home
}

const attemptsName = "attempts"

// id distinguishes a teacher's lesson from a built-in one with the same folder name.
func (l *Lesson) id() string { return cmp.Or(l.source, l.Name) }

func (a *Attempt) state() savedAttempt {
	s := savedAttempt{
		Lesson: a.id(), Identity: a.identity, Checksum: a.checksum, Time: time.Now(), Seed: a.seed,
		Guess: a.guess, Step: a.step, Typed: a.typed, Strayed: a.strayed, Solved: a.solved, Hints: a.hints,
		Names: a.names.Words(), Files: a.unpacked,
		ExerciseStart: a.exerciseStart, SawSolution: a.sawSolution, Reached: a.reached,
	}
	if a.begun != nil {
		s.Begun = a.begun.Words()
	}
	return s
}

func (a *Attempt) save() error { return attemptFile.Write(a.Desk.Dir(), a.state()) }

// savedAttempts returns the readable attempts that no other terminal has open, the most recent first.
func savedAttempts(home string) (all []savedAttempt) {
	for _, dir := range play.ClosedAttempts(home) {
		s := savedAttempt{dir: dir}
		if attemptFile.Read(dir, &s) == nil {
			all = append(all, s)
		}
	}
	slices.SortFunc(all, func(a, b savedAttempt) int { return b.Time.Compare(a.Time) })
	return all
}

// OpenDataDirs returns the data directories of the lessons that are open in some terminal.
func OpenDataDirs() (dirs []string) {
	progress, err := progressFile()
	if err != nil {
		return nil
	}
	all, _ := play.ListAttempts(filepath.Join(filepath.Dir(progress), attemptsName)) // an unreadable one is of no use
	for _, a := range all {
		if a.Open {
			dirs = append(dirs, filepath.Join(a.Dir, clusterDir))
		}
	}
	return dirs
}

// canResume reports whether the saved position is one of this lesson.
func (l *Lesson) canResume(s savedAttempt) bool {
	exercise := len(l.steps) - 1
	if l.changedSince(s) || s.Step < 0 || s.Step > exercise || s.Typed < 0 {
		return false
	}
	return s.Step == exercise || s.Typed < len(l.steps[s.Step].commands)
}

// keeps reports whether an attempt outlives its shell.
// The position does not show whether it holds work, because a student can create objects before the first step.
// A host stops lessons at any time, so it also keeps a solved one.
func (l *Lesson) keeps(ctx context.Context, s savedAttempt) bool {
	return l.canResume(s) && (play.Hosted(ctx) || !s.Solved)
}

// resume restarts the cluster of a saved attempt.
func (l *Lesson) resume(ctx context.Context, s savedAttempt, on screen.Screen) (*Attempt, error) {
	var desk *play.Desk
	s, err := l.rewind(ctx, s)
	if err == nil {
		desk, err = play.Open(ctx, l.options(s.dir))
	}
	if err != nil {
		return nil, fmt.Errorf("resume lesson %d: %w; pass --reset to start it over", l.Number, err)
	}
	a := &Attempt{
		Lesson: l, Desk: desk, home: filepath.Dir(s.dir), seed: s.Seed, on: on, guess: s.Guess, unpacked: s.Files,
		names: l.Names.Restore(s.Names, desk.Databases()...),
		step:  s.Step, typed: s.Typed, strayed: s.Strayed, hints: s.Hints, facts: make([]fact, len(l.Checks)),
		exerciseStart: s.ExerciseStart, sawSolution: s.SawSolution, solved: s.Solved, reached: s.Reached,
	}
	if s.Begun != nil || s.Step > 0 { // otherwise the lesson may still wait for a guess
		a.begun = l.Names.Restore(s.Begun)
	}
	if _, _, err := a.lastWrite(ctx); err != nil {
		return nil, errors.Join(err, desk.Close())
	}
	if a.exercising() {
		facts, _ := a.ask(ctx) // the next command reports a failure, in a shell where the student can undo its cause
		copy(a.facts, facts)
	}
	return a, nil
}
