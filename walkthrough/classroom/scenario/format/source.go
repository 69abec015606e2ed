package format

import (
	"context"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"kuberow/internal/base/archive"
	"kuberow/internal/base/textfile"
)

// IndexFile marks the folder of a scenario.
const IndexFile = "index.json"

const (
	structureFile = "structure.json"
	maxTextBytes  = 1 << 20
)

// Source is a folder, archive or Git repository with a scenario or a course.
type Source struct {
	From string // as the user wrote it, without #PATH
	Dir  string // that path, or "."

	name, location string
	files          map[string][]byte
	names          []string // of the files, sorted
}

// Split separates SOURCE#PATH, unless a file has that very name.
func Split(argument string) (from, dir string) {
	i := strings.LastIndex(argument, "#")
	if _, err := os.Stat(argument); err == nil || i < 0 {
		return argument, "."
	}
	return argument[:i], path.Clean(argument[i+1:])
}

// Open reads SOURCE or SOURCE#PATH. The error matches fs.ErrNotExist if there is no scenario.
func Open(ctx context.Context, argument string) (*Source, error) {
	from, dir := Split(argument)
	folder, err := archive.OpenCollection(ctx, from, IndexFile)
	if err != nil {
		return nil, fmt.Errorf("open %s: %w", archive.Redact(from), err)
	}
	location := from
	if _, err := os.Stat(from); err == nil {
		if location, err = filepath.Abs(from); err != nil {
			return nil, err
		}
	}
	maps.DeleteFunc(folder.Files, func(name string, _ []byte) bool { return archive.IsSystemFile(name) })
	src := &Source{
		From: from, Dir: dir, name: folder.Name, location: filepath.ToSlash(location),
		files: folder.Files, names: slices.Sorted(maps.Keys(folder.Files)),
	}
	isLesson := src.has(dir, "lesson.yaml") // whose starter files can have any name
	isCourse := src.has(dir, structureFile) || len(src.subfolders(dir)) > 0
	if isLesson || !src.IsScenario() && !isCourse {
		return nil, noScenarioError(archive.Redact(argument))
	}
	return src, nil
}

type noScenarioError string

func (e noScenarioError) Error() string { return "found no scenario in " + string(e) }

func (noScenarioError) Unwrap() error { return fs.ErrNotExist }

// IsScenario reports whether Dir holds one scenario, and not a course.
func (src *Source) IsScenario() bool { return src.has(src.Dir, IndexFile) }

func (src *Source) has(dir, file string) bool {
	_, found := src.files[path.Join(dir, file)]
	return found
}

// localFile returns the file on this machine from which a scenario was read, or "".
func (src *Source) localFile(dir string) string {
	location := filepath.FromSlash(src.location)
	switch info, err := os.Stat(location); {
	case err != nil:
		return ""
	case info.IsDir():
		return filepath.Join(location, dir, IndexFile)
	}
	return location
}

// display returns a path for messages.
func (src *Source) display(elements ...string) string {
	return path.Join(src.name, path.Join(elements...))
}

func (src *Source) text(name string) ([]byte, error) {
	data, found := src.files[name]
	switch {
	case strings.HasPrefix(name, "../"):
		return nil, outsideError(name)
	case !found:
		return nil, fmt.Errorf("%s is missing, or is not a regular file", name)
	case len(data) > maxTextBytes:
		return nil, fmt.Errorf("%s is larger than %d MB", name, maxTextBytes>>20)
	}
	return textfile.Decode(name, data)
}

func outsideError(name string) error {
	return fmt.Errorf("%s is outside the folder; to allow the files of its repository, open REPOSITORY#PATH", name)
}
