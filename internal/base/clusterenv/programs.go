package clusterenv

import (
	"bytes"
	"cmp"
	"debug/buildinfo"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"kuberow/internal/base/lazyregexp"
	"kuberow/internal/base/shellword"
)

// Scripts look for installed programs in directories that follow HOME, such as $(go env GOPATH)/bin. A private home has
// a launcher there for each of the user's programs: a script that executes the real one. Unlike a link, a launcher can
// be overwritten without harm. Unlike a copy, it takes no time to create, and the program still finds the files next to it.

const launcherMark = "# kuberow's launcher for an installed program"

const launcherStart = "#!/bin/sh\n" + launcherMark + "\n"

// launcherText takes the program. If a shell sources the launcher, exec would end that shell, so the launcher sources
// the program too. $0 is then not a launcher, except in zsh.
const launcherText = launcherStart + `if [ -z "${ZSH_VERSION-}" ] && [ -f "$0" ] &&
	({ read -r line && read -r line; } <"$0" && [ "$line" = "` + launcherMark + `" ]) 2>/dev/null; then
	exec %[1]s "$@"
fi
. %[1]s
`

// addLaunchers returns the other files that it has created for Krew.
func (h *privateHome) addLaunchers(s scripts) (krewFiles []string, err error) {
	for _, bin := range append(h.goBins(s.env), h.inPythonBases(s.env, "bin")...) {
		for _, name := range programsIn(filepath.Join(h.real, bin)) {
			path := filepath.Join(bin, name)
			if !slices.Contains(h.settings, filepath.ToSlash(path)) { // which are copied
				err = errors.Join(err, h.writeLauncher(path, filepath.Join(h.real, path)))
			}
		}
		h.settings = append(h.settings, h.findLibraries(bin)...)
	}
	krewFiles, krewErr := h.addKrewPlugins(s)
	return krewFiles, errors.Join(err, krewErr, h.addCargoHome(s.env))
}

// findLibraries returns the small files in a directory of programs that cannot be executed, but may be sourced.
func (h *privateHome) findLibraries(bin string) (names []string) {
	entries, _ := os.ReadDir(filepath.Join(h.real, bin)) // it need not exist
	for _, entry := range entries {
		name := filepath.Join(bin, entry.Name())
		info, err := os.Stat(filepath.Join(h.real, name))
		if err == nil && info.Mode()&0o111 == 0 && info.Mode().IsRegular() && info.Size() <= maxScriptSize {
			names = append(names, filepath.ToSlash(name))
		}
	}
	return names
}

// programsIn returns the names of the executable files in a directory, which need not exist.
func programsIn(dir string) (names []string) {
	entries, _ := os.ReadDir(dir) // a shell could not list an unreadable directory either
	for _, entry := range entries {
		info, err := os.Stat(filepath.Join(dir, entry.Name()))
		if err == nil && info.Mode().IsRegular() && info.Mode()&0o111 != 0 {
			names = append(names, entry.Name())
		}
	}
	return names
}

func (h *privateHome) writeLauncher(name, program string) error {
	path := filepath.Join(h.dir, name)
	if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
		return err
	}
	return os.WriteFile(path, fmt.Appendf(nil, launcherText, shellword.Quote(program)), 0o700)
}

func isLauncher(path string, info fs.FileInfo) bool {
	const maxSize = 4096
	if !info.Mode().IsRegular() || info.Size() > maxSize {
		return false
	}
	text, _ := os.ReadFile(path) // an unreadable file is kept
	return bytes.HasPrefix(text, []byte(launcherStart))
}

// goBins returns Go's directories of programs that follow HOME.
func (h *privateHome) goBins(env []string) (bins []string) {
	dirs := []string{lookup(env, "GOBIN")}
	for _, path := range filepath.SplitList(cmp.Or(lookup(env, "GOPATH"), filepath.Join(h.real, "go"))) {
		dirs = append(dirs, filepath.Join(path, "bin"))
	}
	for _, dir := range dirs {
		if bin, found := h.inHome(dir); found {
			bins = append(bins, bin)
		}
	}
	return bins
}

// goInstall matches the commands that install a program, or that run Go code, which could. It is loose, to match
// $(GO) install and ["go", "install"] too. A needless match only costs time.
var goInstall = lazyregexp.New(`(?i)\bgo.*(\binstall\b|\bbuild\b.*\bgo(path|bin|/bin))|` +
	`\bgo\W+(generate|run|test|tool)\b`)

// findGoPrograms returns the programs that must be copied, because go install refuses to replace a script. Copying all
// of them in every run would take too long.
func (h *privateHome) findGoPrograms(s scripts) (names []string) {
	installs := goInstall().MatchString(s.text)
	for _, bin := range h.goBins(s.env) {
		entries, _ := os.ReadDir(filepath.Join(h.real, bin)) // it need not exist
		for _, entry := range entries {
			name := filepath.Join(bin, entry.Name())
			isNamed := strings.Contains(s.text, "/"+entry.Name())
			if entry.Type().IsRegular() && (installs || isNamed || isFromWorkingCopy(filepath.Join(h.real, name))) {
				names = append(names, filepath.ToSlash(name))
			}
		}
	}
	return names
}

// isFromWorkingCopy reports whether a Go program was built from local sources, which a test may install again.
func isFromWorkingCopy(program string) bool {
	build, err := buildinfo.ReadFile(program)
	return err == nil && build.Main.Sum == ""
}

// addKrewPlugins gives Krew a root in which it can install any plugin again.
func (h *privateHome) addKrewPlugins(s scripts) (files []string, err error) {
	root, found := h.inHome(cmp.Or(lookup(s.env, "KREW_ROOT"), filepath.Join(h.real, ".krew")))
	bin := filepath.Join(h.real, root, "bin")
	plugins := programsIn(bin)
	// Krew prints a warning if its root exists but is not on PATH, so the root is created only if it may be needed.
	isOnPath := slices.Contains(filepath.SplitList(lookup(s.env, "PATH")), bin)
	namesRoot := strings.Contains(s.text, "KREW_ROOT") || strings.Contains(s.text, root)
	if !found || len(plugins) == 0 || isOnPath && !namesRoot {
		return nil, nil
	}
	// Krew rejects a root that has plugins and an empty directory of receipts. It reads only files that end in .yaml.
	receipt := filepath.Join(root, "receipts", "kuberow")
	files = append(files, filepath.ToSlash(receipt))
	err = errors.Join(
		os.MkdirAll(filepath.Join(h.dir, root, "bin"), 0o700),
		os.MkdirAll(filepath.Join(h.dir, root, "receipts"), 0o700),
		os.WriteFile(filepath.Join(h.dir, receipt), nil, 0o600))
	for _, name := range plugins { // Krew replaces only links
		link := filepath.Join(root, "bin", name)
		launcher := filepath.Join(root, "launchers", name)
		files = append(files, filepath.ToSlash(link))
		err = errors.Join(err,
			h.writeLauncher(launcher, filepath.Join(bin, name)),
			os.Symlink(filepath.Join(h.dir, launcher), filepath.Join(h.dir, link)))
	}
	return files, err
}

const cargoDir = ".cargo"

// addCargoHome creates a directory for CARGO_HOME, if the user's is in the home directory. Cargo has no variable for
// its downloads alone, so those are links to a cache that has none of the user's files.
func (h *privateHome) addCargoHome(env []string) error {
	mine := cmp.Or(lookup(env, "CARGO_HOME"), filepath.Join(h.real, cargoDir))
	if _, follows := h.inHome(mine); !follows || !isDir(mine) {
		return nil
	}
	h.cargoHome = filepath.Join(h.dir, cargoDir)
	err := os.MkdirAll(h.cargoHome, 0o700)
	for _, name := range programsIn(filepath.Join(mine, "bin")) {
		err = errors.Join(err, h.writeLauncher(filepath.Join(cargoDir, "bin", name), filepath.Join(mine, "bin", name)))
	}
	// cargo install replaces a program only if these say that it belongs to the same package.
	for _, name := range []string{".crates.toml", ".crates2.json"} {
		if list, missing := readRegular(filepath.Join(mine, name)); missing == nil {
			err = errors.Join(err, os.WriteFile(filepath.Join(h.cargoHome, name), list, 0o600))
		}
	}
	cache := filepath.Join(h.locate(env, cacheHome), "kuberow", "cargo")
	linkCargoCache(cache, h.cargoHome)
	return err
}

// linkCargoCache reports no error, because without the cache, Cargo only downloads again in each run.
func linkCargoCache(cache, home string) {
	for _, name := range []string{"registry", "git"} {
		if os.MkdirAll(filepath.Join(cache, name), 0o700) != nil {
			return
		}
	}
	// Concurrent runs must share Cargo's two lock files too.
	for _, name := range []string{"registry", "git", ".package-cache", ".package-cache-mutate"} {
		_ = os.Symlink(filepath.Join(cache, name), filepath.Join(home, name))
	}
}
