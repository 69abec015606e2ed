package manifestgrade

import (
	"context"
	"math"
	"slices"

	"github.com/jmoiron/sqlx"

	"kuberow/internal/base/screen"
	"kuberow/internal/model/imagemodel"
	"kuberow/simulator"
	"kuberow/walkthrough/classroom/internal/criteria"
	"kuberow/walkthrough/classroom/internal/manifests"
	"kuberow/walkthrough/classroom/play"
)

// Lab is the part of a lab that decides how manifests are graded. All students get the same one.
type Lab struct {
	Name     string
	Nodes    int // 0 for the default
	Parsing  manifests.Options
	Images   imagemodel.Descriptions
	Names    play.Names // each is a query
	Steps    []Step
	Criteria []criteria.Criterion
	Parts    []Part
	Release  string // of the charts
	Query    string // grade.sql, if any; the marks follow from the steps that it mentions

	// RunQuery returns the rows of Query. It is nil if the lab has no query.
	RunQuery func(context.Context, *sqlx.DB) ([]Result, error)
	// WithFiles calls do while the lab's starter files are in the desk's directory.
	WithFiles func(d *play.Desk, do func() error) error
}

// descriptionOf returns nil unless the lab states an image's ports for all containers.
func (l *Lab) descriptionOf(image string) *imagemodel.Description {
	if d := simulator.DescriptionOf(image, l.Images); d != nil && !d.Varies() {
		return d
	}
	return nil
}

func (l *Lab) hidesCommands() bool {
	return slices.ContainsFunc(l.Criteria, func(c criteria.Criterion) bool { return c.Hidden && c.Run != nil })
}

func (l *Lab) hasCommands() bool {
	runs := func(c criteria.Criterion) bool { return !c.Hidden && c.Run != nil }
	return l.Steps != nil || slices.ContainsFunc(l.Criteria, runs)
}

// preparation returns the lab without its criteria, whose commands may break things on purpose.
func (l *Lab) preparation() *Lab {
	reduced := *l
	reduced.Criteria = nil
	return &reduced
}

// criterionOf returns nil for a row of the query.
func (l *Lab) criterionOf(r Result) *criteria.Criterion {
	if i := slices.IndexFunc(l.Criteria, func(c criteria.Criterion) bool { return c.Name == r.Criterion }); i >= 0 {
		return &l.Criteria[i]
	}
	return nil
}

// Result is the outcome of a criterion of lab.yaml, or a row of the query.
type Result struct {
	Criterion string
	Points    float64 // what it is worth, even if it failed
	Passed    bool
	Seen      string
	Details   string // Seen as several lines, with their places in the manifests
	Hint      string
	Review    string // if the result is undecided, what the teacher must decide
	Remedy    string // an entry of images that would decide it, if there is one
}

// scoreOf rounds the sum, so that the error of binary fractions cannot decide between two trials.
func scoreOf(results []Result) (score float64) {
	for _, r := range results {
		if r.Passed {
			score += r.Points
		}
	}
	return math.Round(score*1e4) / 1e4
}

// excerpt shortens a text whose length a submission controls.
func excerpt(text string) string { return screen.Cut(text, 300) }
