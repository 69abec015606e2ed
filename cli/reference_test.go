package cli

import (
	"cmp"
	"flag"
	"fmt"
	"io"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

var update = flag.Bool("update", false, "rewrite the generated part of the command reference")

const (
	referencePage   = "../docs/cli.md"
	referenceMarker = "<!-- The rest of this page is generated from the commands' help. Run make generate. -->\n"
)

func TestReferenceIsCurrent(t *testing.T) {
	t.Setenv("KUBEROW_DATA_DIR", "") // it changes the flags' defaults
	page, err := os.ReadFile(referencePage)
	if err != nil {
		t.Fatal(err)
	}
	introduction, _, _ := strings.Cut(string(page), referenceMarker)
	var index, sections strings.Builder
	for _, g := range groups {
		var links []string
		for name := range strings.FieldsSeq(g.commands) {
			links = append(links, fmt.Sprintf("[%s](#kuberow-%[1]s)", name))
		}
		fmt.Fprintf(&index, "- %s %s\n", g.title, strings.Join(links, ", "))
	}
	for _, c := range kuberow().Commands() {
		if c.IsAvailableCommand() {
			describe(&sections, c, "##")
		}
	}
	want := introduction + referenceMarker + "\n## Commands\n\n" + index.String() + sections.String()
	if *update {
		if err := os.WriteFile(referencePage, []byte(want), 0o644); err != nil {
			t.Fatal(err)
		}
	} else if string(page) != want {
		t.Error("docs/cli.md does not match the commands' help; run make generate")
	}
}

// sharedFlags has the placeholders of the flags that the page's introduction describes, by their help text.
var sharedFlags = map[string]string{
	"Data directory; the server does not have to be running": "DIR",
	"Data directory of the running server":                   "DIR",
	"Namespace of the object":                                "NAME",
}

// describe writes a command's help, without the parts that the page has elsewhere.
func describe(w io.Writer, c *cobra.Command, heading string) {
	usage := strings.Replace(c.UseLine(), " [flags]", "", 1)
	c.LocalFlags().VisitAll(func(f *pflag.Flag) {
		if value, shared := sharedFlags[f.Usage]; shared {
			usage += fmt.Sprintf(" [--%s %s]", f.Name, value)
			f.Hidden = true
		}
	})
	parts := []string{usage, strings.TrimSpace(cmp.Or(c.Long, c.Short))}
	brief, detailed := subcommands(c)
	if brief != "" {
		parts = append(parts, "Commands:"+brief)
	}
	repeated := regexp.MustCompile(`^(Usage:|Available Commands:|Global Flags:|Use ")`)
	help := strings.Split(strings.TrimSpace(c.UsageString()), "\n\n")
	parts = append(parts, slices.DeleteFunc(help, repeated.MatchString)...)
	fmt.Fprintf(w, "\n%s %s\n\n```text\n%s\n```\n", heading, c.CommandPath(), strings.Join(parts, "\n\n"))
	for _, sub := range detailed {
		describe(w, sub, heading+"#")
	}
}

// subcommands returns a line for each subcommand, and those that have more help than that line.
func subcommands(c *cobra.Command) (lines string, detailed []*cobra.Command) {
	for _, sub := range c.Commands() {
		hasMore := sub.Long != "" || sub.HasExample() || sub.HasAvailableLocalFlags() || len(sub.Aliases) > 0
		switch {
		case !sub.IsAvailableCommand():
		case hasMore && c.Name() != "completion": // Cobra writes the help for each shell
			lines += fmt.Sprintf("\n  %-19s  See below", sub.Name())
			detailed = append(detailed, sub)
		default:
			lines += fmt.Sprintf("\n  %-19s  %s", sub.Use, sub.Short)
		}
	}
	return lines, detailed
}
