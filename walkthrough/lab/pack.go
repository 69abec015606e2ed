package lab

import (
	"archive/zip"
	"errors"
	"fmt"
	"io/fs"
	"os"

	"sigs.k8s.io/yaml"
)

// toStudents are the files of a lab that its students need. All others have answers in them, and so has most of lab.yaml.
var toStudents = []string{"task.md", "setup.txt", "setup.yaml"}

// Pack writes the zip file that is handed out.
func (l *Lab) Pack() (name string, err error) {
	names, words := map[string]any{}, ""
	for _, file := range toStudents {
		words += string(l.files[file]) + "\n"
	}
	for word, source := range l.Names {
		if source.Query == "" { // one word's choice depends on the others' lists
			names[word] = source.OneOf
		} else if has(words, word) {
			names[word] = source.Query
		}
	}
	spec, err := yaml.Marshal(map[string]any{"members": l.Members, "names": names})
	if err != nil {
		return "", fmt.Errorf("write lab.yaml for students: %w", err)
	}
	name = l.Name + ".zip"
	f, err := os.OpenFile(name, os.O_CREATE|os.O_EXCL|os.O_WRONLY, 0o644)
	if errors.Is(err, fs.ErrExist) {
		return "", fmt.Errorf("%s already exists; move or delete it first", name)
	}
	if err != nil {
		return "", fmt.Errorf("create the zip file: %w", err)
	}
	z := zip.NewWriter(f)
	add := func(file string, text []byte) {
		w, failed := z.Create(l.Name + "/" + file) // the folder keeps the lab's name when somebody renames the zip file
		if failed == nil {
			_, failed = w.Write(text)
		}
		err = errors.Join(err, failed)
	}
	for _, file := range toStudents {
		if text := l.files[file]; text != nil {
			add(file, text)
		}
	}
	add("lab.yaml", spec)
	if err := errors.Join(err, z.Close(), f.Close()); err != nil {
		return "", fmt.Errorf("write %s: %w", name, errors.Join(err, os.Remove(name)))
	}
	return name, nil
}
