package cli

import (
	"slices"
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/spf13/cobra"
)

func helpOf(path string) string {
	var out strings.Builder
	Run(append(strings.Fields(path), "--help"), Streams{Out: &out, ErrOut: &out})
	return out.String()
}

func commandPaths(c *cobra.Command) []string {
	paths := []string{c.CommandPath()}
	for _, sub := range c.Commands() {
		// Libraries write the help of these two.
		if sub.IsAvailableCommand() && sub.Name() != "kubectl" && sub.Name() != "completion" {
			paths = append(paths, commandPaths(sub)...)
		}
	}
	return paths
}

func TestHelpFitsATerminal(t *testing.T) {
	for _, path := range commandPaths(kuberow()) {
		help := helpOf(path)
		for _, width := range []int{20, 80, 100} {
			wrapped := wrapHelp(help, width)
			if !slices.Equal(strings.Fields(wrapped), strings.Fields(help)) {
				t.Errorf("%s has other words at %d columns:\n%s", path, width, wrapped)
			}
			for line := range strings.SplitSeq(wrapped, "\n") {
				isCommand := strings.HasPrefix(line, "  ") && !helpEntry.MatchString(line) && strings.Contains(help, line+"\n")
				if width >= 80 && utf8.RuneCountInString(line) > width && !isCommand {
					t.Errorf("%s has a line of more than %d columns: %s", path, width, line)
				}
			}
		}
		if wrapHelp(help, 1000) != help {
			t.Errorf("the help of %s changes although it fits", path)
		}
	}
}

func TestHelpLayout(t *testing.T) {
	const help = `One two three four five six seven
eight.

Examples:
  kuberow one two three four five six

Flags:
  -a   One two three four five six seven

Other flags:
      --long-name int   One two three four five
`
	const want = `One two three four five six
seven eight.

Examples:
  kuberow one two three four five six

Flags:
  -a   One two three four five
       six seven

Other flags:
      --long-name int
          One two three four
          five
`
	if got := wrapHelp(help, 30); got != want {
		t.Errorf("got:\n%s\nwant:\n%s", got, want)
	}
}

func TestServeHelpBeginsWithTheCommonFlags(t *testing.T) {
	_, flags, _ := strings.Cut(helpOf("kuberow serve"), " flags:\n")
	first, _, _ := strings.Cut(flags, "\n\n")
	if strings.Count(first, "\n")+1 != 10 || !strings.HasPrefix(strings.TrimSpace(first), "--data-dir ") {
		t.Errorf("the first flags are:\n%s", first)
	}
}

func TestEveryCommandHasAGroup(t *testing.T) {
	for _, c := range kuberow().Commands() {
		if c.IsAvailableCommand() && c.GroupID == "" && c.Name() != "completion" && c.Name() != "version" {
			t.Errorf("%s is in no group of kuberow --help", c.Name())
		}
	}
}
