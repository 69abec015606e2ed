package clusterenv

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"os/user"
	"path/filepath"
	"runtime"
	"strings"
	"sync"
	"time"

	"kuberow/internal/base/podns"
)

// ModeVariable overrides the home directory that commands get.
const ModeVariable = "KUBEROW_HOME_MODE"

const (
	modePrivate = "private" // without the mount
	modeReal    = "real"
)

// A Home gives commands a temporary HOME (private.go), with a .kube that leads to their cluster (kube.go). Some programs
// find the user's .kube without HOME, so where it can, it also mounts the private one over that (mount.go).
//
// A Home is safe for concurrent use. A nil Home is the user's own directory.
type Home struct {
	place
	scripts scripts
	mount   *kubeMount   // nil where it cannot be used
	private *privateHome // nil if the commands keep the user's HOME, which needs the mount

	mu     sync.Mutex
	config []byte // what the private kubeconfig was given last
	// The user's own kubeconfig as it was before the run; nil if there was none, or once it has been kept.
	realConfig []byte
}

// A place pairs the user's home directory with the directory that holds the private .kube.
type place struct {
	real, dir string
	warnings  io.Writer

	// For leftovers.go
	test     string    // identifies the test
	commands string    // its text, with that of its scripts
	created  time.Time // of a temporary dir, by the clock of the file system
}

func (p place) warn(format string, args ...any) {
	fmt.Fprintf(p.warnings, "kuberow: warning: "+format+"\n", args...)
}

// Commands describes what is going to run in a Home.
type Commands struct {
	Dir   string   // their working directory, or "" for the current one
	Lines []string // for a shell; see [Line]
	// Test identifies the test, so that its runs keep their leftovers in one folder. It defaults to Dir and Lines.
	Test string
	// KeepHome asks for the user's HOME, for commands that give no verdict. They get it only under the mount.
	KeepHome bool
}

// OpenHome returns a Home for the user in env, or nil if the user has asked for that.
func OpenHome(env []string, commands Commands, warnings io.Writer) (_ *Home, err error) {
	mode := lookup(env, ModeVariable)
	if mode == modeReal {
		return nil, nil
	}
	if mode != "" && mode != modePrivate {
		return nil, fmt.Errorf("%s is %q; set it to private or real, or unset it", ModeVariable, mode)
	}
	h := &Home{place: place{real: userHome(env), warnings: warnings}, scripts: readScripts(env, commands)}
	dir, _ := filepath.Abs(commands.Dir) // without it, tests only share a folder
	h.test = cmp.Or(commands.Test, dir+"\n"+strings.Join(commands.Lines, "\n"))
	h.commands = h.scripts.text
	h.realConfig = h.readRealConfig()
	h.warnOfAbandoned()
	if err := h.createTemporary(); err != nil {
		return nil, fmt.Errorf("create a home directory for the commands: %w", err)
	}
	if mode == "" && h.scripts.workUnderMount(podns.CoverKeepsPrivileges()) {
		h.mount = openMount(h.place)
	}
	if commands.KeepHome && h.mount != nil && !h.scripts.needPrivateHome() {
		return h, nil
	}
	if h.private, err = openPrivate(h.place, h.scripts); err != nil {
		h.mount.close()
		return nil, errors.Join(err, os.RemoveAll(h.dir))
	}
	return h, nil
}

func userHome(env []string) string {
	home := lookup(env, "HOME")
	if runtime.GOOS == "windows" {
		home = cmp.Or(home, lookup(env, "USERPROFILE"))
	}
	if account, err := user.Current(); err == nil { // where clients look if the variable is missing
		home = cmp.Or(home, account.HomeDir)
	}
	if absolute, err := filepath.Abs(home); err == nil && home != "" {
		return absolute
	}
	return os.DevNull // nothing can be found or created below it
}

// prepare returns env for the next command.
func (h *Home) prepare(env []string, kubeconfig string) ([]string, error) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.keepRealConfig()
	if err := h.fillKube(kubeconfig); err != nil {
		return nil, err
	}
	if h.private == nil {
		return with(env, "HOME", cmp.Or(lookup(env, "HOME"), h.real)), nil
	}
	return h.private.redirect(env), nil
}

// Wrap completes a command that has the environment from [Build]. Without it, the command may see the user's ~/.kube.
func (h *Home) Wrap(cmd *exec.Cmd) {
	if h != nil && h.mount != nil {
		podns.Cover(cmd, h.mount.source, h.mount.target)
	}
}

// Mounts replaces [Home.Wrap] for a command that [podns.Start] starts.
func (h *Home) Mounts() []podns.Mount {
	if h == nil || h.mount == nil {
		return nil
	}
	return []podns.Mount{{Source: h.mount.source, Target: h.mount.target}}
}

// PrivateDir returns the commands' HOME if it has nothing of the user's, and otherwise "".
func (h *Home) PrivateDir() string {
	if h == nil || h.private == nil {
		return ""
	}
	return h.dir
}

// RealPaths replaces the commands' HOME in a text with the user's, so that results do not depend on it.
func (h *Home) RealPaths(text string) string {
	if h.PrivateDir() == "" {
		return text
	}
	return strings.ReplaceAll(text, h.dir, h.real)
}

// Close keeps what the commands wrote, and warns about what is not where they put it.
func (h *Home) Close() {
	if h == nil {
		return
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	h.keepRealConfig()
	h.keepForeignConfig()
	h.mount.close()
	if h.private != nil {
		h.private.close()
	} else if h.clearKube() {
		_ = os.RemoveAll(h.dir)
	} else {
		h.warn("a command wrote to its own %s; the files are in %s", kubeDir, h.keepLeftovers())
	}
}
