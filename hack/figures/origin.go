package figures

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"regexp"
	"runtime"
	"strconv"
	"strings"
	"time"
)

// An Origin says where a result is from. An empty field is unknown.
type Origin struct {
	Commit  string `json:",omitempty"`
	Date    string `json:",omitempty"`
	Machine string `json:",omitempty"`
}

const dirty = "-dirty"

// Begin returns the origin of a run that starts now. Its commit is unknown outside a Git checkout, and ends in
// "-dirty" if the source has uncommitted changes.
func Begin(ctx context.Context, root string) Origin {
	o := Origin{Date: time.Now().UTC().Format(time.DateOnly), Machine: Machine()}
	if commit, changes, err := Source(ctx, root); err == nil {
		o.Commit = commit
		if changes != "" {
			o.Commit += dirty
		}
	}
	return o
}

// Source returns the last commit that changed the source, and Git's list of uncommitted changes to it. The manual,
// its templates and the results are not source, so publishing one result does not outdate the others.
func Source(ctx context.Context, root string) (commit, changes string, err error) {
	git := func(args ...string) (string, error) {
		args = append(args, "--", ".", ":!docs", ":!README.md", ":!"+templatesFile, ":!"+ResultsDir)
		cmd := exec.CommandContext(ctx, "git", args...)
		cmd.Dir = root
		out, err := cmd.CombinedOutput()
		if err != nil {
			return "", fmt.Errorf("git %s: %w: %s", args[0], err, out)
		}
		return strings.TrimRight(string(out), "\n"), nil
	}
	if changes, err = git("status", "--porcelain"); err != nil {
		return "", "", err
	}
	commit, err = git("log", "-1", "--abbrev=7", "--format=%h")
	return commit, changes, err
}

// Machine describes this machine. It has the processor's model and the memory only on Linux.
func Machine() string {
	text := fmt.Sprintf("%s/%s, %d cores", runtime.GOOS, runtime.GOARCH, runtime.NumCPU())
	if model := findInFile("/proc/cpuinfo", `model name\s*: (.*\S)`); model != "" {
		text += " (" + model + ")"
	}
	if kib, err := strconv.Atoi(findInFile("/proc/meminfo", `MemTotal: +(\d+) kB`)); err == nil {
		text += fmt.Sprintf(", %d GiB of memory", kib>>20)
	}
	return text
}

// findInFile returns the pattern's first submatch, or "".
func findInFile(path, pattern string) string {
	text, _ := os.ReadFile(path) // other systems have no /proc
	if match := regexp.MustCompile(pattern).FindSubmatch(text); match != nil {
		return string(match[1])
	}
	return ""
}
