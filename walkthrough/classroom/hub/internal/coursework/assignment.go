package coursework

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"sync"

	"kuberow/internal/base/archive"
	"kuberow/walkthrough/classroom/exercise"
	"kuberow/walkthrough/classroom/hub/internal/classdb"
	"kuberow/walkthrough/classroom/hub/internal/tempfile"
	"kuberow/walkthrough/classroom/hub/workspace"
	"kuberow/walkthrough/classroom/lab"
)

const (
	// PlaygroundID is the ID of the first assignment, which every class has and nothing grades.
	PlaygroundID = 1
	// MaxSourceBytes limits the archive of a teacher's own exercise.
	MaxSourceBytes = 16 << 20
)

// Assignment is a row of its table, and what prepare derives from it. Once a Course has it, it never changes.
type Assignment struct {
	classdb.Assignment

	Title    string            `json:"-"`     // for the log and exports
	Label    string            `json:"title"` // for the pages, where the numbers of lessons would be out of order
	Exercise exercise.Exercise `json:"-"`
	Grader   *lab.Lab          `json:"-"` // nil for the playground, and for practice

	handout     []byte   // Source without what students must not see
	files       fileSums // of Source
	checksum    string   // of files; unlike Source, it does not depend on how they were compressed
	labVersion  string
	earlierText string // see edition.go
}

// LabVersion changes with the files. It is empty unless the assignment is a lab.
func (a *Assignment) LabVersion() string { return a.labVersion }

func (a *Assignment) setTitle(e exercise.Exercise) {
	a.Title = e.Title()
	if a.Exam {
		a.Title = "Exam: " + strings.TrimPrefix(a.Title, "Lab: ")
	}
	a.Label = strings.Replace(a.Title, "Lesson "+a.Name+": ", "Lesson: ", 1)
}

// BuiltIn returns the prepared assignment of a built-in exercise.
func BuiltIn(ctx context.Context, name exercise.Name) (*Assignment, error) {
	a := &Assignment{Assignment: classdb.Assignment{Kind: string(name.Kind), Name: name.ID}}
	return a, a.prepare(ctx)
}

// Parse accepts the name of a built-in exercise, a folder, an archive or the URL of a Git repository.
func Parse(ctx context.Context, text string) (*Assignment, error) {
	name, ok, err := exercise.BuiltInName(ctx, text)
	if err != nil {
		return nil, err
	}
	if ok {
		return BuiltIn(ctx, name)
	}
	a, err := fromSource(ctx, text)
	if exercise.NamesNothing(text, err) {
		return nil, exercise.NotFound(archive.Redact(text))
	}
	if err != nil {
		return nil, fmt.Errorf("assign %s: %w", archive.Redact(text), err)
	}
	return a, nil
}

func fromSource(ctx context.Context, from string) (*Assignment, error) {
	if _, err := os.Stat(from); err != nil && !errors.Is(err, fs.ErrPermission) { // no path, but perhaps a URL
		repository, err := archive.Open(ctx, from)
		if err != nil {
			return nil, err
		}
		return fromFolder(ctx, repository.Name, repository)
	}
	source, err := readSource(from)
	if err != nil {
		return nil, err
	}
	absolute, err := filepath.Abs(from)
	if err != nil {
		return nil, err
	}
	return FromArchive(ctx, filepath.Base(absolute), source)
}

// readSource reads an archive, or makes one of a folder without its hidden folders and links.
func readSource(from string) ([]byte, error) {
	info, err := os.Stat(from)
	if err != nil {
		return nil, err
	}
	if info.IsDir() {
		folder, err := archive.ReadDir(from)
		if err != nil {
			return nil, err
		}
		return folder.Zip()
	}
	if info.Size() > MaxSourceBytes {
		return nil, fmt.Errorf("it is larger than %d MB", MaxSourceBytes>>20)
	}
	return os.ReadFile(from)
}

// FromArchive returns the prepared assignment in an uploaded file.
func FromArchive(ctx context.Context, name string, source []byte) (*Assignment, error) {
	folder, err := archive.Read(ctx, name, source, exercise.Markers()...)
	if err != nil {
		return nil, err
	}
	return fromFolder(ctx, archive.TrimExtension(name), folder)
}

// fromFolder stores a teacher's own exercise as a zip file, which is what a workspace expects.
func fromFolder(ctx context.Context, name string, folder *archive.Folder) (*Assignment, error) {
	source, err := folder.Zip()
	if err != nil {
		return nil, err
	}
	a := &Assignment{Assignment: classdb.Assignment{Name: withoutSpaces(name), Source: source}}
	return a, a.prepare(ctx)
}

func withoutSpaces(name string) string { return strings.Join(strings.Fields(name), "-") }

// prepare validates an assignment, without running any of its commands. It detects the kind if that is empty.
func (a *Assignment) prepare(ctx context.Context) error {
	e, err := a.open(ctx)
	if err != nil {
		return err
	}
	a.Exercise = e
	a.Kind = string(e.Name().Kind)
	a.setTitle(e)
	if a.Grader, err = e.Grader(); err != nil {
		return err
	}
	if a.Source != nil {
		if err := a.unpack(ctx); err != nil {
			return err
		}
	}
	if e.Traits().ManualSubmit {
		a.labVersion = e.Edition().Text + " " + a.checksum
	}
	return nil
}

// unpack derives what depends on the teacher's files.
func (a *Assignment) unpack(ctx context.Context) error {
	folder, err := archive.Read(ctx, a.Name+".zip", a.Source, exercise.Markers()...)
	if err != nil {
		return err
	}
	a.files = sumsOf(folder.Files)
	a.checksum = a.files.checksum()
	a.handout, err = a.Exercise.Handout(a.Source)
	return err
}

func (a *Assignment) open(ctx context.Context) (e exercise.Exercise, err error) {
	if a.Source == nil {
		return openBuiltIn(ctx, exercise.Name{Kind: exercise.Kind(a.Kind), ID: a.Name})
	}
	if err := exercise.CheckID(a.Name); err != nil {
		return nil, err
	}
	err = tempfile.With(a.Name+".zip", a.Source, func(path string) (err error) {
		if a.Kind == "" {
			e, err = exercise.DetectToHost(ctx, path)
		} else {
			e, err = exercise.Load(ctx, exercise.Kind(a.Kind), path)
		}
		return err
	})
	return e, err
}

// parsedLessons caches built-in lessons by name, because each start and each preview of a schedule reads them all.
// The binary bounds their size.
var parsedLessons sync.Map

func openBuiltIn(ctx context.Context, name exercise.Name) (exercise.Exercise, error) {
	if cached, found := parsedLessons.Load(name); found {
		return cached.(exercise.Exercise), nil
	}
	e, err := exercise.Open(ctx, name)
	if err == nil && name.Kind == lessonKind {
		parsedLessons.Store(name, e)
	}
	return e, err
}

// WorkFor returns what a container runs.
func (a *Assignment) WorkFor(student string) (w workspace.Work, err error) {
	w = workspace.Work{Kind: a.Kind, Name: a.Name, Zip: a.handout, Student: student, EarlierText: a.earlierText}
	if a.Exam {
		w.Zip, err = a.Grader.PackedForExam()
	}
	return w, err
}
