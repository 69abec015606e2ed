package optest

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"kuberow/internal/base/podns"
)

// A volume hides what the host has at its path. At /tmp, that often includes the operator itself. This file decides
// what stays visible, and tells the user.

// commandWord matches what may be a path in a shell command line.
var commandWord = regexp.MustCompile(`"[^"]*"|'[^']*'|[^\s"'=;&|<>()]+`)

// hostPaths returns the working directory, the directories of PATH, and what a command line names, if they exist.
func hostPaths(line string) (paths []string) {
	candidates := append(filepath.SplitList(os.Getenv("PATH")), ".")
	for _, word := range commandWord.FindAllString(line, -1) {
		word = os.ExpandEnv(strings.Trim(word, `"'`))
		candidates = append(candidates, word)
		if program, err := exec.LookPath(word); err == nil { // it may be a link that leaves its directory
			candidates = append(candidates, program)
		}
	}
	for _, candidate := range candidates {
		_, missing := os.Stat(candidate)
		if path, err := filepath.Abs(candidate); err == nil && missing == nil {
			paths = append(paths, path)
		}
	}
	slices.Sort(paths)
	return slices.Compact(paths)
}

// needed returns what the operator cannot run without.
func (r *run) needed() []podns.Needed {
	tmp, _ := filepath.Abs(r.tmp())
	self, _ := os.Executable() // r.bin has links to it
	needed := []podns.Needed{{Path: tmp, Writable: true}}
	for _, path := range append(hostPaths(r.current.command), self, r.bin, filepath.Join(r.home, "kubeconfig")) {
		if path, err := filepath.Abs(path); err == nil {
			needed = append(needed, podns.Needed{Path: path})
		}
	}
	if home := r.operatorHome.PrivateDir(); home != "" {
		needed = append(needed, podns.Needed{Path: home, Writable: true})
	}
	return needed
}

// mountNotes describe how the volumes of both releases differ from those of a pod.
func (t *test) mountNotes() (notes []string) {
	for _, template := range []*template{t.template, t.old} {
		if template == nil || template.deployment == nil {
			continue
		}
		if t.placement == onHost {
			notes = append(notes, "Read-only volumes are writable.")
		}
		for _, m := range template.deployment.container.VolumeMounts {
			if note := t.mountNote(filepath.Join("/", m.MountPath), template.command); note != "" {
				notes = append(notes, note)
			}
		}
	}
	slices.Sort(notes)
	return slices.Compact(notes)
}

func (t *test) mountNote(target, command string) string {
	resolved, err := filepath.EvalSymlinks(target)
	if err != nil || target == "/" {
		return ""
	}
	if t.placement == onHost {
		return fmt.Sprintf("Nothing is mounted at %s. If the operator uses that path, it changes the host's files.",
			target)
	}
	inVolume := func(path string) bool { return isBelow(path, target) || isBelow(path, resolved) }
	var shown []string
	for _, path := range hostPaths(command) {
		listed := slices.ContainsFunc(shown, func(dir string) bool { return isBelow(path, dir) })
		if inVolume(path) && !listed {
			shown = append(shown, path)
		}
	}
	if inVolume(t.dir) {
		shown = append(shown, "kuberow's files")
	}
	if len(shown) == 0 {
		return ""
	}
	return fmt.Sprintf("The volume at %s also has what the operator needs from the host, read-only: %s.",
		target, strings.Join(shown, ", "))
}

func isBelow(path, dir string) bool { return strings.HasPrefix(path, dir+string(filepath.Separator)) }
