package cmdline_test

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

	"kuberow/internal/cli"
	"kuberow/walkthrough/internal/cmdline"
)

func TestOutputFormatsReadOnlyLocalFiles(t *testing.T) {
	for _, format := range []string{"go-template-file", "templatefile", "jsonpath-file", "custom-columns-file"} {
		for _, form := range []string{"-o FORMAT=FILE", "-oFORMAT=FILE", "--template FILE --output=FORMAT"} {
			for file, allowed := range map[string]bool{"app/a.txt": true, "../a": false, "/a": false} {
				line := "kubectl get pods " + strings.NewReplacer("FORMAT", format, "FILE", file).Replace(form)
				if err := cmdline.Confine(strings.Fields(line), nil); (err == nil) != allowed {
					t.Errorf("%s: want allowed %t, got %v", line, allowed, err)
				}
			}
		}
	}
	if err := cmdline.Confine(strings.Fields("kubectl get pods -o go-template --template=/{{.kind}}"), nil); err != nil {
		t.Errorf("an inline template was rejected: %v", err)
	}
}

// This test fails when kubectl or kuberow gains a flag for a file that Confine does not know.
func TestEveryFileFlagIsConfined(t *testing.T) {
	mentionsFile := regexp.MustCompile(`(?i)\b(file|filename|path|director|folder)`)
	notFiles := []string{
		"output", "template", // tested above
		"from-literal", "merge", "patch", "raw", "rule", "tail", "user", // their help only mentions a file or a URL path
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
