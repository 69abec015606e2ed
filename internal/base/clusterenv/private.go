package clusterenv

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// A privateHome is a temporary directory that stands in for the user's home directory. It has none of the user's files,
// apart from copies of settings (settings.go). tools.go and programs.go let installed programs work in it.
type privateHome struct {
	place
	project  string   // see projectOf
	settings []string // the paths in it that kuberow has filled

	cargoHome string // in it; empty if Cargo keeps the user's directory
}

func openPrivate(p place, s scripts) (_ *privateHome, err error) {
	h := &privateHome{place: p}
	if h.project, err = p.projectOf(s.dir); err != nil {
		return nil, err
	}
	h.settings = h.findSettings(s.env)
	if err := h.checkProject(s); err != nil {
		return nil, err
	}
	h.settings = append(h.settings, h.findGoPrograms(s)...)
	// Settings are copied last, because they include links, through which nothing may be written.
	sites, err := h.sharePythonPackages(s.env)
	krewFiles, launcherErr := h.addLaunchers(s)
	if err := errors.Join(err, launcherErr, h.copySettings()); err != nil {
		return nil, fmt.Errorf("create a home directory for the commands: %w", err)
	}
	h.settings = slices.Concat(h.settings, sites, krewFiles)
	return h, nil
}

func (h *privateHome) redirect(user []string) []string {
	env := h.pointToTools(h.follow(user), user)
	if lookup(env, "USERPROFILE") != "" {
		env = with(env, "USERPROFILE", h.dir)
	}
	return with(env, "HOME", h.dir)
}

// close deletes the directory, except for the files that the user may want.
func (h *privateHome) close() {
	h.prune(".")
	if _, err := os.Lstat(h.dir); err == nil {
		h.warn("a command left files in its private home directory; they are in %s", h.keepLeftovers())
	}
}

// prune removes empty directories, and what belongs to the cluster or to a known tool. It follows no link.
func (h *privateHome) prune(name string) {
	path := filepath.Join(h.dir, name)
	info, err := os.Lstat(path)
	if err != nil {
		return
	}
	if info.IsDir() {
		_ = os.Chmod(path, info.Mode()|0o700) // Go's module cache is read-only
		entries, _ := os.ReadDir(path)        // an unreadable directory stays
		for _, entry := range entries {
			h.prune(filepath.Join(name, entry.Name()))
		}
	}
	name = filepath.ToSlash(name)
	isDisposable := isInAny(name, caches) || isInAny(name, installations) || isInAny(name, h.settings)
	hasContent := info.Mode().IsRegular() || info.Mode()&fs.ModeSymlink != 0
	if !hasContent || isDisposable && !h.wasMovedIn(path, info) || isLauncher(path, info) {
		_ = os.Remove(path) // which leaves a directory that is not empty
	}
}

// Commands cannot expect these to last.
var (
	caches = []string{
		".kube/config", ".kube/kuberc", ".kube/cache", ".kube/http-cache", ".kube/kubectx", ".kube/kubens",
		".cache", "Library/Caches", ".npm", ".config/go", "Library/Application Support/go",
	}
	installations = []string{
		".local/share/helm", "Library/helm", ".krew", "go/bin", "go/pkg", ".cargo", ".rustup", ".pyenv", ".asdf",
		".local/share/mise", ".local/state/mise",
	}
)

// isNeverShared reports whether an entry of the user's home directory is hidden on purpose. File names may ignore case.
func isNeverShared(name string) bool {
	return strings.EqualFold(name, kubeDir) || strings.HasPrefix(name, homesDir)
}

func isDir(path string) bool {
	info, err := os.Stat(path)
	return err == nil && info.IsDir()
}

// isInAny takes paths with slashes.
func isInAny(name string, roots []string) bool {
	return slices.ContainsFunc(roots, func(root string) bool { return strings.HasPrefix(name+"/", root+"/") })
}
