package cli

import (
	"cmp"
	"flag"
	"fmt"
	"io"
	"os"
	"strings"
	"testing"

	"github.com/spf13/cobra"
)

var update = flag.Bool("update", false, "rewrite the generated part of the command reference")

const (
	referencePage   = "../../docs/cli.md"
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
	for _, c := range kuberow(ServerCommands()).Commands() {
		if c.IsAvailableCommand() {
			fmt.Fprintf(&index, "| [%s](#kuberow-%[1]s) | %s |\n", c.Name(), c.Short)
			describe(&sections, c, "##")
		}
	}
	want := introduction + referenceMarker + "\n## Commands\n\n| Command | Purpose |\n|---|---|\n" +
		index.String() + sections.String()
	if *update {
		if err := os.WriteFile(referencePage, []byte(want), 0o644); err != nil {
			t.Fatal(err)
		}
	} else if string(page) != want {
		t.Error("docs/cli.md does not match the commands' help; run make generate")
	}
}

func describe(w io.Writer, c *cobra.Command, heading string) {
	description := strings.TrimSpace(cmp.Or(c.Long, c.Short))
	fmt.Fprintf(w, "\n%s %s\n\n```text\n%s\n\n%s```\n", heading, c.CommandPath(), description, c.UsageString())
	for _, sub := range c.Commands() {
		if sub.IsAvailableCommand() && c.Name() != "completion" { // Cobra writes the help for each shell
			describe(w, sub, heading+"#")
		}
	}
}
