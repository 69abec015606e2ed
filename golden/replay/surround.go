package replay

import (
	"path/filepath"
	"strings"

	"kuberow/golden/internal/recording"
	"kuberow/golden/wire"
)

// surround masks the directories that differ between machines.
func surround(run *recording.Run, env []string, temp, dir string) {
	add := func(name, path string) {
		for _, spelling := range spellings(path) {
			run.Surround(name, spelling)
		}
	}
	systemTemp := ""
	for _, variable := range env {
		switch name, value, _ := strings.Cut(variable, "="); name {
		case "HOME":
			add("home", value)
		case "TMPDIR":
			systemTemp = value
		}
	}
	add("tmp", temp)
	add("dir", dir)
	run.SurroundTemp(spellings(systemTemp))
}

// spellings returns a directory's absolute path, with and without symbolic links.
func spellings(path string) []string {
	absolute, err := filepath.Abs(path)
	if err != nil || path == "" {
		return nil
	}
	if resolved, err := filepath.EvalSymlinks(absolute); err == nil {
		return []string{absolute, resolved}
	}
	return []string{absolute}
}

// surroundProxy masks the addresses under which a command knows the server.
func surroundProxy(run *recording.Run, proxy *wire.Proxy) {
	for _, address := range proxy.Addresses() {
		run.Surround("server", address)
	}
}
