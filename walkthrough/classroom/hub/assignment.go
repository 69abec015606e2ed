package hub

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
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
	playgroundID   = 1
	maxSourceBytes = 16 << 20
)

// assignment is a row of its table, and what prepare derives from it.
type assignment struct {
	classdb.Assignment

	Title   string   `json:"-"`     // for the log and exports
	Label   string   `json:"title"` // for the pages, where the numbers of lessons would be out of order
	handout []byte   // Source without what students must not see
	grader  *lab.Lab // nil for the playground, and for practice

	exercise    exercise.Exercise
	files       fileSums // of Source
	checksum    string   // of files; unlike Source, it does not depend on how they were compressed
	labVersion  string   // changes with the files; empty unless it is a lab
	earlierText string   // see edition.go
}

func (a *assignment) setTitle(e exercise.Exercise) {
	a.Title = e.Title()
	if a.Exam {
		a.Title = "Exam: " + strings.TrimPrefix(a.Title, "Lab: ")
	}
	a.Label = strings.Replace(a.Title, "Lesson "+a.Name+": ", "Lesson: ", 1)
}

// builtIn returns the prepared assignment of a built-in exercise.
func builtIn(ctx context.Context, name exercise.Name) (*assignment, error) {
	a := &assignment{Assignment: classdb.Assignment{Kind: string(name.Kind), Name: name.ID}}
	return a, a.prepare(ctx)
}

// parseAssignment accepts the name of a built-in exercise, a folder, an archive or the URL of a Git repository.
func parseAssignment(ctx context.Context, text string) (*assignment, error) {
	name, ok, err := exercise.BuiltInName(ctx, text)
	if err != nil {
		return nil, err
	}
	if ok {
		return builtIn(ctx, name)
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

func fromSource(ctx context.Context, from string) (*assignment, error) {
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
	return fromArchive(ctx, filepath.Base(absolute), source)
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
	if info.Size() > maxSourceBytes {
		return nil, fmt.Errorf("it is larger than %d MB", maxSourceBytes>>20)
	}
	return os.ReadFile(from)
}

func fromArchive(ctx context.Context, name string, source []byte) (*assignment, error) {
	folder, err := archive.Read(ctx, name, source, exercise.Markers()...)
	if err != nil {
		return nil, err
	}
	return fromFolder(ctx, archive.TrimExtension(name), folder)
}

// fromFolder stores a teacher's own exercise as a zip file, which is what a workspace expects.
func fromFolder(ctx context.Context, name string, folder *archive.Folder) (*assignment, error) {
	source, err := folder.Zip()
	if err != nil {
		return nil, err
	}
	a := &assignment{Assignment: classdb.Assignment{Name: withoutSpaces(name), Source: source}}
	return a, a.prepare(ctx)
}

func withoutSpaces(name string) string { return strings.Join(strings.Fields(name), "-") }

// prepare validates an assignment, without running any of its commands. It detects the kind if that is empty.
func (a *assignment) prepare(ctx context.Context) error {
	e, err := a.open(ctx)
	if err != nil {
		return err
	}
	a.exercise = e
	a.Kind = string(e.Name().Kind)
	a.setTitle(e)
	if a.grader, err = e.Grader(); err != nil {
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
func (a *assignment) unpack(ctx context.Context) error {
	folder, err := archive.Read(ctx, a.Name+".zip", a.Source, exercise.Markers()...)
	if err != nil {
		return err
	}
	a.files = sumsOf(folder.Files)
	a.checksum = a.files.checksum()
	a.handout, err = a.exercise.Handout(a.Source)
	return err
}

func (a *assignment) open(ctx context.Context) (e exercise.Exercise, err error) {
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

// workFor returns what a container runs.
func (a *assignment) workFor(student string) (w workspace.Work, err error) {
	w = workspace.Work{Kind: a.Kind, Name: a.Name, Zip: a.handout, Student: student, EarlierText: a.earlierText}
	if a.Exam {
		w.Zip, err = a.grader.PackedForExam()
	}
	return w, err
}

func (h *hub) loadAssignments() error {
	rows, err := h.db.Assignments.All()
	if err != nil {
		return err
	}
	for _, row := range rows {
		a := &assignment{Assignment: row}
		h.assignments = append(h.assignments, a)
		err := a.prepareStored(h.ctx)
		if err == nil {
			err = a.acceptReplacedText(h.db.Assignments.EarlierText)
		}
		if err != nil {
			return fmt.Errorf("read the assignment %s: %w", a.Name, err)
		}
	}
	return nil
}

// publish shows a new or changed assignment to everyone.
func (h *hub) publish(a *assignment) {
	a.setTitle(a.exercise) // it may have become an exam
	h.mu.Lock()
	defer h.mu.Unlock()
	h.assignments = slices.Clone(h.assignments)
	if i := slices.IndexFunc(h.assignments, func(old *assignment) bool { return old.ID == a.ID }); i >= 0 {
		h.assignments[i] = a
	} else {
		h.assignments = append(h.assignments, a)
	}
	for _, s := range h.students {
		s.notify()
	}
}

// assignment returns nil for an unknown ID.
func (h *hub) assignment(id int64) *assignment {
	h.mu.Lock()
	defer h.mu.Unlock()
	if i := slices.IndexFunc(h.assignments, func(a *assignment) bool { return a.ID == id }); i >= 0 {
		return h.assignments[i]
	}
	return nil
}

// graded returns all assignments but the playground, which is the first, and the deleted ones.
func (h *hub) graded() []*assignment {
	h.mu.Lock()
	defer h.mu.Unlock()
	return slices.DeleteFunc(slices.Clone(h.assignments[1:]), func(a *assignment) bool { return a.Deleted })
}

func wake(c chan<- struct{}) {
	select {
	case c <- struct{}{}:
	default:
	}
}
