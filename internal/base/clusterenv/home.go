package clusterenv

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"os/user"
	"path/filepath"
	"runtime"
	"strings"
	"sync"
	"time"

	"kuberow/internal/base/filelock"
)

const (
	homesDir   = ".kuberow-homes"
	kubeDir    = ".kube"
	lockSuffix = ".lock"
)

// A Home stands in for the user's home directory. It has its own .kube, and a symbolic link to every other entry, so
// most writes go straight to the user's files. Close moves the others there; see restore.go.
//
// Homes are numbered directories in ~/.kuberow-homes, which are reused and never removed. So a file moves by a rename,
// survives kill -9 and a reboot, and stays reachable under a path that a script has stored.
//
// A Home is safe for concurrent use. A nil Home is the user's own directory.
type Home struct {
	real, dir string
	warnings  io.Writer
	opened    time.Time
	lock      *os.File // held while in use, and contains real until the files are restored; nil if dir is temporary
	readOnly  bool     // real cannot be written

	mu        sync.Mutex
	linked    map[string]bool // so that a link that a command has removed does not come back
	originals map[string]original
}

// OpenHome returns a stand-in for the home directory in env. It returns nil where links cannot be created, as on
// Windows without Developer Mode.
func OpenHome(env []string, warnings io.Writer) (*Home, error) {
	h := &Home{real: userHome(env), warnings: warnings, opened: time.Now(), linked: map[string]bool{}}
	if err := h.create(); err != nil {
		return nil, fmt.Errorf("create a home directory for the commands: %w", err)
	}
	failure := h.link()
	h.warnOfStartupFiles(env)
	if failure == nil {
		h.rememberOriginals()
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

func (h *Home) create() (err error) {
	if h.claim() == nil {
		return nil
	}
	// The file system may lack locks, or the numbered directories may belong to root after sudo.
	if h.dir, err = os.MkdirTemp(h.real, homesDir+"-"); err == nil {
		return nil
	}
	h.readOnly = true
	if h.dir, err = os.MkdirTemp("", "kuberow-home-"); err != nil {
		return err
	}
	h.dir, err = filepath.Abs(h.dir)
	return err
}

// numbered pads a name, so that RealPaths does not find one directory's path in another's.
func numbered(n int) string { return fmt.Sprintf("%03d", n) }

var errBusy = errors.New("the directory is in use")

// openLocked returns errBusy if the file is locked.
func openLocked(path string) (*os.File, error) {
	f, err := os.OpenFile(path, os.O_RDWR|os.O_CREATE, 0o600)
	if err != nil {
		return nil, err
	}
	if locked, err := filelock.Try(f); !locked {
		return nil, errors.Join(cmp.Or(err, errBusy), f.Close())
	}
	return f, nil
}

// claim restores the files of killed processes, and takes the first free directory.
func (h *Home) claim() error {
	parent := filepath.Join(h.real, homesDir)
	if err := os.MkdirAll(parent, 0o700); err != nil {
		return err
	}
	for n := 0; ; n++ {
		dir := filepath.Join(parent, numbered(n))
		if _, err := os.Stat(dir + lockSuffix); err != nil {
			break
		}
		if lock, err := h.acquire(dir); err == nil {
			_ = lock.Close() // nothing is buffered
		}
	}
	for n := 0; ; n++ {
		h.dir = filepath.Join(parent, numbered(n))
		lock, err := h.acquire(h.dir)
		if errors.Is(err, errBusy) {
			continue
		}
		if err != nil {
			return err
		}
		if err := h.reset(); err != nil {
			return errors.Join(err, lock.Close())
		}
		_, writeErr := lock.WriteAt([]byte(h.real), 0)
		info, statErr := lock.Stat()
		if err := errors.Join(writeErr, statErr); err != nil {
			return errors.Join(err, lock.Close())
		}
		h.lock = lock
		h.opened = info.ModTime() // by the clock of the file system
		return nil
	}
}

// acquire locks a directory, and restores what its last user left in it.
func (h *Home) acquire(dir string) (*os.File, error) {
	lock, err := openLocked(dir + lockSuffix)
	if err != nil {
		return nil, err
	}
	info, err := lock.Stat()
	if err == nil && info.Size() > 0 {
		left := &Home{real: h.real, dir: dir, warnings: h.warnings, opened: info.ModTime()}
		// If the home directory had another path then, as in a container, the links would look like a command's.
		path, readErr := io.ReadAll(lock)
		err = errBusy
		if readErr == nil && string(path) == h.real && left.restore() {
			err = lock.Truncate(0)
		}
	}
	if err != nil {
		return nil, errors.Join(err, lock.Close())
	}
	return lock, nil
}

// Close moves what the commands wrote to the user's home directory, and warns about what it cannot move.
func (h *Home) Close() {
	if h == nil {
		return
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	h.fillCopies()
	restored := h.readOnly || h.restore()
	if h.lock == nil {
		if restored {
			_ = os.RemoveAll(h.dir) // which does not follow the links
		}
		return
	}
	if restored {
		_ = h.lock.Truncate(0) // or else the next user looks through the directory again
	}
	_ = h.lock.Close()
}

// Dir returns the path of a Home that is not nil.
func (h *Home) Dir() string { return h.dir }

// RealPaths replaces the stand-in's path in a text with the user's, so that results do not depend on it.
func (h *Home) RealPaths(text string) string {
	if h == nil {
		return text
	}
	return strings.ReplaceAll(text, h.dir, h.real)
}

func (h *Home) warn(format string, args ...any) {
	fmt.Fprintf(h.warnings, "kuberow: warning: "+format+"\n", args...)
}

// isPrivate reports whether an entry is neither linked nor moved. File names may ignore case.
func isPrivate(name string) bool {
	return strings.EqualFold(name, kubeDir) || strings.HasPrefix(name, homesDir)
}

// isLink reports whether an entry is still the link to its namesake.
func (h *Home) isLink(name string) bool {
	target, err := os.Readlink(filepath.Join(h.dir, name))
	return err == nil && target == filepath.Join(h.real, name)
}

// link adds links for the user's new entries, and removes those whose entries are gone.
func (h *Home) link() error {
	own, err := os.ReadDir(h.dir)
	if err != nil {
		return err
	}
	for _, entry := range own {
		name := entry.Name()
		if _, err := os.Lstat(filepath.Join(h.real, name)); errors.Is(err, fs.ErrNotExist) && h.isLink(name) {
			_ = os.Remove(filepath.Join(h.dir, name)) // a command may just have done so
			delete(h.linked, name)
			delete(h.originals, name)
		}
	}
	entries, err := os.ReadDir(h.real)
	if err != nil && !h.readOnly { // an account such as nobody has no home directory
		return err
	}
	for _, entry := range entries {
		name := entry.Name()
		if isPrivate(name) || h.linked[name] {
			continue
		}
		path := filepath.Join(h.dir, name)
		err := os.Symlink(filepath.Join(h.real, name), path)
		if err != nil && !errors.Is(err, fs.ErrExist) {
			return err
		}
		if err == nil && !h.isLink(name) { // Windows normalizes paths
			return errors.Join(errors.New("the system changes the targets of links"), os.Remove(path))
		}
		h.linked[name] = true
	}
	return nil
}

// prepare fills .kube with copies. With a link, a script's "cp $KUBECONFIG ~/.kube/config" would fail.
func (h *Home) prepare(kubeconfig string) error {
	h.mu.Lock()
	defer h.mu.Unlock()
	config, err := os.ReadFile(kubeconfig)
	if err != nil {
		return err
	}
	root, err := os.OpenRoot(h.dir) // so that no link that a command has made leads to the user's kubeconfig
	if err != nil {
		return err
	}
	defer root.Close()
	write := func(name string, text []byte) error {
		const draft = kubeDir + "/draft" // a background command may be reading the file
		if err := errors.Join(root.MkdirAll(kubeDir, 0o700), root.WriteFile(draft, text, 0o600)); err != nil {
			return err
		}
		return root.Rename(draft, kubeDir+"/"+name)
	}
	if _, err := root.Lstat(kubeDir); errors.Is(err, fs.ErrNotExist) {
		if preferences, err := os.ReadFile(filepath.Join(h.real, kubeDir, "kuberc")); err == nil {
			if err := write("kuberc", preferences); err != nil {
				return err
			}
		}
	}
	return errors.Join(write("config", config), h.link())
}

func (h *Home) redirect(env []string) []string {
	// Go and Cargo compile every dependency again if the path of its source changes.
	if lookup(env, "GOPATH") == "" && !storesGoPath(env) {
		env = with(env, "GOPATH", filepath.Join(h.real, "go"))
	}
	env = with(env, "CARGO_HOME", cmp.Or(lookup(env, "CARGO_HOME"), filepath.Join(h.real, ".cargo")))
	if strings.EqualFold(lookup(env, "USERPROFILE"), h.real) {
		env = with(env, "USERPROFILE", h.dir)
	}
	return with(env, "HOME", h.dir)
}

// storesGoPath reports whether "go env -w" has set GOPATH, which a variable would override.
func storesGoPath(env []string) bool {
	dir, _ := os.UserConfigDir() // without it, there is no such file
	settings, err := os.ReadFile(cmp.Or(lookup(env, "GOENV"), filepath.Join(dir, "go", "env")))
	return err == nil && lookup(strings.Split(string(settings), "\n"), "GOPATH") != ""
}
