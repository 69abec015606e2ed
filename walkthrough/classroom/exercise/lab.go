package exercise

import (
	"context"
	"fmt"
	"io"
	"io/fs"
	"slices"
	"strings"

	"kuberow/internal/base/screen"
	"kuberow/walkthrough/classroom/lab"
)

const labKind Kind = "lab"

var labs = kind{
	name:   labKind,
	parse:  parseLab,
	usage:  "a lab (" + strings.Join(lab.Names(), ", ") + ")",
	open:   openLab,
	list:   listLabs,
	marker: taskFile,
	load:   loadLab,
}

const taskFile = "task.md"

func parseLab(text string) (string, bool) { return text, slices.Contains(lab.Names(), text) }

func openLab(_ context.Context, name string) (Exercise, error) {
	l, err := lab.OpenBuiltIn(name)
	if err != nil {
		return nil, err
	}
	return newLabExercise(l)
}

func listLabs(ctx context.Context) ([]Exercise, error) {
	var list []Exercise
	for _, name := range lab.Names() {
		e, err := openLab(ctx, name)
		if err != nil {
			return nil, err
		}
		list = append(list, e)
	}
	return list, nil
}

func loadLab(ctx context.Context, from string) (Exercise, error) {
	l, err := lab.OpenSource(ctx, from) // returns a lab with the error if the files were read
	if l != nil && !hasFile(l, taskFile) {
		return nil, notALab{err}
	}
	if err != nil {
		return nil, err
	}
	return newLabExercise(l)
}

func newLabExercise(l *lab.Lab) (Exercise, error) {
	packed, err := l.Packed()
	if err != nil {
		return nil, err
	}
	return labExercise{lab: l, packed: packed}, nil
}

// notALab is the error for a source without a task.
type notALab struct{ error }

func (notALab) Unwrap() error { return fs.ErrNotExist }

func hasFile(l *lab.Lab, name string) bool {
	included, omitted := l.Contents()
	matches := func(entry string) bool { return entry == name || strings.HasPrefix(entry, name+" (") }
	return slices.ContainsFunc(slices.Concat(included, omitted), matches)
}

type labExercise struct {
	lab    *lab.Lab
	packed []byte
}

func (e labExercise) Name() Name { return Name{labKind, e.lab.Name} }

func (e labExercise) Title() string { return "Lab: " + e.lab.Title() }

func (e labExercise) Run(ctx context.Context, student string) error {
	return e.lab.Work(ctx, student, screen.Screen{}, io.Discard)
}

func (e labExercise) Grader() (*lab.Lab, error) {
	if e.lab.CanGrade() {
		return e.lab, nil
	}
	lacks := "no grade.sql; use the teacher's copy, because a packed lab omits it"
	if e.lab.Handout {
		lacks = "only the criteria that students get; use the teacher's copy"
	}
	if e.lab.Manifests {
		return nil, fmt.Errorf("%s has %s; students run kuberow lab check LAB FOLDER", e.lab.Name, lacks)
	}
	return nil, fmt.Errorf("%s has %s", e.lab.Name, lacks)
}

// Handout omits the answers, as kuberow lab pack does.
func (e labExercise) Handout([]byte) ([]byte, error) {
	if e.lab.Manifests {
		return nil, lab.ErrManifests
	}
	if e.lab.HasManualCriteria() {
		return nil, fmt.Errorf("%s has a manual criterion, which a hosted class cannot decide; "+
			"remove it, and override the scores instead", e.lab.Name)
	}
	return e.packed, nil
}

// Edition has no identity, because a lab's cluster is kept through any edit.
func (e labExercise) Edition() Edition { return Edition{Text: e.lab.Digest()} }

func (e labExercise) Traits() Traits {
	checked := (e.lab.Check || hasFile(e.lab, "check.sql")) && !e.lab.HasHiddenCriteria()
	return Traits{ManualSubmit: true, SecretAnswers: true, Unchecked: !checked}
}
