package lab

import (
	"embed"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"kuberow/internal/base/archive"
	"kuberow/walkthrough/labs"
)

//go:embed template
var template embed.FS

// New writes a working example lab to a new or empty directory.
func New(dir string) error { return copyLab(dir, template, "template") }

// NewFrom copies a built-in lab, with its grader and answers, to a new or empty directory.
func NewFrom(dir, builtIn string) error {
	if !slices.Contains(Names(), builtIn) {
		return fmt.Errorf("no built-in lab is named %q; choose one of %s", builtIn, strings.Join(Names(), ", "))
	}
	task, err := labs.Files.ReadFile(builtIn + "/task.md")
	if err != nil {
		return err
	}
	if err := copyLab(dir, labs.Files, builtIn); err != nil {
		return err
	}
	// The aside would tell students to start the original.
	return os.WriteFile(filepath.Join(dir, "task.md"), aside().ReplaceAll(task, nil), 0o600)
}

func copyLab(dir string, source fs.FS, folder string) error {
	if name := filepath.Base(dir); slices.Contains(Names(), name) {
		return fmt.Errorf("%s is the name of a built-in lab; choose another", name)
	}
	if used, err := archive.HasContent(dir); used || err != nil && exists(dir) {
		return fmt.Errorf("%s already exists and is not an empty folder; choose another name", dir)
	}
	files, err := fs.Sub(source, folder)
	if err != nil {
		return err
	}
	return os.CopyFS(dir, files)
}
