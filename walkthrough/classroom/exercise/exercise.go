// Package exercise gives lessons, labs, drills and scenarios one interface, and one parser for their names. The class
// hub and kuberow lab grade know an exercise only through this package. See README.md for the design.
package exercise

import (
	"context"
	"fmt"

	"kuberow/walkthrough/classroom/lab"
)

// Exercise is work that a student can be assigned. Opening one validates it, and runs none of its commands.
type Exercise interface {
	Name() Name
	// Title includes the kind, as in "Lab: Repair the shop".
	Title() string
	// Run starts or resumes the exercise on the standard streams, and returns when the student leaves its shell.
	// It trusts the exercise's commands, so it belongs in a student's container.
	Run(ctx context.Context, student string) error
	// Grader returns what grades the submissions. It returns nil and no error if the kind is never graded.
	Grader() (*lab.Lab, error)
	// Handout returns what students get of the zip file that the exercise was loaded from.
	Handout(source []byte) ([]byte, error)
	Edition() Edition
	Traits() Traits
}

// Traits are the differences between kinds that the page of a class has to know.
type Traits struct {
	// ManualSubmit means that the student decides when to check and submit, with kuberow lab check and lab submit.
	// Otherwise the exercise reports when it is solved, and returns its work for the action play.Submit.
	ManualSubmit bool
	// Polled means that the exercise can become solved between two commands.
	Polled bool
	// Unaided names the criterion that fails, with all points, if the student views the solution. It may be empty.
	Unaided string
	// SecretAnswers means that the handout lacks the answers, which an exam needs.
	SecretAnswers bool
	// Unchecked means that students cannot check their work, so a score after each submission would let them guess.
	Unchecked bool
}

// Open returns a built-in exercise.
func Open(ctx context.Context, name Name) (Exercise, error) {
	k := find(name.Kind)
	if k == nil || k.open == nil {
		return nil, fmt.Errorf("this kuberow has no built-in exercises of the kind %q", name.Kind)
	}
	return k.open(ctx, name.ID)
}

// Load reads a teacher's own exercise of a known kind from a folder, an archive or a Git repository.
func Load(ctx context.Context, of Kind, from string) (Exercise, error) {
	k := find(of)
	if k == nil || k.load == nil {
		return nil, fmt.Errorf("this kuberow cannot read exercises of the kind %q", of)
	}
	return k.load(ctx, from)
}

// Catalog returns the built-in exercises that can be listed. [Parse] accepts the ID of each.
func Catalog(ctx context.Context) ([]Exercise, error) {
	var all []Exercise
	for _, k := range kinds {
		if k.list == nil {
			continue
		}
		some, err := k.list(ctx)
		if err != nil {
			return nil, err
		}
		all = append(all, some...)
	}
	return all, nil
}
