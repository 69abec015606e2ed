// Package kubectl runs the real kubectl for a simulated node, and keeps it from the host.
//
// kubectl opens files itself, so the node's files that a command names are copied to a temporary directory, and the
// parsed flags are pointed at the copies (mirror.go, flags.go). Only reviewed commands and flags run (review.go).
// Every connection goes to this cluster, whatever the kubeconfig says (connection.go).
package kubectl

import (
	"fmt"
	"io"
	"os"
	"regexp"
	"strings"

	"github.com/spf13/cobra"
	"k8s.io/cli-runtime/pkg/genericclioptions"
	"k8s.io/cli-runtime/pkg/genericiooptions"
	"k8s.io/component-base/logs"
	"k8s.io/kubectl/pkg/cmd"
	cmdutil "k8s.io/kubectl/pkg/cmd/util"

	"kuberow/simulator/native"
)

const maxMemory = 256 << 20

// invocation is one run of kubectl.
type invocation struct {
	*native.Process
	mirror  *mirror
	config  *genericclioptions.ConfigFlags
	streams genericiooptions.IOStreams
	input   struct{ io.Reader } // replaced by stageInput
	output  *lineWriter
	names   translator

	command   string         // without "kubectl"
	remoteTTY bool           // the node's terminal is connected to a container's
	results   []func() error // copy what kubectl wrote to the node, even after a failure
}

// Run runs kubectl, and returns its exit status unless kubectl exits by itself.
func Run(p *native.Process) int {
	p.LimitMemory(maxMemory)
	k := &invocation{Process: p}
	k.connectStreams()
	k.forbidDownloads()
	cmdutil.BehaviorOnFatal(func(message string, status int) { os.Exit(k.finish(message, status)) })
	var err error
	k.mirror, err = newMirror(p)
	cmdutil.CheckErr(err)
	k.names.add(k.mirror.root, "")

	k.config = NewConfigFlags().WithWrapConfigFn(k.confine).WithWarningPrinter(k.streams)
	k.config.CacheDir = &p.Cache
	os.Args = p.Args // for the user agent and --record
	root := newCommand(k.config, k.streams)
	SupplyVersion(root, k.config, p.API.Version)
	k.intercept(root)
	root.SetArgs(p.Args[1:])
	err = root.Execute()
	if err != nil && strings.HasPrefix(err.Error(), "unknown command") {
		p.Missing("the plugin for " + strings.Join(p.Args[:2], " "))
	}
	cmdutil.CheckErr(err)
	return k.finish("", 0)
}

// NewConfigFlags returns the connection flags with the defaults of upstream's kubectl.
func NewConfigFlags() *genericclioptions.ConfigFlags {
	flags := genericclioptions.NewConfigFlags(true).WithDeprecatedPasswordFlag()
	return flags.WithDiscoveryBurst(300).WithDiscoveryQPS(50)
}

// newCommand withholds the arguments, in which kubectl would look for plugins and a kuberc before any review.
func newCommand(config *genericclioptions.ConfigFlags, streams genericiooptions.IOStreams) *cobra.Command {
	root := cmd.NewKubectlCommand(cmd.KubectlOptions{ConfigFlags: config, IOStreams: streams})
	logs.AddFlags(root.PersistentFlags())
	root.SilenceErrors = true
	root.SilenceUsage = true
	root.SetErr(streams.ErrOut)
	help := root.HelpFunc()
	root.SetHelpFunc(func(c *cobra.Command, args []string) {
		root.SetOut(streams.Out) // not earlier, because Cobra would send its warnings there too
		help(c, args)
	})
	return root
}

// intercept puts prepare between the parsing of the flags and any use of them.
func (k *invocation) intercept(root *cobra.Command) {
	cobra.EnableTraverseRunHooks = true // a subcommand's hook must not replace this one
	next := root.PersistentPreRunE
	root.PersistentPreRunE = func(c *cobra.Command, args []string) error {
		if err := k.prepare(c, args); err != nil {
			return err
		}
		return next(c, args)
	}
}

func (k *invocation) prepare(c *cobra.Command, args []string) error {
	k.command = commandName(c)
	if what := unreviewed(c); what != "" {
		k.NotSimulated("%s on a node", what)
	}
	if err := k.stageKubeconfigs(c); err != nil {
		return err
	}
	if k.command == "kustomize" {
		c.RunE = k.runKustomize
		return nil
	}
	if err := k.stageFlags(c); err != nil {
		return err
	}
	k.remoteTTY = k.Terminal && value(c, "tty") == "true" && value(c, "stdin") == "true"
	switch {
	case k.command == "version":
		c.SetOut(k.streams.Out)
	case k.command == "cp":
		return k.stageCopy(args)
	case k.command == "port-forward":
		c.RunE = k.runPortForward
	case k.command == "completion":
		c.RunE = k.runCompletion
	case k.command == "edit", k.command == "apply edit-last-applied", value(c, "edit") == "true":
		return k.connectEditor(c)
	}
	return nil
}

// runCompletion lets the usual line in a .bashrc succeed.
func (k *invocation) runCompletion(*cobra.Command, []string) error {
	_, err := io.WriteString(k.Stdout, "# The simulated shell completes only the names of programs and files.\n")
	return err
}

// invalidTemplate matches the errors that no state of the cluster can avoid, so a check that has one is broken.
var invalidTemplate = regexp.MustCompile(`^error: error parsing (jsonpath|template) `)

func (k *invocation) finish(message string, status int) int {
	if match := invalidTemplate.FindStringSubmatch(message); match != nil {
		k.Missing("a correction: kubectl cannot parse its " + match[1])
	}
	if message != "" {
		fmt.Fprintln(k.streams.ErrOut, strings.TrimSuffix(message, "\n"))
	}
	for _, deliver := range append(k.results, k.output.flush) {
		if err := deliver(); err != nil {
			fmt.Fprintln(k.streams.ErrOut, "error:", err)
			status = 1
		}
	}
	return status
}

// value returns a flag's value, or "" if the command lacks the flag.
func value(c *cobra.Command, name string) string {
	if flag := c.Flags().Lookup(name); flag != nil {
		return flag.Value.String()
	}
	return ""
}
