package lesson

import (
	"context"
	"embed"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"

	"kuberow/internal/base/archive"
	"kuberow/walkthrough/classroom/internal/folder"
	"kuberow/walkthrough/classroom/play"
	"kuberow/walkthrough/internal/cmdline"
)

//go:embed example
var example embed.FS

// Create writes a working example lesson into a new or empty directory.
func Create(dir string) error {
	if used, _ := archive.HasContent(dir); used { // CopyFS reports other problems, and overwrites nothing
		return fmt.Errorf("%s is not empty; choose a new folder for the lesson", dir)
	}
	files, err := fs.Sub(example, "example")
	if err != nil {
		return err
	}
	return os.CopyFS(dir, files)
}

// Load reads a lesson from a folder, an archive or a Git URL.
// Unless it is trusted, its commands can affect only its own cluster and directory.
func Load(ctx context.Context, from string, trusted bool) (*Lesson, error) {
	return loadSource(ctx, from, func(bool) bool { return trusted })
}

// LoadOwn reads a folder that is presumably the user's own, and trusts it unless it holds a scenario.
// If confirm is not nil, it must allow each command that could affect the host.
func LoadOwn(ctx context.Context, dir string, confirm func(command string) bool) (*Lesson, error) {
	l, err := loadSource(ctx, dir, func(hasScenario bool) bool { return !hasScenario })
	if err != nil {
		return nil, err
	}
	l.confirm = confirm
	return l, nil
}

func loadSource(ctx context.Context, from string, trusts func(hasScenario bool) bool) (*Lesson, error) {
	opened, err := archive.Open(ctx, from, "lesson.yaml")
	if errors.Is(err, archive.ErrTooLarge) {
		return nil, fmt.Errorf("open lesson %s: %w; check that this is the right folder", archive.Redact(from), err)
	}
	if err != nil {
		return nil, fmt.Errorf("open lesson %s: %w", archive.Redact(from), err)
	}
	l, err := fromFolder(opened)
	if err != nil {
		return nil, err
	}
	if _, err := os.Stat(from); err == nil {
		if from, err = filepath.Abs(from); err != nil {
			return nil, err
		}
	}
	l.source = checksum([]byte(from)) // a URL can contain a password
	hasScenario := folder.HasScenario(opened.Files) || folder.HidesScenario(from)
	l.restricted = !trusts(hasScenario)
	l.isolated = l.restricted && hasScenario
	if l.restricted {
		maps.DeleteFunc(l.files, func(name, _ string) bool { return !cmdline.IsStudentFile(name) })
	}
	return l, l.confineSteps()
}

// confineSteps checks the commands that the student will be asked to type. The desk checks those that it runs.
func (l *Lesson) confineSteps() error {
	for _, s := range l.steps {
		for _, c := range s.commands {
			words, err := play.Words(c.line)
			if err != nil {
				return fmt.Errorf("README.md of %s: %w", l.Name, err)
			}
			if err := cmdline.Confine(words, nil); err != nil && l.restricted {
				return fmt.Errorf("README.md of %s: %s: %w; %w", l.Name, c.line, err, play.ErrRestricted)
			}
		}
	}
	return nil
}

// suggestTrust adds advice to the failure of a test.
func (l *Lesson) suggestTrust(err error) error {
	switch {
	case !errors.Is(err, play.ErrRestricted):
		return err
	case l.isolated:
		return fmt.Errorf("%w; a folder that holds a scenario is trusted only with --trust", err)
	}
	return fmt.Errorf("%w; if you trust its author, pass --trust", err)
}
