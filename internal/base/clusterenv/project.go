package clusterenv

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"kuberow/internal/base/lazyregexp"
)

// checkProject rejects commands that reach their own project through ~. A script that saves ~/app/chart and then deletes
// ./chart would lose it, because only the second path leads there.
func (h *privateHome) checkProject(s scripts) error {
	if !isWithin(h.project, h.real) {
		return nil
	}
	for _, name := range h.namedPaths(s.text) {
		isOfTool := isInAny(name, h.settings) || isInAny(name, installations)
		if isWithin(filepath.Join(h.real, name), h.project) && !isOfTool {
			return fmt.Errorf("the commands name ~/%s, but their ~ is a private directory without your files; "+
				"use a relative path instead (see kuberow docs environment)", name)
		}
	}
	return nil
}

// projectOf returns the Git repository in the user's home directory that holds dir, or else dir itself.
func (p place) projectOf(dir string) (string, error) {
	project, err := filepath.Abs(dir)
	if err != nil {
		return "", err
	}
	for dir := project; isBelow(dir, p.real); dir = filepath.Dir(dir) {
		if _, err := os.Lstat(filepath.Join(dir, ".git")); err == nil {
			return dir, nil
		}
	}
	return project, nil
}

func isWithin(path, dir string) bool { return path == dir || isBelow(path, dir) }

func isBelow(path, dir string) bool { return strings.HasPrefix(path, dir+string(filepath.Separator)) }

var homePath = lazyregexp.New(`(?:~|\$HOME|\$\{HOME\})"?/([^\s"';|&<>():*$]+)`)

// namedPaths returns the files in the user's home directory that a text names through ~, apart from those in ~/.kube
// and in caches.
func (p place) namedPaths(text string) (names []string) {
	for _, m := range homePath().FindAllStringSubmatch(text, -1) {
		name := strings.TrimRight(m[1], ".,]`’") // in a message
		top, _, _ := strings.Cut(name, "/")
		if name != "" && !isNeverShared(top) && !isInAny(name, caches) && p.userHas(name) {
			names = append(names, name)
		}
	}
	return names
}

func (p place) userHas(name string) bool {
	_, err := os.Lstat(filepath.Join(p.real, name))
	return err == nil
}
