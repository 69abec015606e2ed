package cli

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/signal"
	"slices"
	"strings"
	"syscall"

	"github.com/spf13/cobra"
	"k8s.io/cli-runtime/pkg/genericiooptions"

	"kuberow/golden/envtest"
	"kuberow/internal/base/screen"
	"kuberow/server"
	"kuberow/server/datadir"
	"kuberow/sqlstore"
	"kuberow/walkthrough/classroom/play"
)

// Names are what the binary can be called, by a copy or a link: it is that then.
var Names = []string{"kubectl", "sqlite3", "kube-apiserver", "etcd", "kuberow"}

// Called is the name that the binary was called by.
func Called() string { return play.ProgramName(os.Args[0]) }

// Streams are a command's standard input, output and error.
type Streams = genericiooptions.IOStreams

// StandardStreams returns those of the process.
func StandardStreams() Streams { return Streams{In: os.Stdin, Out: os.Stdout, ErrOut: os.Stderr} }

// Run runs a command line, whose first word is the program, and returns its exit status.
// Interactive shells and the server's log use the process's streams.
func Run(args []string, streams Streams) int {
	ctx, stop := signal.NotifyContext(context.Background(), stopSignals()...)
	defer stop()
	status := execute(ctx, args, streams)
	play.Report(args, status, streams.ErrOut)
	return status
}

func execute(ctx context.Context, args []string, streams Streams) int {
	var root *cobra.Command
	var notFound error
	switch play.ProgramName(args[0]) {
	case "kubectl":
		return Kubectl(args[1:], streams)
	case "sqlite3":
		if installed := play.InstalledSQLite(ctx, args[1:]); installed != "" {
			return statusOf(runInstalledSQLite(ctx, installed, args[1:], streams), streams.ErrOut)
		}
		root = SQLite3()
		root.SetArgs(args[1:])
	case "kube-apiserver":
		root = envtest.APIServer(args[1:])
	case "etcd":
		root = envtest.Etcd(args[1:])
	default:
		root = kuberow()
		root.SetArgs(args[1:])
		if len(args) == 1 {
			root.SetHelpFunc(printFirstSteps)
		}
		if _, _, notFound = root.Find(args[1:]); notFound != nil {
			if err := foreignCommand(args[1:]); err != nil {
				return statusOf(err, streams.ErrOut)
			}
		}
	}
	setStreams(root, streams)
	err := root.ExecuteContext(ctx)
	if err != nil && notFound != nil {
		err = UsageError{err}
	}
	if ctx.Err() != nil && errors.Is(err, context.Canceled) && !errors.As(err, new(ExitStatus)) {
		err = errors.New(strings.ReplaceAll(err.Error(), context.Canceled.Error(), "interrupted"))
	}
	return statusOf(err, streams.ErrOut)
}

// printFirstSteps omits the list of commands, which would scroll the first steps off a terminal.
func printFirstSteps(root *cobra.Command, _ []string) {
	_, _ = fmt.Fprintf(root.OutOrStdout(), "%s\n  List all commands                           kuberow --help\n", root.Long)
}

func setStreams(c *cobra.Command, streams Streams) {
	c.SetIn(streams.In)
	c.SetErr(streams.ErrOut)
	if streams.Out != os.Stdout { // Cobra sends its warnings to any output that was set
		c.SetOut(streams.Out)
	}
}

// stopSignals returns the signals that stop a command cleanly. Closing a terminal sends SIGHUP; under nohup it is
// ignored, and must stay so.
func stopSignals() []os.Signal {
	signals := []os.Signal{os.Interrupt, syscall.SIGTERM}
	if !signal.Ignored(syscall.SIGHUP) {
		signals = append(signals, syscall.SIGHUP)
	}
	return signals
}

// statusOf prints an error, if there is one that nobody has printed.
func statusOf(err error, stderr io.Writer) int {
	if err == nil {
		return 0
	}
	if status := ExitStatus(0); errors.As(err, &status) {
		return int(status)
	}
	if errors.Is(err, datadir.ErrNoCluster) {
		err = withOpenLessons(err)
	}
	printError(stderr, err)
	if errors.As(err, new(UsageError)) || errors.As(err, new(*server.FlagError)) || errors.Is(err, datadir.ErrUnknown) {
		return 2
	}
	return 1
}

// groups are how kuberow --help lists the commands.
var groups = []struct{ title, commands string }{
	{"Run a cluster:", "down install kubectl serve ssh stop url"},
	{"See what the cluster stored, and why something fails:", "at diagnose diff history ripple sql trace ui watch why"},
	{"Learn and teach:", "class docs drill lab lesson"},
	{"Test clients and operators:", "envtest etcd replay role test wire"},
	{"Simulate time, failures and images:", "clock controllers fail image"},
	{"Back up, copy and maintain:", "check compact export fork import snapshot"},
	{"Add members and machines:", "cluster member node raft"},
}

func kuberow() *cobra.Command {
	root := &cobra.Command{
		Use:   "kuberow",
		Short: "Kubernetes, row by row: a cluster in one process and one SQLite file",
		Long: `Kubernetes, row by row: a cluster in one process and one SQLite file.
See how Kubernetes stores state, teach a class, or test with golden files.

  Start a cluster, and see what to try next   kuberow serve
  Learn Kubernetes on a private cluster       kuberow lesson
  See in a browser what each command caused   kuberow ui
  Host a class, and grade its work            kuberow class
  Compare API requests with a golden file     kuberow replay
  Read the manual                             kuberow docs`,
		Version:       server.Version + " (" + describeBuild() + ")",
		SilenceUsage:  true,
		SilenceErrors: true,
	}
	root.SetFlagErrorFunc(func(c *cobra.Command, err error) error { return misuse(c, "%w", err) })
	root.Flags().Bool("version", false, "Print the version and the build") // without Cobra's -v, which serve uses
	root.AddCommand(All()...)
	// Cobra would add these only in Execute, after Run has looked for kubectl commands of the same names.
	root.InitDefaultHelpCmd()
	root.InitDefaultCompletionCmd()
	for _, c := range root.Commands() {
		if c.HasSubCommands() && !c.Runnable() { // otherwise a misspelled subcommand prints the help and succeeds
			c.Args = noSubcommand
			c.RunE = func(c *cobra.Command, _ []string) error { return c.Help() }
		}
		for _, shell := range c.Commands() {
			if c.Name() == "completion" { // Cobra's own check does not return a UsageError
				shell.Args = noSubcommand
			}
		}
	}
	for _, g := range groups {
		root.AddGroup(&cobra.Group{ID: g.title, Title: g.title})
		for _, c := range root.Commands() {
			if slices.Contains(strings.Fields(g.commands), c.Name()) {
				c.GroupID = g.title
			}
		}
	}
	addPagesToHelp(root)
	fitHelpToTerminal(root)
	return root
}

func printError(stderr io.Writer, err error) {
	for line := range strings.SplitSeq(fmt.Sprintf("kuberow: %v", sqlstore.Explain(err)), "\n") {
		fmt.Fprintln(stderr, screen.Plain(strings.ReplaceAll(line, "\t", "  "))) // errors quote stored text
	}
}
