package lab

import (
	"bytes"
	"fmt"
	"maps"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"unicode/utf8"

	"kuberow/internal/base/archive"
	"kuberow/walkthrough/classroom/internal/folder"
	"kuberow/walkthrough/classroom/play"
	"kuberow/walkthrough/internal/cmdline"
)

// starterDir holds the files that are copied to the student's folder.
const starterDir = "files/"

// starterFiles omits the leftovers of editors, unless the lab mentions them. A packed lab keeps all of its files,
// because it lacks the answers that may have mentioned one.
func (l *Lab) starterFiles() []string {
	starters := l.filesIn(starterDir)
	if packed := !l.CanGrade(); packed {
		return starters
	}
	all := l.filesIn("")
	var text strings.Builder
	for _, name := range all {
		hidden := strings.HasPrefix(path.Base(name), ".") // a .gitignore mentions leftovers too
		if !hidden && !folder.IsLeftover(name, all) {
			fmt.Fprintf(&text, "%s\n", l.files[name])
		}
	}
	return slices.DeleteFunc(starters, func(name string) bool {
		return folder.IsLeftover(name, all) && !folder.IsMentioned(name, text.String())
	})
}

// filesIn lists the files below a directory of the lab, except for system files.
func (l *Lab) filesIn(dir string) []string {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(l.files)), func(name string) bool {
		return !strings.HasPrefix(name, dir) || archive.IsSystemFile(name)
	})
}

func isBinary(data []byte) bool {
	utf16 := bytes.HasPrefix(data, []byte("\xff\xfe")) || bytes.HasPrefix(data, []byte("\xfe\xff"))
	return !utf16 && (!utf8.Valid(data) || bytes.IndexByte(data, 0) >= 0)
}

// place returns where a file of the lab goes in dir, and its contents with the student's names.
// It creates the parent directory.
func (a *attempt) place(dir, file string) (target, contents string, err error) {
	name := a.names.Replace(file[strings.Index(file, "/")+1:])
	if !filepath.IsLocal(name) {
		return "", "", fmt.Errorf("%q is outside the lab's folder", name)
	}
	if a.restricted && !cmdline.IsStudentFile(name) { // a name can turn any path into one below .kuberow
		return "", "", fmt.Errorf("%q is hidden; %w", name, play.ErrRestricted)
	}
	target = filepath.Join(dir, name)
	contents = string(a.files[file])
	if !isBinary(a.files[file]) {
		contents = a.names.Replace(contents)
	}
	return target, contents, os.MkdirAll(filepath.Dir(target), 0o700)
}

// writeStarterFiles writes those that are missing. An existing one may hold the student's work.
func (a *attempt) writeStarterFiles(dir string) error {
	for _, file := range a.starterFiles() {
		target, contents, err := a.place(dir, file)
		if err == nil && !exists(target) {
			mode := os.FileMode(0o600)
			if strings.HasPrefix(contents, "#!") {
				mode = 0o700
			}
			err = os.WriteFile(target, []byte(contents), mode)
		}
		if err != nil {
			return fmt.Errorf("copy %s: %w", file, err)
		}
	}
	return nil
}
