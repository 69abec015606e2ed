package cli

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/pflag"

	"kuberow/server"
	"kuberow/server/feature"
	"kuberow/server/settings"
)

const (
	modesPage   = "../docs/modes.md"
	modesMarker = "<!-- The rest of this page is generated from the tables of features and flags. Run make generate. -->\n"
)

func TestEveryFlagOfServeIsClassified(t *testing.T) {
	var want, got []string
	serve().Flags().VisitAll(func(flag *pflag.Flag) { want = append(want, flag.Name) })
	for _, flag := range settings.AllFlags() {
		got = append(got, flag.Name)
		if _, found := feature.Find(flag.Feature); !found && flag.Feature != settings.Core {
			t.Errorf("--%s belongs to the feature %q, which has no row", flag.Name, flag.Feature)
		}
	}
	slices.Sort(got)
	if !slices.Equal(got, want) {
		t.Errorf("the table of flags in server/settings has\n%v, but serve has\n%v", got, want)
	}
}

func TestModesPageIsCurrent(t *testing.T) {
	page, err := os.ReadFile(modesPage)
	if err != nil {
		t.Fatal(err)
	}
	introduction, _, _ := strings.Cut(string(page), modesMarker)
	want := introduction + modesMarker + flagLists() + featureTable()
	if *update {
		if err := os.WriteFile(modesPage, []byte(want), 0o644); err != nil {
			t.Fatal(err)
		}
	} else if string(page) != want {
		t.Error("docs/modes.md does not match the tables of features and flags; run make generate")
	}
}

// flagLists groups the flags as serve --help does.
func flagLists() string {
	var text strings.Builder
	text.WriteString("\n## Which flags are remembered\n\n| Group | Remembered | Valid for one start |\n|---|---|---|\n")
	flags := serve().Flags()
	var groups []string
	cells := map[string]map[settings.Lifetime][]string{}
	for _, flag := range settings.AllFlags() {
		group := server.FlagGroup(flags.Lookup(flag.Name))
		if cells[group] == nil {
			groups = append(groups, group)
			cells[group] = map[settings.Lifetime][]string{}
		}
		cells[group][flag.Lifetime] = append(cells[group][flag.Lifetime], "`--"+flag.Name+"`")
	}
	for _, group := range groups {
		fmt.Fprintf(&text, "| %s | %s | %s |\n", group,
			strings.Join(cells[group][settings.Remembered], ", "), strings.Join(cells[group][settings.OneStart], ", "))
	}
	return text.String()
}

func featureTable() string {
	var text strings.Builder
	text.WriteString("\n## Features\n\n| Feature | Turned on by | Meaning | Does not combine with |\n|---|---|---|---|\n")
	for _, f := range feature.All() {
		var conflicts []string
		for _, other := range feature.All() {
			if feature.Conflict(f.Name, other.Name) != "" {
				conflicts = append(conflicts, string(other.Name))
			}
		}
		summary := f.Summary
		for _, required := range f.Requires {
			summary += fmt.Sprintf(" It requires %s.", required)
		}
		fmt.Fprintf(&text, "| [%s](%s) | `%s` | %s | %s |\n", f.Name, f.Page, f.Flag, summary, strings.Join(conflicts, ", "))
	}
	return text.String()
}
