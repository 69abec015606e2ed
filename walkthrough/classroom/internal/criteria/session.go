package criteria

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/jmoiron/sqlx"

	"kuberow/walkthrough/classroom/internal/manifests"
)

// A Session judges the criteria of a lab in their order, for one student's cluster.
type Session struct {
	Files manifests.Files // the student's, if they are graded

	standIns map[string]bool // the words whose object is only the closest
	criteria []Criterion
	named    named
	cluster  *cluster // as it was last read
	supposed supposition
}

// NewSession takes all criteria that will be judged, because later ones decide which object a criterion names.
func NewSession(all []Criterion) *Session {
	return &Session{criteria: all, named: named{}, standIns: map[string]bool{}}
}

// Blocked reports whether a criterion uses the word of an earlier one that found no object or port. It then fails, and
// gets [Session.NameClosest] instead of being run and judged.
func (s *Session) Blocked(c Criterion) (Observation, bool) {
	for _, word := range c.uses {
		if s.named[word] == nil {
			giver := slices.IndexFunc(s.criteria, func(other Criterion) bool { return other.As == word })
			wanted := search{forms: s.criteria[giver].Expect.forms}
			text := "This needs the " + wanted.kinds() + " that an earlier criterion did not find."
			return Observation{Failed: true, Lines: []Line{{Text: text}}}, true
		}
	}
	for _, word := range c.ports {
		if o := s.named[word]; o.port() == "" {
			return Observation{Failed: true, Lines: []Line{{Text: o.String() + " declares no port."}}}, true
		}
	}
	return Observation{}, false
}

// NameClosest gives the word of a blocked criterion its object, so that a missing object fails only its own users.
func (s *Session) NameClosest(ctx context.Context, db *sqlx.DB, c Criterion, replace func(string) string) (err error) {
	if c.As != "" {
		_, err = s.Judge(ctx, db, c, replace)
	}
	return err
}

// Replace puts the objects that criteria have named into a word of a command.
func (s *Session) Replace(word string) string { return s.named.replace(word, false) }

// Output returns what a criterion's last command must print.
func (s *Session) Output(c Criterion) Output {
	return Output{s.named.replace(c.Output.text, c.Output.isPattern), c.Output.isPattern}
}

// Judge compares what a criterion expects with a cluster, after replace has put the lab's names into its texts.
// The criterion passes if every outcome does. An error is the lab's or the grader's, never the student's.
func (s *Session) Judge(
	ctx context.Context, db *sqlx.DB, c Criterion, replace func(string) string,
) ([]Outcome, error) {
	if err := s.read(ctx, db); err != nil {
		return nil, err
	}
	j := judge{s.cluster, replace, s.named, &s.supposed, s.Files}
	if c.As == "" {
		return j.condition(c.Expect)
	}
	found, err := j.search(c.Expect.forms)
	if err != nil {
		return nil, err
	}
	free, err := s.freeCandidates(j, c, found.candidates)
	if err != nil {
		return nil, err
	}
	if err := s.preferFitting(j, c, free); err != nil {
		return nil, err
	}
	s.named[c.As] = nil
	if len(free) > 0 {
		found.candidates = free
		s.name(c.As, free[0])
	}
	return []Outcome{found.some()}, nil
}

// name gives a word its object, which an earlier word loses if it was only the closest there.
func (s *Session) name(word string, c candidate) {
	for other, o := range s.named {
		if s.standIns[other] && o.isSame(c.Object) {
			s.named[other] = nil
		}
	}
	s.named[word] = c.Object
	s.standIns[word] = !c.ok()
}

// freeCandidates keeps two words from sharing an object that does not match both. If no candidate matches, it drops
// those that another word has, and those that are the only match for a later one.
func (s *Session) freeCandidates(j judge, giver Criterion, candidates []candidate) ([]candidate, error) {
	if len(candidates) == 0 || candidates[0].ok() {
		return candidates, nil
	}
	taken := slices.Collect(maps.Values(s.named))
	isUnknown := func(word string) bool { return s.named[word] == nil }
	for _, c := range s.criteria {
		_, wasJudged := s.named[c.As]
		if c.As == "" || c.As == giver.As || wasJudged || c.Hidden && !giver.Hidden || slices.ContainsFunc(c.uses, isUnknown) {
			continue
		}
		found, err := j.search(c.Expect.forms)
		if err != nil {
			return nil, err
		}
		if matching := found.filter(candidate.ok); len(matching) == 1 {
			taken = append(taken, matching[0].Object)
		}
	}
	isTaken := func(c candidate) bool { return slices.ContainsFunc(taken, c.isSame) }
	return slices.DeleteFunc(slices.Clone(candidates), isTaken), nil
}

// read keeps the objects until the cluster changes, since most criteria have no commands between them.
func (s *Session) read(ctx context.Context, db *sqlx.DB) error {
	var revision int64
	if err := db.GetContext(ctx, &revision, `SELECT current_revision FROM store`); err != nil {
		return fmt.Errorf("read the cluster's revision: %w", err)
	}
	if s.cluster != nil && s.cluster.db == db && s.cluster.revision == revision {
		return nil
	}
	var manifests, withEvents bool
	for _, c := range s.criteria {
		for _, e := range c.Expect.Expectations() {
			manifests = e.options.Manifests
			withEvents = withEvents || e.Kind == "Event"
		}
	}
	objects, err := readObjects(ctx, db, withEvents, manifests)
	if err != nil {
		return err
	}
	s.cluster = &cluster{db, revision, objects}
	return nil
}

// preferFitting moves to the front, of the closest candidates, the one with which later criteria earn most.
// Otherwise the alphabet would decide whether a student's application or their database is meant.
func (s *Session) preferFitting(j judge, c Criterion, candidates []candidate) error {
	tied := 0
	for tied < len(candidates) && byFit(candidates[tied].comparison, candidates[0].comparison) == 0 {
		tied++
	}
	if tied < 2 {
		return nil
	}
	j.named = maps.Clone(s.named)
	points := make([]float64, tied)
	for i := range points {
		j.named[c.As] = candidates[i].Object
		var err error
		if points[i], err = s.pointsOfUsers(j, c); err != nil {
			return err
		}
	}
	best := slices.Index(points, slices.Max(points))
	candidates[0], candidates[best] = candidates[best], candidates[0]
	return nil
}

// pointsOfUsers sums the points of the criteria that use a giver's word, as far as expect decides them now.
// Hidden criteria have no say in a visible one, so that the student's check finds the same object as the teacher.
func (s *Session) pointsOfUsers(j judge, giver Criterion) (points float64, err error) {
	isUnknown := func(word string) bool { return j.named[word] == nil }
	for _, c := range s.criteria {
		hasSay := slices.Contains(c.uses, giver.As) && c.Hidden == giver.Hidden
		if !hasSay || c.Expect == nil || slices.ContainsFunc(c.uses, isUnknown) {
			continue
		}
		outcomes, err := j.condition(c.Expect)
		if err != nil {
			return 0, err
		}
		if passed(outcomes) {
			points += c.Points
		}
	}
	return points, nil
}
