package clusterenv

import (
	"cmp"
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

// ModeVariable overrides how a Home hides ~/.kube.
const ModeVariable = "KUBEROW_HOME_MODE"

const (
	modeMount   = "mount"
	modePrivate = "private"
	modeLinks   = "links"
	modeReal    = "real"
)

// A Home is the user's home directory with a private .kube. Where it can, it mounts that over the user's for each
// command, and changes nothing else (mount.go). Otherwise, commands get another directory as HOME: an empty one
// (private.go), or for the tests of earlier releases, one with links to the user's files (links.go).
//
// A Home is safe for concurrent use. A nil Home is the user's own directory.
type Home struct {
	place
	scripts scripts
	// Exactly one of these three is set.
	mount   *kubeMount
	private *privateHome
	links   *linkedHome

	fallback string // the mode if there is no mount
	reason   error  // for using it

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
	// Private means that they do not rely on links to the user's files. Without the mount, they get an empty HOME.
	Private bool
}

// OpenHome returns a Home for the user in env. It returns nil if the user has asked for that, or where not even links
// can be created, as on Windows without Developer Mode.
func OpenHome(env []string, commands Commands, warnings io.Writer) (_ *Home, err error) {
	h := &Home{place: place{real: userHome(env), warnings: warnings}, scripts: readScripts(env, commands)}
	dir, _ := filepath.Abs(commands.Dir) // without it, tests only share a folder
	h.test = cmp.Or(commands.Test, dir+"\n"+strings.Join(commands.Lines, "\n"))
	h.commands = h.scripts.text
	h.realConfig = h.readRealConfig()
	defer h.warnOfStartupFiles(env)
	h.restoreAbandoned()
	h.fallback = modeLinks
	if commands.Private {
		h.fallback = modePrivate
	}
	mode := lookup(env, ModeVariable)
	switch mode {
	case "":
		h.reason = h.scripts.obstacle(podns.CoverKeepsPrivileges())
	case modeMount:
	case modePrivate, modeLinks:
		h.fallback = mode
		h.reason = fmt.Errorf("%s is %s", ModeVariable, mode)
	case modeReal:
		return nil, nil
	default:
		return nil, fmt.Errorf("%s is %q; set it to mount, private, links or real, or unset it", ModeVariable, mode)
	}
	if h.reason == nil {
		if h.mount, err = openMount(h.place); err == nil {
			h.dir = h.mount.dir
			return h, nil
		}
		h.reason = fmt.Errorf("a private ~/.kube cannot be mounted: %w", err)
		if mode == modeMount {
			return nil, fmt.Errorf("%s is %s, but %w", ModeVariable, mode, h.reason)
		}
	}
	return h.fallBack()
}

func (h *Home) fallBack() (_ *Home, err error) {
	if h.fallback == modePrivate {
		if err := h.checkProject(h.scripts); err != nil {
			return nil, err
		}
		if h.private, err = openPrivate(h.place, h.scripts); err != nil {
			return nil, fmt.Errorf("create a home directory for the commands: %w", err)
		}
		h.dir = h.private.dir
		return h, nil
	}
	if h.links, err = openLinks(h.place); err != nil {
		return nil, fmt.Errorf("create a home directory for the commands: %w", err)
	}
	h.dir = h.links.dir
	failure := h.links.link()
	if failure == nil {
		h.links.remember(h.scripts.copiedEntries())
		return h, nil
	}
	h.Close()
	config := filepath.Join(h.real, kubeDir, "config")
	if _, err := os.Stat(config); err == nil {
		h.warn("commands can still read %s, because the home directory cannot be linked: %v", config, failure)
	}
	return nil, nil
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
	if h.mount != nil {
		return with(env, "HOME", cmp.Or(lookup(env, "HOME"), h.real)), nil
	}
	if h.private != nil {
		return h.private.redirect(env), nil
	}
	return h.links.redirect(env), h.links.link()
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

// LinksDir returns the directory that holds the links, or "" if there are none.
func (h *Home) LinksDir() string {
	if h == nil || h.links == nil {
		return ""
	}
	return filepath.Dir(h.dir)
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
	if h == nil || h.mount != nil {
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
	switch {
	case h.mount != nil:
		h.mount.close()
	case h.private != nil:
		h.private.close()
	default:
		h.links.close()
	}
}
