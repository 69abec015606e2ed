package manifestgrade

import (
	"cmp"
	"maps"
	"slices"
	"sync"

	"kuberow/internal/model/imagemodel"
)

// betweenSteps is the step of a guess that was made while no step ran.
const betweenSteps = -1

// maxGuesses bounds those of one kind in a step, so that pods which flood the log hide no other kind.
const maxGuesses = 2000

// A guessLog collects the distinct guesses of the simulator by step. Since the clock stands still during a step,
// what happens then is the step's doing.
type guessLog struct {
	mu     sync.Mutex
	step   int
	byStep map[int][]imagemodel.Guess

	full *guessLog // of the run that also had the hidden criteria's commands, if there was one
}

func newGuessLog() *guessLog {
	return &guessLog{step: betweenSteps, byStep: map[int][]imagemodel.Guess{}}
}

func (l *guessLog) enter(step int) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.step = step
}

func (l *guessLog) add(g imagemodel.Guess) {
	l.mu.Lock()
	defer l.mu.Unlock()
	alike := 0
	for _, earlier := range l.byStep[l.step] {
		if earlier == g {
			return
		}
		if earlier.Kind == g.Kind {
			alike++
		}
	}
	if alike < maxGuesses {
		l.byStep[l.step] = append(l.byStep[l.step], g)
	}
}

// during returns the guesses of a step that has ended.
func (l *guessLog) during(step int) []imagemodel.Guess {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.full != nil && step != betweenSteps {
		return l.full.during(step)
	}
	return slices.Clone(l.byStep[step])
}

// withHidden returns the log that also has the guesses of hidden criteria.
func (l *guessLog) withHidden() *guessLog { return cmp.Or(l.full, l) }

// where returns the guesses of some kinds, whenever they were made, apart from hidden criteria.
func (l *guessLog) where(kinds ...imagemodel.GuessKind) (guesses []imagemodel.Guess) {
	for _, step := range slices.Sorted(maps.Keys(l.byStep)) {
		for _, g := range l.byStep[step] {
			if slices.Contains(kinds, g.Kind) {
				guesses = append(guesses, g)
			}
		}
	}
	return guesses
}
