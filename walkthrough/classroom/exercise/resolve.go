package exercise

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path"
	"slices"
	"strings"

	"kuberow/internal/base/archive"
	"kuberow/walkthrough/classroom/lab"
	"kuberow/walkthrough/classroom/scenario/format"
)

// BuiltInName returns the built-in exercise that an argument names, or false if the argument is a path or a URL.
// ./X is always a path. X alone is an error if it could mean either exercise, so that the wrong one is never graded.
func BuiltInName(ctx context.Context, text string) (Name, bool, error) {
	name, ok := parse(text)
	if ok && holdsExercise(ctx, text) {
		return Name{}, false, lab.AmbiguousName(text)
	}
	return name, ok, nil
}

// DetectToHost reads a teacher's own exercise of any kind for the hub.
func DetectToHost(ctx context.Context, from string) (Exercise, error) {
	return detect(ctx, from, lessonKind)
}

// OpenToGrade returns the exercise that an argument of kuberow lab grade names.
func OpenToGrade(ctx context.Context, text string) (Exercise, error) {
	if _, dir := format.Split(text); dir != "." { // SOURCE#PATH
		return loadScenario(ctx, text)
	}
	name, builtIn, err := BuiltInName(ctx, text)
	if err != nil {
		return nil, err
	}
	if builtIn {
		return Open(ctx, name)
	}
	own, err := detect(ctx, text, labKind)
	if NamesNothing(text, err) {
		return nil, NotFound(archive.Redact(text))
	}
	return own, err
}

// NamesNothing reports whether reading a source failed with err because it is neither a path nor a Git URL.
func NamesNothing(source string, err error) bool {
	_, statErr := os.Stat(source)
	missing := errors.Is(statErr, fs.ErrNotExist)
	return missing && (errors.Is(err, archive.ErrNotFound) || errors.Is(err, fs.ErrNotExist))
}

// detect reads a source as the first kind that can grade it, starting with preferred.
func detect(ctx context.Context, from string, preferred Kind) (Exercise, error) {
	ctx = archive.DownloadOnce(ctx)
	shown := archive.Redact(from)
	others := slices.DeleteFunc(slices.Clone(kinds), func(k kind) bool { return k.name == preferred || k.load == nil })
	var mistake error
	missing := map[string]error{} // by marker
	for _, k := range slices.Insert(others, 0, *find(preferred)) {
		e, err := k.load(ctx, from)
		if err == nil {
			_, err = e.Grader()
		}
		switch {
		case err == nil:
			return e, nil
		case errors.Is(err, archive.ErrNotFound): // no other kind can read it either
			return nil, fmt.Errorf("%s is %w", shown, archive.ErrNotFound)
		case errors.Is(err, archive.ErrCollectionTooLarge): // no other kind has a larger limit
			return nil, fmt.Errorf("%w; check that this is the right folder", err)
		case errors.Is(err, fs.ErrNotExist):
			missing[k.marker] = err
		default:
			mistake = cmp.Or(mistake, err)
		}
	}
	// Each kind's error assumes that the source is of that kind. Only the files can tell.
	folder, err := archive.Open(ctx, from, Markers()...)
	switch {
	case errors.Is(err, archive.ErrTooLarge):
		return nil, fmt.Errorf("read %s: %w; check that this is the right folder", shown, err)
	case err != nil:
		return nil, fmt.Errorf("read %s: %w", shown, err)
	case mistake != nil:
		return nil, mistake
	}
	for _, name := range slices.Sorted(maps.Keys(folder.Files)) {
		if incomplete := missing[strings.ToLower(name)]; incomplete != nil {
			return nil, incomplete
		}
	}
	return nil, noExerciseError(shown)
}

// noExerciseError names a source that has the marker of no kind.
type noExerciseError string

func (e noExerciseError) Error() string {
	return fmt.Sprintf("%s is not an exercise: it has no %s", string(e), strings.Join(Markers(), " or "))
}

func (noExerciseError) Unwrap() error { return fs.ErrNotExist }

// holdsExercise reports whether a path is meant as an exercise, valid or not. A folder of submissions is not.
func holdsExercise(ctx context.Context, source string) bool {
	info, err := os.Stat(source)
	if err != nil {
		return false
	}
	var files []string
	if info.IsDir() {
		top, _ := fs.Glob(os.DirFS(source), "*") // Glob fails only for an invalid pattern
		nested, _ := fs.Glob(os.DirFS(source), "*/*")
		files = slices.Concat(top, nested)
	} else if folder, err := archive.Open(ctx, source, Markers()...); err == nil {
		files = slices.Collect(maps.Keys(folder.Files))
	}
	for _, k := range kinds {
		isMarker := func(file string) bool { return strings.EqualFold(path.Base(file), k.marker) }
		if !slices.ContainsFunc(files, isMarker) {
			continue
		}
		if k.name != scenarioKind {
			return true
		}
		if _, err := k.load(ctx, source); err == nil { // a download of submissions can have an index.json too
			return true
		}
	}
	return false
}
