package integration

import (
	"io"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
	"k8s.io/cli-runtime/pkg/genericiooptions"
	"k8s.io/kubectl/pkg/cmd"

	"kuberow/cli"
	"kuberow/walkthrough/internal/cmdline"
)

// This test fails when kubectl or kuberow gains a flag for a file that Confine does not know.
func TestEveryFileFlagIsConfined(t *testing.T) {
	mentionsFile := regexp.MustCompile(`(?i)\b(file|filename|path|director|folder)`)
	notFiles := []string{
		"output", "template", // see TestOutputFormatsReadOnlyLocalFiles
		"from-literal", "merge", "patch", "paths", "raw", "rule", "tail", "user", // their help only mentions a file or a URL path
	}
	streams := genericiooptions.IOStreams{Out: io.Discard, ErrOut: io.Discard}
	kuberow := &cobra.Command{Use: "kuberow"}
	kuberow.AddCommand(cli.All()...)
	commands := []*cobra.Command{cmd.NewKubectlCommand(cmd.KubectlOptions{IOStreams: streams}), kuberow}
	tested := map[string]bool{}
	for ; len(commands) > 0; commands = append(commands[1:], commands[0].Commands()...) {
		c := commands[0]
		words := strings.Fields(c.CommandPath())
		if len(words) == 1 {
			words = append(words, "version")
		}
		if c.Name() == "sql" {
			words = append(words, "SELECT 1")
		}
		if cmdline.Confine(words, nil) != nil {
			continue
		}
		c.LocalFlags().VisitAll(func(f *pflag.Flag) {
			isFile := f.Value.Type() != "bool" && mentionsFile.MatchString(f.Usage) && !slices.Contains(notFiles, f.Name)
			if !isFile || tested[words[0]+f.Name] {
				return
			}
			tested[words[0]+f.Name] = true
			if cmdline.Confine(append(slices.Clone(words), "--"+f.Name+"=../a"), nil) == nil {
				t.Errorf("%s --%s can name a file outside the directory: %s", c.CommandPath(), f.Name, f.Usage)
			}
		})
	}
	if len(tested) < 15 {
		t.Errorf("found only these flags: %v", tested)
	}
}
