package play

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"kuberow/walkthrough/internal/cmdline"
)

// changeFile runs edit or write, which stand for the student's editor in a sample answer.
func (d *Desk) changeFile(words []string) error {
	switch {
	case words[0] == "write" && len(words) == 3:
		return d.WriteFile(words[1], words[2])
	case words[0] == "edit" && len(words) == 4 && words[2] != "":
		return d.editFile(words[1], words[2], words[3])
	}
	return errors.New("expected edit FILE OLD NEW, or write FILE TEXT")
}

// WriteFile writes a file in the student's directory, and creates its folders.
func (d *Desk) WriteFile(name, text string) error {
	return d.withRoot(name, func(root *os.Root) error {
		if err := root.MkdirAll(filepath.Dir(name), 0o700); err != nil {
			return err
		}
		return root.WriteFile(name, []byte(text), 0o600)
	})
}

func (d *Desk) editFile(name, old, replacement string) error {
	return d.withRoot(name, func(root *os.Root) error {
		text, err := root.ReadFile(name)
		if err != nil {
			return err
		}
		if !strings.Contains(string(text), old) {
			return fmt.Errorf("%s does not contain %q", name, old)
		}
		return root.WriteFile(name, []byte(strings.ReplaceAll(string(text), old, replacement)), 0o600)
	})
}

func (d *Desk) withRoot(name string, use func(*os.Root) error) error {
	// A trusted exercise may have hidden files, such as .gitignore, but no hidden folders.
	folder := filepath.Dir(name)
	inVisibleFolder := folder == "." || cmdline.IsStudentFile(folder)
	trusted := !d.restricted && filepath.IsLocal(name) && inVisibleFolder
	if !trusted && !cmdline.IsStudentFile(name) {
		return fmt.Errorf("file %q is hidden or outside the exercise's directory", name)
	}
	root, err := os.OpenRoot(d.dir)
	if err != nil {
		return err
	}
	return errors.Join(use(root), root.Close())
}
