// Package syllabus reads a course's schedule file, which docs/class-reference.md describes.
//
// The built-in semester.yaml and workshop.yaml are the only source of the course's order. The hub assigns them,
// kuberow lesson follows the semester, and make generate copies both into docs/curriculum.md.
package syllabus

import (
	"embed"
	"strings"
	"sync"
)

//go:generate go test -vet=off -run TestCurriculumIsCurrent -update

//go:embed *.yaml
var files embed.FS

// Week is a week of a course, or a session of a workshop.
type Week struct {
	Label     string // such as "Week 3"
	Title     string
	Opens     Moment
	Reading   []Reading
	Exercises []Exercise
	Breaks    []Break `json:",omitempty"` // those just before it
}

// Reading is a text that students read.
type Reading struct {
	Title string `json:"title"`
	Link  string `json:"link"` // a URL, the name of a page of the manual, or empty
	Line  int    `json:"-"`
}

// InManual reports whether the link names a page of the manual.
func (r Reading) InManual() bool {
	return r.Link != "" && !strings.HasPrefix(r.Link, "https://") && !strings.HasPrefix(r.Link, "http://")
}

// Exercise is one assignment.
type Exercise struct {
	Name        string // as for kuberow class serve
	Opens, Due  Moment
	ExamMinutes int64 // 0 unless it is an exam
	Line        int   `json:"-"`
}

// BuiltIn returns the file of the schedule semester or workshop.
func BuiltIn(name string) (text []byte, found bool) {
	text, err := files.ReadFile(name + ".yaml")
	return text, err == nil
}

// Semester returns the twelve-week course. The caller must not change it.
var Semester = sync.OnceValue(func() []Week {
	text, _ := BuiltIn("semester")
	weeks, err := Parse("semester", text)
	if err != nil {
		panic(err) // the file is embedded, and tested
	}
	return weeks
})
