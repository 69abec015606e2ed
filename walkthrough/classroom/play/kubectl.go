package play

// A kubectl process spends most of its time initializing packages, so a grader runs the usual commands in its own.

import (
	"context"
	"errors"
	"os"
	"runtime"
	"slices"
	"strings"
	"sync"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
	"k8s.io/cli-runtime/pkg/genericiooptions"
	"k8s.io/client-go/rest"
	"k8s.io/kubectl/pkg/cmd"
	cmdutil "k8s.io/kubectl/pkg/cmd/util"

	"kuberow/server"
	"kuberow/simulator/native/kubectl"
	"kuberow/walkthrough/internal/cmdline"
)

// With these commands and flags, kubectl uses no file of the working directory, no terminal and no other program.
// It also does not call os.Exit, and leaves nothing running. kubectl logs does not qualify: it writes to os.Stderr.
var (
	inProcessVerbs = strings.Fields("delete exec get")
	inProcessFlags = strings.Fields(`all all-namespaces as as-group container field-selector force grace-period
		ignore-not-found namespace no-headers now output pod-running-timeout quiet selector show-labels wait`)
)

// errNeedsProcess means that nothing has run, because a flag is invalid or is not among inProcessFlags.
var errNeedsProcess = errors.New("the command needs a kubectl process")

// fitsInProcess reports whether a command, apart from its flags, works here as in a process with [Desk.Env].
func (d *Desk) fitsInProcess(words []string) bool {
	if !d.ownsProcess || words[0] != "kubectl" {
		return false
	}
	c, err := cmdline.Parse(words)
	if err != nil || !slices.Contains(inProcessVerbs, c.Verb) || c.TemplateFiles() != nil || c.Flags["help"] != nil {
		return false
	}
	return !slices.ContainsFunc(d.Target().Unset(), func(name string) bool { return os.Getenv(name) != "" })
}

// runInProcess runs kubectl with args, and returns what it printed and its exit status.
func (d *Desk) runInProcess(ctx context.Context, args []string) (output string, status int, err error) {
	text := new(sharedText)
	root := d.kubectlCommand(genericiooptions.IOStreams{In: strings.NewReader(""), Out: text, ErrOut: text})
	root.SetArgs(args)
	type result struct {
		status int
		err    error
	}
	done := make(chan result, 1)
	cmdutil.BehaviorOnFatal(func(message string, status int) {
		if message != "" {
			_, _ = text.Write([]byte(strings.TrimSuffix(message, "\n") + "\n")) // never fails
		}
		done <- result{status: status}
		runtime.Goexit() // kubectl does not expect this function to return
	})
	go func() {
		err := root.Execute()
		if !errors.Is(err, errNeedsProcess) {
			cmdutil.CheckErr(err)
		}
		done <- result{err: err}
	}()
	select {
	case r := <-done:
		return text.String(), r.status, r.err
	case <-ctx.Done():
		return text.String(), 0, ctx.Err()
	}
}

func (d *Desk) kubectlCommand(streams genericiooptions.IOStreams) *cobra.Command {
	target := d.Target()
	flags := kubectl.NewConfigFlags().WithWrapConfigFn(func(config *rest.Config) *rest.Config {
		_, version, _ := strings.Cut(rest.DefaultKubernetesUserAgent(), "/") // it starts with this program's name
		config.UserAgent = "kubectl/" + version
		return config
	})
	flags.KubeConfig = &target.Kubeconfig
	flags.CacheDir = &target.CacheDir
	// Without Arguments, kubectl reads no kuberc.
	root := cmd.NewKubectlCommand(cmd.KubectlOptions{ConfigFlags: flags, IOStreams: streams})
	kubectl.SupplyVersion(root, flags, server.Version)
	root.SetOut(streams.Out)
	root.SetErr(streams.ErrOut)
	root.SilenceErrors = true
	root.SilenceUsage = true
	root.SetFlagErrorFunc(func(*cobra.Command, error) error { return errNeedsProcess })
	prepare := root.PersistentPreRunE
	root.PersistentPreRunE = func(c *cobra.Command, args []string) error {
		fits := true
		c.Flags().Visit(func(f *pflag.Flag) { fits = fits && slices.Contains(inProcessFlags, f.Name) })
		if !fits {
			return errNeedsProcess
		}
		return prepare(c, args)
	}
	return root
}

// sharedText collects both streams of kubectl exec, which has a goroutine for each.
type sharedText struct {
	mu   sync.Mutex
	text strings.Builder
}

func (s *sharedText) Write(p []byte) (int, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.text.Write(p)
}

func (s *sharedText) String() string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.text.String()
}
