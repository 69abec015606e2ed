package lab

import (
	"cmp"
	"encoding/json"
	"fmt"
	"math"
	"slices"
	"strconv"

	"kuberow/walkthrough/classroom/internal/lms"
	"kuberow/walkthrough/classroom/internal/manifests"
)

// Result is one criterion of one student. It is worth Points + Fraction, which JSON shows as one number.
type Result struct {
	Criterion string  `json:"criterion"` // with the names in the lab's files, so the same for the whole class
	Points    int     `json:"points"`
	Passed    bool    `json:"passed"`
	Seen      string  `json:"seen"`
	Hint      string  `json:"hint,omitempty"`
	Fraction  float64 `json:"-"`

	Title      string `json:"title,omitempty"`      // Criterion with the student's names, if different
	CommonSeen string `json:"commonSeen,omitempty"` // Seen with the names in the lab's files, if different
	Review     string `json:"review,omitempty"`     // what to decide, if the criterion is undecided
	Remedy     string `json:"remedy,omitempty"`     // an entry of images that would decide it
	Details    string `json:"details,omitempty"`    // Seen as several lines, with their places in the manifests

	Manual  bool     `json:"manual,omitempty"`  // only a person can judge it
	Awarded *float64 `json:"awarded,omitempty"` // the points that the teacher gave
}

// Handin is the outcome for one submission.
type Handin struct {
	Student string   `json:"student"`
	Points  int      `json:"points"` // the whole part of Score; JSON has the exact value
	Results []Result `json:"results,omitempty"`
	Refused string   `json:"refused,omitempty"` // why it has no results
	Marks   marks    `json:"marks,omitempty"`   // only during grading: see copies.go

	File     string       `json:"file,omitempty"`
	Uploader lms.Uploader `json:"uploader,omitzero"`
	Copies   []string     `json:"copies,omitempty"` // the other students who submitted this cluster
	Notes    []string     `json:"notes,omitempty"`
	Unready  []string     `json:"unready,omitempty"` // the notes that say why a pod does not count as ready

	Findings []manifests.Finding `json:"findings,omitempty"`
	Grader   string              `json:"grader,omitempty"` // for manifests, the build and the lab's digest

	Commit string `json:"commit,omitempty"` // the one that counted at the deadline, and its date

	Override *Override `json:"override,omitempty"`
	Late     *Late     `json:"late,omitempty"`

	hiddenPoints float64 // that a student's check omits
	unreadable   string  // why there is no digest
	hasNamesake  bool
	digest       string // of the submitted files
	work         string // the digest and the student, as in the teacher's decisions
}

// round removes the error of binary fractions, so that 0.1 + 0.2 is 0.3 and three thirds are 1.
func round(points float64) float64 { return math.Round(points*1e4) / 1e4 }

func formatPoints(points float64) string { return strconv.FormatFloat(round(points), 'f', -1, 64) }

func (r Result) title() string { return cmp.Or(r.Title, r.Criterion) }

func (r Result) worth() float64 { return float64(r.Points) + r.Fraction }

func (r *Result) setWorth(points float64) {
	whole, fraction := math.Modf(points)
	r.Points = int(whole)
	r.Fraction = fraction
}

func (r Result) earned() float64 {
	if r.Awarded != nil {
		return *r.Awarded
	}
	if r.met() {
		return r.worth()
	}
	return 0
}

// Score returns the points that the submission earned. Undecided criteria have earned none yet.
func (h *Handin) Score() float64 {
	if h.Override != nil {
		return round(h.Override.Points)
	}
	if h.Results == nil {
		return float64(h.Points)
	}
	score := h.sum(Result.earned)
	if h.Late != nil && score > 0 {
		return round(score * (100 - h.Late.Percent) / 100)
	}
	return score
}

// Passed reports whether the submission was graded and meets every criterion that needs no person.
func (h *Handin) Passed() bool {
	return h.Results != nil && !slices.ContainsFunc(h.Results, func(r Result) bool { return !r.met() && !r.Manual })
}

func (h *Handin) maximum() float64 {
	if h.Override != nil {
		return round(h.Override.Maximum)
	}
	return h.sum(Result.worth)
}

// maximum is that of every submission that has one.
func (c *Class) maximum() (points float64) {
	for _, h := range c.Handins {
		points = cmp.Or(points, h.maximum())
	}
	return points
}

func (h *Handin) sum(points func(Result) float64) (total float64) {
	for _, r := range h.Results {
		total += points(r)
	}
	return round(total)
}

// Scale multiplies the points of all criteria, so that they add up to maximum.
func (c *Class) Scale(maximum float64) error {
	total := c.maximum()
	if total <= 0 && c.sample().Results != nil {
		return fmt.Errorf("cannot scale the scores, because the criteria add up to %s", plural(total, "point"))
	}
	for i := range c.Handins {
		h := &c.Handins[i]
		for n, r := range h.Results {
			h.Results[n].setWorth(r.worth() * maximum / total)
			if r.Awarded != nil {
				*r.Awarded *= maximum / total
			}
		}
		if h.Override != nil {
			h.Override.Points *= maximum / total
			h.Override.Maximum = maximum
		}
		h.Points = int(h.Score())
	}
	return nil
}

// The JSON forms shadow the integer Points with the exact value, and the first field to keep the order.
type (
	resultFields Result
	resultJSON   struct {
		Criterion *string `json:"criterion"`
		Points    float64 `json:"points"`
		*resultFields
	}
	handinFields Handin
	handinJSON   struct {
		Student *string  `json:"student"`
		Points  *float64 `json:"points"` // null unless it has a score
		*handinFields
	}
)

// MarshalJSON implements json.Marshaler.
func (r Result) MarshalJSON() ([]byte, error) {
	return json.Marshal(resultJSON{&r.Criterion, r.worth(), (*resultFields)(&r)})
}

// UnmarshalJSON implements json.Unmarshaler.
func (r *Result) UnmarshalJSON(text []byte) error {
	exact := resultJSON{&r.Criterion, 0, (*resultFields)(r)}
	err := json.Unmarshal(text, &exact)
	r.setWorth(exact.Points)
	return err
}

// MarshalJSON implements json.Marshaler.
func (h Handin) MarshalJSON() ([]byte, error) {
	exact := handinJSON{&h.Student, nil, (*handinFields)(&h)}
	if h.Override != nil || h.Refused == "" && !h.withheld() {
		exact.Points = new(h.Score())
	}
	return json.Marshal(exact)
}

// UnmarshalJSON implements json.Unmarshaler.
func (h *Handin) UnmarshalJSON(text []byte) error {
	var points float64
	err := json.Unmarshal(text, &handinJSON{&h.Student, &points, (*handinFields)(h)})
	h.Points = int(points)
	return err
}
