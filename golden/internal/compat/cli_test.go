//go:build compat

package compat

import (
	"regexp"
	"slices"
	"strings"
	"testing"
)

var (
	commandLine = regexp.MustCompile(`(?m)^([a-z][a-z-]*)\t`)
	flagLine    = regexp.MustCompile(`(?m)^  (?:(-\w),|   ) (--[\w-]+(?: \S+)?)  `)
)

func TestCommandsAndFlags(t *testing.T) {
	list := func(binary string) []string {
		// Completion does not offer the hidden commands, which running containers depend on.
		return slices.Concat(commands(t, binary), commands(t, binary, "proxy"), commands(t, binary, "dial"))
	}
	checkKept(t, list(*releaseBinary), list(*currentBinary), "snapshot restore --data-dir string")
}

// commands lists a command, its flags with their types and shorthands, and the same for its subcommands.
func commands(t *testing.T, binary string, path ...string) []string {
	t.Helper()
	name := strings.Join(path, " ")
	items := []string{name}
	if name == "kubectl" || name == "help" { // defined by libraries
		return items
	}
	help := output(t, "", binary, slices.Concat(path, []string{"--help"})...)
	for _, m := range flagLine.FindAllStringSubmatch(help, -1) {
		items = append(items, name+" "+m[2])
		if m[1] != "" {
			items = append(items, name+" "+m[1]+", "+m[2])
		}
	}
	if !strings.Contains(help, " [command]\n") {
		return items
	}
	offered := output(t, "", binary, slices.Concat([]string{"__complete"}, path, []string{""})...)
	for _, m := range commandLine.FindAllStringSubmatch(offered, -1) {
		items = append(items, commands(t, binary, slices.Concat(path, m[1:])...)...)
	}
	return items
}
