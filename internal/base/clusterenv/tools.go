package clusterenv

import (
	"cmp"
	"os"
	"path/filepath"
	"runtime"
	"strings"
)

// Programs that are installed in the user's home directory must work in a privateHome too. But each of the user's files
// may have only one route. If a variable led Helm to the user's settings, a script could save ~/.config/helm, run
// "helm repo remove" and restore its copy, and would have saved one directory and changed another. Such a variable
// would also outlast a script's own HOME=$(mktemp -d).
//
// So settings are copied (settings.go), programs get launchers (programs.go), and the variables here lead only to
// caches and to version managers' programs.

// A sharedDir is a directory of the user's, and the variable that tells a program where it is.
type sharedDir struct {
	variable string
	base     baseDir
	path     string
}

// A baseDir is a directory in the home directory that a variable can move.
type baseDir struct {
	variable string
	path     string
	mac      string // the path on macOS, if it differs
}

var (
	dataHome  = baseDir{variable: "XDG_DATA_HOME", path: ".local/share"}
	stateHome = baseDir{variable: "XDG_STATE_HOME", path: ".local/state"}
	cacheHome = baseDir{variable: "XDG_CACHE_HOME", path: ".cache", mac: "Library/Caches"}
)

var versionManagers = []sharedDir{
	{variable: "RUSTUP_HOME", path: ".rustup"},
	{variable: "PYENV_ROOT", path: ".pyenv"},
	{variable: "ASDF_DATA_DIR", path: ".asdf"},
	{variable: "MISE_DATA_DIR", base: dataHome, path: "mise"},
	{variable: "MISE_STATE_DIR", base: stateHome, path: "mise"}, // which says what programs "mise prune" must keep
	{variable: "MISE_CACHE_DIR", base: cacheHome, path: "mise"},
}

// locate returns a base directory for the user in env.
func (p place) locate(env []string, base baseDir) string {
	if runtime.GOOS == "darwin" {
		base.path = cmp.Or(base.mac, base.path)
	}
	return cmp.Or(lookup(env, base.variable), filepath.Join(p.real, base.path))
}

// pointToTools adds to env the variables that it lacks. user is the environment before anything followed HOME.
func (h *privateHome) pointToTools(env, user []string) []string {
	set := func(variable, path string) {
		if lookup(user, variable) == "" {
			env = with(env, variable, path)
		}
	}
	for _, tool := range versionManagers {
		if path := filepath.Join(h.locate(user, tool.base), tool.path); isDir(path) {
			set(tool.variable, path)
		}
	}
	// Below the user's home directory, mise would also find the originals, and take them for a project's settings.
	if path := filepath.Join(h.real, ".config", "mise"); isDir(path) {
		set("MISE_IGNORED_CONFIG_PATHS", path)
	}
	if h.cargoHome != "" {
		env = with(env, "CARGO_HOME", h.cargoHome)
	}
	// Go's caches need not exist yet, or a new machine would download and compile everything again in each run.
	if !isDir(h.real) {
		return env
	}
	if !storesGoSetting(user, "GOPATH") && !storesGoSetting(user, "GOMODCACHE") {
		first, _, _ := strings.Cut(lookup(user, "GOPATH"), string(filepath.ListSeparator))
		set("GOMODCACHE", filepath.Join(cmp.Or(first, filepath.Join(h.real, "go")), "pkg", "mod"))
	}
	if runtime.GOOS == "darwin" { // where Go ignores the variable
		user = without(user, cacheHome.variable)
	}
	if runtime.GOOS != "windows" && !storesGoSetting(user, "GOCACHE") {
		set("GOCACHE", filepath.Join(h.locate(user, cacheHome), "go-build"))
	}
	return env
}

// storesGoSetting reports whether "go env -w" has stored a value, which a variable of that name would override.
func storesGoSetting(env []string, name string) bool {
	dir, _ := os.UserConfigDir() // without it, there is no such file
	settings, err := os.ReadFile(cmp.Or(lookup(env, "GOENV"), filepath.Join(dir, "go", "env")))
	return err == nil && lookup(strings.Split(string(settings), "\n"), name) != ""
}
