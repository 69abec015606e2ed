package kubectl

import (
	_ "embed"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

//go:embed reviewed.txt
var reviewed string

func commandName(c *cobra.Command) string { return strings.TrimPrefix(c.CommandPath(), "kubectl ") }

// reviewedFlags returns the entries of reviewed.txt for a command, and whether the command is listed.
func reviewedFlags(command string) (flags []string, listed bool) {
	for line := range strings.Lines(reviewed) {
		if rest, ok := strings.CutPrefix(line, command+":"); ok {
			flags = append(flags, strings.Fields(rest)...)
			listed = true
		}
	}
	return flags, listed
}

// unreviewed names the parsed command or one of its flags, unless all are known to leave the host alone.
func unreviewed(c *cobra.Command) (what string) {
	if _, listed := reviewedFlags(commandName(c)); !listed {
		return c.CommandPath()
	}
	c.Flags().Visit(func(flag *pflag.Flag) {
		owner := c
		for owner.HasParent() && owner.LocalFlags().Lookup(flag.Name) != flag {
			owner = owner.Parent()
		}
		if allowed, _ := reviewedFlags(commandName(owner)); !slices.Contains(allowed, flag.Name) {
			what = c.CommandPath() + " --" + flag.Name
		}
	})
	return what
}
