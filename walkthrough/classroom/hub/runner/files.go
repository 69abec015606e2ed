package runner

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"unicode/utf8"

	"kuberow/internal/base/atomicfile"
)

// The editor can reach no more than the shell beside it, so these functions need no checks for security.

const (
	maxFiles     = 200
	maxFileBytes = 256 << 10
)

// edit replaces the text of a file.
type edit struct {
	Name, Text string
	Before     *string // the text that the editor loaded; nil for a new file
}

// addFileRoutes serves the files of the directory that dir returns. dir may wait until the request is canceled.
func addFileRoutes(mux *http.ServeMux, dir func(*http.Request) string) {
	handle := func(pattern string, serve func(http.ResponseWriter, *http.Request, string) error) {
		mux.Handle(pattern, fallible(func(w http.ResponseWriter, r *http.Request) error {
			root := dir(r)
			if err := r.Context().Err(); err != nil {
				return err
			}
			return serve(w, r, root)
		}))
	}
	handle("GET /files", listFiles)
	handle("GET /file", readFile)
	handle("POST /file", writeFile)
	handle("POST /upload", upload)
	handle("GET /download", download)
}

func pathIn(dir, name string) (string, error) {
	if !filepath.IsLocal(name) {
		return "", fmt.Errorf("%q is not a name in the working directory", name)
	}
	return filepath.Join(dir, name), nil
}

func listFiles(w http.ResponseWriter, _ *http.Request, dir string) error {
	names, _, err := findFiles(dir, maxFiles) // the editor could not open the files of an unreadable folder either
	if err != nil {
		return fmt.Errorf("list the exercise's files: %w", err)
	}
	return json.NewEncoder(w).Encode(names)
}

// findFiles skips hidden folders, which hold the cluster. It also skips those that it cannot read, and reports why.
func findFiles(dir string, limit int) (names []string, unreadable, err error) {
	names = []string{}
	err = fs.WalkDir(os.DirFS(dir), ".", func(name string, entry fs.DirEntry, err error) error {
		switch {
		case name == ".":
			return err
		case err != nil:
			unreadable = err
			return fs.SkipDir
		case len(names) == limit:
			return fs.SkipAll
		case entry.IsDir() && strings.HasPrefix(entry.Name(), "."):
			return fs.SkipDir
		case entry.Type().IsRegular() && filepath.Ext(name) != ".handin":
			names = append(names, name)
		}
		return nil
	})
	return names, unreadable, err
}

func readFile(w http.ResponseWriter, r *http.Request, dir string) error {
	text, err := readText(filepath.Join(dir, r.FormValue("name")))
	if err != nil {
		return err
	}
	return json.NewEncoder(w).Encode(text)
}

func readText(path string) (string, error) {
	file, err := os.Open(path)
	if err != nil {
		return "", err
	}
	defer func() { _ = file.Close() }()
	text, err := io.ReadAll(io.LimitReader(file, maxFileBytes+1))
	if err == nil && (len(text) > maxFileBytes || !utf8.Valid(text)) {
		err = fmt.Errorf("the file %s is not UTF-8 text of at most %d KiB", filepath.Base(path), maxFileBytes>>10)
	}
	return string(text), err
}

func writeFile(_ http.ResponseWriter, r *http.Request, dir string) error {
	var e edit
	if err := json.NewDecoder(r.Body).Decode(&e); err != nil {
		return err
	}
	return e.apply(dir)
}

// applying keeps a delayed save from passing its comparison while a newer one is written.
var applying sync.Mutex

// apply does not overwrite what a command has written since the editor loaded the file. It can be repeated.
func (e edit) apply(dir string) error {
	applying.Lock()
	defer applying.Unlock()
	path, err := pathIn(dir, e.Name)
	if err != nil {
		return err
	}
	switch text, err := readText(path); {
	case len(e.Text) > maxFileBytes:
		return fmt.Errorf("the editor's limit is %d KiB", maxFileBytes>>10)
	case errors.Is(err, fs.ErrNotExist):
	case err == nil && text == e.Text:
		return nil
	case e.Before == nil:
		return fmt.Errorf("the file %s already exists", e.Name)
	case err != nil:
		return err
	case text != *e.Before:
		return fmt.Errorf("the file %s was changed elsewhere", e.Name)
	}
	return replaceFile(path, []byte(e.Text))
}

// replaceFile keeps the old contents if the disk is full.
func replaceFile(path string, data []byte) error {
	return atomicfile.Write(path, data, atomicfile.Options{KeepPerm: true, DirPerm: 0o700})
}
