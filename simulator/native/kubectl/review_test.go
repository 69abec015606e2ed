package kubectl

import (
	"slices"
	"testing"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
	"k8s.io/cli-runtime/pkg/genericiooptions"
)

func commandTree(t *testing.T) *cobra.Command {
	t.Setenv("PATH", "") // kubectl lists the plugins there
	root := newCommand(NewConfigFlags(), genericiooptions.NewTestIOStreamsDiscard())
	root.InitDefaultHelpCmd()
	return root
}

func TestEveryCommandAndFlagIsReviewed(t *testing.T) {
	var walk func(c *cobra.Command)
	walk = func(c *cobra.Command) {
		name := commandName(c)
		if _, rejected := reviewedFlags("!" + name); rejected {
			return
		}
		flags, listed := reviewedFlags(name)
		if !listed {
			t.Errorf("reviewed.txt lacks %s:", name)
		}
		c.LocalFlags().VisitAll(func(flag *pflag.Flag) {
			if !slices.Contains(flags, flag.Name) && !slices.Contains(flags, "!"+flag.Name) {
				t.Errorf("reviewed.txt lacks %s: %s (%q)", name, flag.Name, flag.Usage)
			}
		})
		for _, child := range c.Commands() {
			walk(child)
		}
	}
	walk(commandTree(t))
}

func TestNewCommandsAndFlagsAreRejected(t *testing.T) {
	root := commandTree(t)
	added := &cobra.Command{Use: "added"}
	root.AddCommand(added)
	if got := unreviewed(added); got != "kubectl added" {
		t.Errorf("a new command: got %q", got)
	}
	get, _, err := root.Find([]string{"get"})
	if err != nil {
		t.Fatal(err)
	}
	get.Flags().String("image", "", "reviewed only for other commands")
	if err := get.ParseFlags([]string{"-n", "default", "--image=x"}); err != nil {
		t.Fatal(err)
	}
	if got := unreviewed(get); got != "kubectl get --image" {
		t.Errorf("a new flag: got %q", got)
	}
}
