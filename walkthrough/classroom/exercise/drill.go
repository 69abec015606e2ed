package exercise

import (
	"context"
	"fmt"
	"strings"

	"kuberow/internal/base/archive"
	"kuberow/walkthrough/classroom/drill"
	"kuberow/walkthrough/classroom/lab"
)

var (
	drills      = drillLevel{name: "drill", title: "Drill"}.kind()
	adminDrills = drillLevel{name: "admin-drill", title: "Administration drill", admin: true}.kind()
)

// drillLevel is what differs between the two kinds of drill.
type drillLevel struct {
	name  Kind
	title string
	admin bool
}

func (l drillLevel) kind() kind {
	return kind{name: l.name, parse: l.parse, usage: string(l.name) + ":SEED", open: l.open}
}

// What separates a seed from the number of faults. An ID cannot use the form of a name, because a released class.db
// may hold a seed such as 7-faults-2. No seed has a comma.
const (
	faultsInName = "-faults-"
	faultsInID   = ",faults="
)

// parse accepts drill:SEED, drill-SEED and drill-SEED-faults-N.
func (l drillLevel) parse(text string) (string, bool) {
	if seed, ok := strings.CutPrefix(text, string(l.name)+":"); ok {
		return seed, true
	}
	rest, ok := strings.CutPrefix(text, string(l.name)+"-")
	isPath := strings.ContainsAny(text, `/\`) || archive.HasExtension(text)
	if !ok || isPath {
		return "", false
	}
	seed, faults := cutFaults(rest, faultsInName)
	if faults == 0 {
		return seed, true
	}
	return fmt.Sprint(seed, faultsInID, faults), true
}

// cutFaults returns 0 faults, which leaves their number to the seed, unless text ends with a valid one.
func cutFaults(text, separator string) (seed string, faults int) {
	for n := 1; n <= drill.MaxFaults; n++ {
		if seed, ok := strings.CutSuffix(text, fmt.Sprint(separator, n)); ok {
			return seed, n
		}
	}
	return text, 0
}

func (l drillLevel) open(_ context.Context, id string) (Exercise, error) {
	seed, faults := cutFaults(id, faultsInID)
	if err := CheckID(seed); err != nil {
		return nil, err
	}
	options := drill.Options{Seed: seed, Faults: faults, Admin: l.admin, Dir: "drill"}
	return drillExercise{level: l, id: id, options: options}, nil
}

type drillExercise struct {
	level   drillLevel
	id      string
	options drill.Options
}

func (e drillExercise) Name() Name { return Name{e.level.name, e.id} }

func (e drillExercise) Title() string {
	title := e.level.title + " " + e.options.Seed
	if e.options.Faults == 0 {
		return title
	}
	return fmt.Sprintf("%s (faults: %d)", title, e.options.Faults)
}

func (e drillExercise) Run(ctx context.Context, _ string) error { return drill.Run(ctx, e.options) }

func (e drillExercise) Grader() (*lab.Lab, error) {
	return lab.FromRubric(drill.Rubric(e.options.Name())), nil
}

func (e drillExercise) Handout([]byte) ([]byte, error) { return nil, nil }

func (e drillExercise) Edition() Edition { return Edition{} }

func (e drillExercise) Traits() Traits { return Traits{Polled: true, Unaided: drill.Unaided} }
