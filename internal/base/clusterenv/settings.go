package clusterenv

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// A private home gets copies of some tools' settings, and the variables that lead to the originals follow them there.

var (
	// The indexes of Helm's repositories are in its cache, and must match its list of repositories.
	inConfig = []string{"helm", "git", "go/env", "mise"}
	inData   = []string{"helm/plugins", "helm/starters"}
	inCache  = []string{"helm/repository"}
	itself   = []string{"."}
)

// usualSettings lists, by directory in the home directory, what is copied from it.
var usualSettings = map[string][]string{
	".": {".gitconfig", ".tool-versions", ".asdfrc"}, ".config": inConfig, ".local/share": inData, ".cache": inCache,

	"Library": inData, "Library/Caches": inCache, "Library/Preferences": {"helm"},
	"Library/Application Support": {"go/env"},
}

// followers lists the variables that follow HOME, and what is copied from where they point. Some hold lists of paths.
var followers = map[string][]string{
	"XDG_CONFIG_HOME": inConfig, "XDG_DATA_HOME": inData, "XDG_CACHE_HOME": inCache,
	"XDG_STATE_HOME": nil, "XDG_BIN_HOME": nil, "XDG_CONFIG_DIRS": nil, "XDG_DATA_DIRS": nil,

	"HELM_CONFIG_HOME": {"repositories.yaml", "registry", "registry.json"}, "HELM_DATA_HOME": {"plugins", "starters"},
	"HELM_CACHE_HOME": {"repository"}, "HELM_PLUGINS": itself, "HELM_REGISTRY_CONFIG": itself,
	"HELM_REPOSITORY_CONFIG": itself, "HELM_REPOSITORY_CACHE": itself, "HELM_CONTENT_CACHE": nil,

	"GIT_CONFIG_GLOBAL": itself, "KREW_ROOT": nil, "PYTHONUSERBASE": nil,
	"GOENV": itself, "GOPATH": nil, "GOBIN": nil,
	"ASDF_CONFIG_FILE": itself, "MISE_CONFIG_DIR": itself, "MISE_GLOBAL_CONFIG_FILE": itself,
}

// inHome returns a path relative to the user's home directory. It excludes the project, which the commands reach by its
// real path.
func (h *privateHome) inHome(path string) (name string, found bool) {
	resolved, _ := filepath.EvalSymlinks(h.real) // if that fails, it has no other spelling
	for _, home := range []string{h.real, resolved} {
		name, err := filepath.Rel(home, path)
		if err != nil || !filepath.IsAbs(path) || !filepath.IsLocal(name) {
			continue
		}
		inProject := isBelow(h.project, h.real) && isWithin(filepath.Join(h.real, name), h.project)
		return name, !inProject
	}
	return "", false
}

// follow moves the followers that point into the user's home directory.
func (h *privateHome) follow(env []string) []string {
	for variable := range followers {
		paths := filepath.SplitList(lookup(env, variable))
		for i, path := range paths {
			if name, found := h.inHome(path); found {
				paths[i] = filepath.Join(h.dir, name)
			}
		}
		if len(paths) > 0 {
			env = with(env, variable, strings.Join(paths, string(filepath.ListSeparator)))
		}
	}
	return env
}

// findSettings returns the paths to copy for the user in env, relative to the home directory.
func (h *privateHome) findSettings(env []string) (roots []string) {
	add := func(dir string, names []string) {
		for _, name := range names {
			roots = append(roots, filepath.ToSlash(filepath.Join(dir, name)))
		}
	}
	for dir, names := range usualSettings {
		add(dir, names)
	}
	for variable, names := range followers {
		for _, path := range filepath.SplitList(lookup(env, variable)) {
			if dir, found := h.inHome(path); found {
				add(dir, names)
			}
		}
	}
	slices.Sort(roots)
	return slices.DeleteFunc(slices.Compact(roots), func(root string) bool {
		top, _, _ := strings.Cut(root, "/")
		return top == "." || isNeverShared(top)
	})
}

func (h *privateHome) copySettings() error {
	for _, root := range h.settings {
		// A tool could not read an unreadable directory either.
		err := fs.WalkDir(os.DirFS(h.real), root, func(name string, entry fs.DirEntry, _ error) error {
			isChart := strings.HasSuffix(name, ".tgz") && filepath.Base(filepath.Dir(name)) == "repository"
			if entry == nil || isChart { // Helm downloads a chart again anyway
				return nil
			}
			return copySetting(filepath.Join(h.real, name), filepath.Join(h.dir, name), entry)
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// copySetting copies the target of a link to a file. A link to a directory stays a link, because Helm makes one for a
// plugin's working copy, which a test may be about to build.
func copySetting(from, to string, entry fs.DirEntry) error {
	info, _ := os.Stat(from)
	_, missing := os.Lstat(to)
	switch {
	case info == nil || missing == nil: // roots can overlap
		return nil
	case entry.IsDir():
		return os.MkdirAll(to, 0o700)
	case info.IsDir():
		target, err := filepath.EvalSymlinks(from)
		if err != nil {
			return err
		}
		return os.Symlink(target, to)
	case !info.Mode().IsRegular():
		return nil
	}
	if err := copyFile(from, to); !errors.Is(err, fs.ErrPermission) {
		return err
	}
	return nil
}

// copyFile never overwrites a file.
func copyFile(from, to string) error {
	source, err := os.Open(from)
	if err != nil {
		return err
	}
	defer func() { _ = source.Close() }() // it was only read
	info, err := source.Stat()
	if err := errors.Join(err, os.MkdirAll(filepath.Dir(to), 0o700)); err != nil {
		return err
	}
	target, err := os.OpenFile(to, os.O_WRONLY|os.O_CREATE|os.O_EXCL, info.Mode().Perm()|0o600)
	if err != nil {
		return err
	}
	_, err = target.ReadFrom(source)
	return errors.Join(err, target.Close())
}
