package lesson

import (
	"fmt"
	"io/fs"
	"strconv"
	"strings"

	"kuberow/walkthrough/lessons"
)

// All returns the built-in lessons, ordered by number.
func All() ([]*Lesson, error) {
	folders, err := lessons.Files.ReadDir(".")
	if err != nil {
		return nil, err
	}
	var all []*Lesson
	for _, folder := range folders {
		l, err := readBuiltIn(folder.Name())
		if err != nil {
			return nil, err
		}
		all = append(all, l)
	}
	return all, nil
}

// BuiltIn returns one lesson of All, without reading the others. A folder's name starts with its lesson's number.
func BuiltIn(number string) (*Lesson, error) {
	folders, err := lessons.Files.ReadDir(".")
	if err != nil {
		return nil, err
	}
	for _, folder := range folders {
		prefix, _, _ := strings.Cut(folder.Name(), "-")
		if strings.TrimLeft(prefix, "0") == strings.TrimLeft(number, "0") {
			return readBuiltIn(folder.Name())
		}
	}
	return nil, notFound(number)
}

func readBuiltIn(folder string) (*Lesson, error) {
	files, err := fs.Sub(lessons.Files, folder)
	if err != nil {
		return nil, err
	}
	return read(folder, files)
}

// Find gives the lesson of a number.
func Find(all []*Lesson, number string) (*Lesson, error) {
	for _, l := range all {
		if strconv.Itoa(l.Number) == strings.TrimLeft(number, "0") {
			return l, nil
		}
	}
	return nil, notFound(number)
}

func notFound(number string) error {
	return fmt.Errorf("lesson %s not found; see kuberow lesson list", number)
}
