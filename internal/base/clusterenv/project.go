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
func (p place) checkProject(s scripts) error {
	project, err := filepath.Abs(s.dir)
	if err != nil {
		return err
	}
	for dir := project; isBelow(dir, p.real); dir = filepath.Dir(dir) {
		if _, err := os.Lstat(filepath.Join(dir, ".git")); err == nil {
			project = dir
			break
		}
	}
	if project != p.real && !isBelow(project, p.real) {
		return nil
	}
	for _, name := range p.namedPaths(s.text) {
		if path := filepath.Join(p.real, name); path == project || isBelow(path, project) {
			return fmt.Errorf("the commands name ~/%s, but their ~ is a private directory without your files; "+
				"use a relative path instead (see kuberow docs environment)", name)
		}
	}
	return nil
}

func isBelow(path, dir string) bool { return strings.HasPrefix(path, dir+string(filepath.Separator)) }

var homePath = lazyregexp.New(`(?:~|\$HOME|\$\{HOME\})"?/([^\s"';|&<>():*$]+)`)

// namedPaths returns the files in the user's home directory that a text names through ~, apart from those in ~/.kube.
func (p place) namedPaths(text string) (names []string) {
	for _, m := range homePath().FindAllStringSubmatch(text, -1) {
		top, _, _ := strings.Cut(m[1], "/")
		if !isPrivate(top) && !isDisposable(m[1]) && p.userHas(m[1]) {
			names = append(names, m[1])
		}
	}
	return names
}

func (p place) userHas(name string) bool {
	_, err := os.Lstat(filepath.Join(p.real, name))
	return err == nil
}
