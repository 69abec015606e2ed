package cli

import (
	"fmt"
	"strings"

	"github.com/spf13/cobra"
)

// commandPages names the page of the manual that explains a command and its subcommands.
var commandPages = map[string]string{
	"at":          "history",
	"check":       "troubleshooting",
	"class":       "class",
	"clock":       "history",
	"cluster":     "members",
	"compact":     "history",
	"completion":  "install",
	"controllers": "simulation",
	"diagnose":    "troubleshooting",
	"diff":        "history",
	"down":        "docker",
	"drill":       "drills",
	"envtest":     "testing",
	"etcd":        "etcd",
	"export":      "history",
	"fail":        "simulation",
	"fork":        "history",
	"history":     "history",
	"image":       "simulation",
	"import":      "import",
	"install":     "gateway",
	"kubectl":     "tutorial",
	"lab":         "labs",
	"lab grade":   "grading",
	"lab new":     "writing-labs",
	"lab open":    "grading",
	"lesson":      "lessons",
	"lesson new":  "writing-lessons",
	"member":      "members",
	"node":        "nodes",
	"raft":        "members",
	"replay":      "wire",
	"ripple":      "history",
	"role":        "faults",
	"serve":       "modes",
	"snapshot":    "snapshots",
	"sql":         "sql",
	"ssh":         "administration",
	"stop":        "docker",
	"test":        "operators",
	"trace":       "networking",
	"ui":          "webui",
	"url":         "networking",
	"watch":       "history",
	"why":         "history",
	"wire":        "wire",
}

// pageOf returns a command's page, or else the command reference.
func pageOf(c *cobra.Command) string {
	for ; c.HasParent(); c = c.Parent() {
		_, command, _ := strings.Cut(c.CommandPath(), " ")
		if page, found := commandPages[command]; found {
			return page
		}
	}
	return "cli"
}

// addPagesToHelp ends the help of each command below root with its page.
func addPagesToHelp(root *cobra.Command) {
	help := root.HelpFunc()
	root.SetHelpFunc(func(c *cobra.Command, args []string) {
		help(c, args)
		if c != root {
			_, _ = fmt.Fprintf(c.OutOrStdout(), "\nManual: kuberow docs %s\n", pageOf(c))
		}
	})
}
