package format

import (
	"cmp"
	"errors"
	"fmt"
	"path"
	"slices"
	"strings"
)

// Entry is a scenario in a course, or a mistake in its place.
type Entry struct {
	Dir   string
	Title string
	Err   error
}

// structure is the content of structure.json.
type structure struct {
	Items []struct {
		Path  string `json:"path"`
		Title string `json:"title"`
	} `json:"items"`
}

// List returns each scenario below Dir once. A folder with a structure.json has only its items, in their order.
func (src *Source) List() []Entry { return src.list(src.Dir, "", map[string]bool{}) }

func (src *Source) list(dir, title string, seen map[string]bool) (entries []Entry) {
	if seen[dir] {
		return nil
	}
	seen[dir] = true
	if src.has(dir, IndexFile) {
		var in index
		_, err := src.decode(path.Join(dir, IndexFile), &in)
		return []Entry{{Dir: dir, Title: cmp.Or(title, in.Title), Err: err}}
	}
	if src.has(dir, structureFile) {
		return src.listItems(dir, seen)
	}
	for _, subfolder := range src.subfolders(dir) {
		entries = append(entries, src.list(subfolder, "", seen)...)
	}
	return entries
}

func (src *Source) listItems(dir string, seen map[string]bool) (entries []Entry) {
	var course structure
	file := path.Join(dir, structureFile)
	if _, err := src.decode(file, &course); err != nil {
		return []Entry{{Dir: dir, Err: err}}
	}
	if len(course.Items) == 0 {
		return []Entry{{Dir: dir, Err: fmt.Errorf("%s: items: missing or empty", src.display(file))}}
	}
	for i, item := range course.Items {
		var err error
		target := path.Join(dir, item.Path)
		switch {
		case item.Path == "":
			err = errors.New("missing")
		case strings.HasPrefix(target, "../"):
			err = outsideError(target)
		case !src.has(target, IndexFile) && !src.has(target, structureFile) && src.subfolders(target) == nil:
			err = noScenarioError(target)
		default:
			entries = append(entries, src.list(target, item.Title, seen)...)
			continue
		}
		entries = append(entries, Entry{Dir: target, Err: fmt.Errorf("%s: items[%d].path: %w", src.display(file), i, err)})
	}
	return entries
}

// subfolders returns the folders directly in dir that have a scenario at any depth.
func (src *Source) subfolders(dir string) (folders []string) {
	prefix := strings.TrimPrefix(dir+"/", "./")
	for _, file := range src.names {
		name, inside := strings.CutPrefix(file, prefix)
		if inside && strings.HasSuffix(name, "/"+IndexFile) {
			first, _, _ := strings.Cut(name, "/")
			folders = append(folders, prefix+first)
		}
	}
	return slices.Compact(folders)
}
