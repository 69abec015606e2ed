package clusterenv

import (
	"os"
	"path/filepath"
	"strings"

	"kuberow/internal/base/lazyregexp"
)

// A startup file can set KUBECONFIG again. A private home has none, and this file closes the other ways to one.

// readsStartupFiles matches the shells that always read such files from HOME, and the options with which others do.
var readsStartupFiles = lazyregexp.New(`(?m)(^|[\s/;|&('"])((fish|t?csh|pwsh|nu)($|[\s;|&)'"])|` +
	`(ba|da|a|k|z)?sh( +-\S+)* +(-[a-zA-Z]*[il]|--login))`)

// clients are the programs that a startup file may have replaced with a function for another cluster.
var clients = []string{"kubectl", "helm", "kuberow"}

// Clients returns the names whose aliases and functions an interactive shell must drop after its startup files.
func Clients() []string { return clients }

// withoutStartupFiles does what [Cluster.Unset] and [Cluster.Variables] cannot express.
func withoutStartupFiles(env []string) []string {
	for _, name := range clients {
		env = without(env, "BASH_FUNC_"+name+"%%")
	}
	// For sh, ENV is an absolute path. Scripts have a variable of the same name, as in ENV=staging.
	file := os.Expand(lookup(env, "ENV"), func(name string) string { return lookup(env, name) })
	if filepath.IsAbs(file) || strings.HasPrefix(file, "/") {
		env = without(env, "ENV")
	}
	// The outermost bash reads ~/.bashrc even for -c, if it seems to have been started by sshd.
	if level := lookup(env, "SHLVL"); level == "" || level == "0" {
		env = with(env, "SHLVL", "1")
	}
	return env
}
