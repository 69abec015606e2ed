package lab

import (
	"context"
	"time"
)

// Students is what the teacher states about a folder of manifests.
type Students string

// The values of --students.
const (
	Unstated  Students = "" // a folder that could be either is refused
	One       Students = "one"
	Many      Students = "many"
	likeliest Students = "likeliest"
)

// Grading has the teacher's choices. Only Timeout is required.
type Grading struct {
	Timeout     time.Duration       // for each submission
	Progress    func(done, all int) // is called after each
	Gradebook   *Gradebook
	Decisions   *Decisions
	Cache       *Cache
	Students    Students
	Deadline    time.Time // for commits
	LatePenalty float64   // in percent for each day
	Feedback    bool      // the students will see the results, after [Lab.Hide]
}

// Grade grades the submissions in a file, folder or archive, each within a time limit.
// Use [Class.Err] to learn whether the checker worked.
func (l *Lab) Grade(ctx context.Context, path string, each time.Duration) (*Class, error) {
	return l.gradeClass(ctx, path, Grading{Timeout: each, Students: likeliest})
}

// GradeWith is [Lab.Grade] with the teacher's choices. It checks the decisions first, and [Lab.Decide] applies them.
func (l *Lab) GradeWith(ctx context.Context, path string, g Grading) (*Class, error) {
	return l.gradeClass(ctx, path, g)
}
