package lesson

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"kuberow/internal/base/screen"
	"kuberow/internal/base/textfile"
)

// Progress is a file in the user's config directory: one line for each time that a lesson was solved.

func progressFile() (string, error) {
	dir, err := os.UserConfigDir()
	if err != nil {
		return "", err
	}
	return filepath.Join(dir, "kuberow", "lessons"), nil
}

func remember(l *Lesson) error {
	path, err := progressFile()
	if err != nil {
		return err
	}
	if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
		return err
	}
	f, err := os.OpenFile(path, os.O_APPEND|os.O_CREATE|os.O_WRONLY, 0o600)
	if err != nil {
		return err
	}
	_, err = fmt.Fprintln(f, l.Name)
	return errors.Join(err, f.Close())
}

// solved gives the names of the lessons that the user has solved.
func solved() ([]string, error) {
	path, err := progressFile()
	if err != nil {
		return nil, nil // where nothing is kept, nothing was solved
	}
	text, err := textfile.Read(path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	return strings.Fields(string(text)), err
}

// Next is the first lesson that the user has not solved; after all of them the first again.
func Next(all []*Lesson) (*Lesson, error) {
	done, err := solved()
	if err != nil {
		return nil, fmt.Errorf("read lesson progress: %w", err)
	}
	for _, l := range inSuggestedOrder(all) {
		if !slices.Contains(done, l.Name) {
			return l, nil
		}
	}
	return all[0], nil
}

// List prints the lessons by week, with a full dot before those that are solved.
func List(all []*Lesson, on screen.Screen, out io.Writer) error {
	done, err := solved()
	if err != nil {
		return fmt.Errorf("read lesson progress: %w", err)
	}
	var b strings.Builder
	size, position := map[string]int{}, map[string]int{}
	for _, l := range all {
		week, _ := weekOf(l.Number)
		size[week]++
	}
	for _, l := range inSuggestedOrder(all) {
		week, _ := weekOf(l.Number)
		if position[week]++; position[week] == 1 {
			b.WriteString(on.Paint(screen.Strong, week) + "\n")
		}
		dot := "○"
		if slices.Contains(done, l.Name) {
			dot = "●"
		}
		line := fmt.Sprintf("  %s %2d/%d  lesson %2d  %s", dot, position[week], size[week], l.Number, l.Title)
		b.WriteString(screen.Cut(line, on.Width) + "\n")
	}
	b.WriteString("\n● solved. Run kuberow lesson to continue in this order, or kuberow lesson N.\n")
	_, err = io.WriteString(out, b.String())
	return err
}
