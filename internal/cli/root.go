package cli

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/signal"
	"path/filepath"
	"slices"
	"strings"
	"syscall"

	"github.com/spf13/cobra"

	"kuberow/internal/envtest"
	"kuberow/internal/screen"
	"kuberow/internal/server"
	"kuberow/sqlstore"
	"kuberow/walkthrough/play"
)

// Names are what the binary can be called, by a copy or a link: it is that then.
var Names = []string{"kubectl", "sqlite3", "kube-apiserver", "etcd", "kuberow"}

// Called is the name that the binary was called by.
func Called() string { return strings.TrimSuffix(filepath.Base(os.Args[0]), ".exe") }

// Main does what the command line says, and ends the process. own are commands beside those of this package.
func Main(own ...*cobra.Command) {
	ctx, stop := signal.NotifyContext(context.Background(), stopSignals()...)
	defer stop()
	var root *cobra.Command
	switch Called() {
	case "kubectl":
		play.Exit(Kubectl(os.Args[1:]))
	case "sqlite3":
		root = SQLite3()
	case "kube-apiserver":
		root = envtest.APIServer(os.Args[1:])
	case "etcd":
		root = envtest.Etcd(os.Args[1:])
	default:
		root = kuberow(own)
		if _, _, err := root.Find(os.Args[1:]); err != nil && ofKubectl(os.Args[1]) {
			play.Exit(statusOf(Usage("%s is a kubectl command; run kuberow kubectl %s", os.Args[1], strings.Join(os.Args[1:], " "))))
		}
	}
	play.Exit(statusOf(root.ExecuteContext(ctx)))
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
func statusOf(err error) int {
	if err == nil {
		return 0
	}
	if status := ExitStatus(0); errors.As(err, &status) {
		return int(status)
	}
	for line := range strings.SplitSeq(fmt.Sprintf("kuberow: %v", sqlstore.Explain(err)), "\n") {
		fmt.Fprintln(os.Stderr, screen.Plain(strings.ReplaceAll(line, "\t", "  "))) // errors quote stored text
	}
	if errors.As(err, new(UsageError)) || errors.As(err, new(*server.FlagError)) || strings.HasPrefix(err.Error(), "unknown ") {
		return 2
	}
	return 1
}

// groups are how kuberow --help lists the commands.
var groups = []struct{ title, commands string }{
	{"Getting started:", "down drill kubectl lesson serve sql url"},
	{"Inspecting history and traffic:", "at diff history ripple trace watch why wire"},
	{"Simulation and maintenance:", "clock compact controllers fail"},
	{"Backup and export:", "check export fork import snapshot"},
	{"High availability:", "cluster member raft"},
	{"Teaching and testing:", "envtest etcd lab replay"},
}

func kuberow(own []*cobra.Command) *cobra.Command {
	root := &cobra.Command{
		Use:           "kuberow",
		Short:         "Kubernetes, row by row: a cluster in one process and one SQLite file",
		Version:       server.Version + " (" + describeBuild() + ")",
		SilenceUsage:  true,
		SilenceErrors: true,
	}
	root.SetFlagErrorFunc(func(c *cobra.Command, err error) error { return misuse(c, "%w", err) })
	root.Flags().Bool("version", false, "Print the version and the build") // without Cobra's -v, which serve uses
	root.AddCommand(own...)
	root.AddCommand(All()...)
	// Cobra would add these only in Execute, after Main has looked for kubectl commands of the same names.
	root.InitDefaultHelpCmd()
	root.InitDefaultCompletionCmd()
	for _, c := range root.Commands() {
		if c.HasSubCommands() && !c.Runnable() { // otherwise a misspelled subcommand prints the help and succeeds
			c.Args, c.RunE = noSubcommand, func(c *cobra.Command, _ []string) error { return c.Help() }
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
	return root
}
