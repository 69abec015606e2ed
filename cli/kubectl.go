package cli

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"os/signal"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"k8s.io/cli-runtime/pkg/genericclioptions"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"
	"k8s.io/component-base/cli"
	"k8s.io/klog/v2"
	"k8s.io/kubectl/pkg/cmd"
	cmdutil "k8s.io/kubectl/pkg/cmd/util"

	"kuberow/cli/internal/eventage"
	_ "kuberow/cli/locale" // initialized before kubectl, in test binaries too
	"kuberow/golden/envtest"
	"kuberow/server"
	"kuberow/server/datadir"
	"kuberow/simulator/native/kubectl"
	"kuberow/walkthrough/classroom/lesson"
	"kuberow/walkthrough/classroom/play"
)

// kuberow kubectl is the real one, so that one download is enough. It asks the cluster of the data directory and no
// other: whoever learns here should not delete something at work. A link named kubectl follows KUBECONFIG instead.

func kubectlCommand() *cobra.Command {
	return &cobra.Command{
		Use: "kubectl COMMAND...", Short: "Run the built-in kubectl against the cluster",
		Long: `Run the built-in kubectl against the cluster in .kuberow, or in the directory
that KUBEROW_DATA_DIR names; pass --kubeconfig to use another cluster. It never
uses KUBECONFIG or ~/.kube/config. If KUBECONFIG is for another kuberow cluster
than .kuberow, set KUBEROW_DATA_DIR to choose one.`,
		Example:            "  kuberow kubectl get pods -o wide",
		DisableFlagParsing: true, // they are kubectl's
		RunE: func(c *cobra.Command, args []string) error {
			if len(args) > 1 && args[0] == "--" { // as after minikube kubectl; kubectl would only print its help
				return Usage("omit --, and run kuberow kubectl %s", strings.Join(args[1:], " "))
			}
			streams := Streams{In: c.InOrStdin(), Out: c.OutOrStdout(), ErrOut: c.ErrOrStderr()}
			if status := runKubectl(args, streams, true); status != 0 {
				return ExitStatus(status)
			}
			return nil
		},
	}
}

// Kubectl runs a link named kubectl with arguments, and gives its exit status.
func Kubectl(args []string, streams Streams) int {
	return runKubectl(args, streams, linkUsesDataDir())
}

// linkUsesDataDir reports whether a link named kubectl goes to the cluster of the data directory.
func linkUsesDataDir() bool {
	kubeconfig := os.Getenv("KUBECONFIG")
	switch {
	case envtest.StandsIn(os.Args[0]):
		return false
	case kubeconfig == "", play.InsideExercise(): // where a startup file may have set it to a cluster at work
		return true
	}
	return datadir.SameFile(kubeconfig, filepath.Join(datadir.FirstDir(datadir.Default()), "kubeconfig"))
}

// runKubectl finds its cluster as upstream's does, unless useDataDir is set.
func runKubectl(args []string, streams Streams, useDataDir bool) int {
	signal.Reset(stopSignals()...) // kubectl proxy and others end by the signal itself, and never look at a context
	given := func(a string) bool { return a == "--kubeconfig" || strings.HasPrefix(a, "--kubeconfig=") }
	resting := "" // the address where the cluster's server would be, if it ran
	own := args   // what follows "--" belongs to a command in a container
	if dash := slices.Index(args, "--"); dash >= 0 {
		own = args[:dash]
	}
	var noCluster error
	local := useDataDir && !slices.ContainsFunc(own, given)
	if local {
		var config string
		if config, noCluster = kubeconfigOf(server.DefaultConfig().DataDir); config == "" {
			config = os.DevNull
		} else if other := otherCluster(datadir.Default()); other != "" {
			noCluster = fmt.Errorf("this directory has a cluster in %s, but KUBECONFIG is for the one in %s; "+
				"choose one with KUBEROW_DATA_DIR or --kubeconfig, or unset KUBECONFIG", datadir.Default(), other)
		}
		os.Setenv("KUBECONFIG", config)
		if strings.ContainsRune(config, filepath.ListSeparator) { // the variable is a list, and has no quoting
			args = append([]string{"--kubeconfig=" + config}, args...)
		}
		if noCluster == nil {
			resting = refuses(config)
		}
		if resting != "" { // client-go would say so in a line for each attempt
			klog.LogToStderr(false)
			klog.SetOutput(io.Discard)
		}
	}
	defer func(original []string) { os.Args = original }(os.Args)
	os.Args = append([]string{"kubectl"}, args...) // which is where kubectl looks for the names of plugins
	exited := make(chan int)
	cmdutil.BehaviorOnFatal(func(text string, status int) { // most commands end so when something is wrong
		if resting != "" && strings.Contains(text, resting) && strings.Contains(text, "refused") {
			text = "kuberow: " + datadir.NotRunning(datadir.Default()).Error()
		}
		if text != "" {
			fmt.Fprintln(streams.ErrOut, strings.TrimSuffix(text, "\n"))
		}
		exited <- status
		select {} // kubectl does not expect this function to return
	})
	flags := genericclioptions.NewConfigFlags(true).WithDeprecatedPasswordFlag().WithDiscoveryBurst(300).WithDiscoveryQPS(50)
	options := cmd.KubectlOptions{Arguments: os.Args, ConfigFlags: flags, IOStreams: streams}
	if noCluster == nil { // a plugin would run before the check below
		options.PluginHandler = cmd.NewDefaultPluginHandler([]string{"kubectl"})
	}
	command := cmd.NewDefaultKubectlCommandWithArgs(options)
	kubectl.SupplyVersion(command, flags, server.Version)
	prepare := command.PersistentPreRunE // Cobra handles --help before it
	command.PersistentPreRunE = func(c *cobra.Command, args []string) error {
		onlyTheFile := errors.Is(noCluster, errOtherCluster) && strings.HasPrefix(c.CommandPath(), "kubectl config")
		if noCluster != nil && needsCluster(c) && !onlyTheFile {
			return noCluster
		}
		if local && c.CommandPath() == "kubectl describe" {
			useClusterClock(c.Context(), flags)
		}
		return prepare(c, args)
	}
	setStreams(command, streams)
	go func() {
		err := cli.RunNoErrOutput(command)
		if noCluster == nil || !errors.Is(err, noCluster) {
			cmdutil.CheckErr(err)
		}
		exited <- statusOf(err, streams.ErrOut)
	}()
	return <-exited
}

// useClusterClock leaves ages to this machine's clock if the database cannot be read.
func useClusterClock(ctx context.Context, flags *genericclioptions.ConfigFlags) {
	ahead, err := datadir.ClockAhead(ctx, server.DefaultConfig().DataDir)
	if err != nil || ahead == 0 {
		return
	}
	wrap := flags.WrapConfigFn
	flags.WrapConfigFn = func(config *rest.Config) *rest.Config {
		config.Wrap(func(next http.RoundTripper) http.RoundTripper { return eventage.Transport{Next: next, Ahead: ahead} })
		return wrap(config)
	}
}

// needsCluster reports whether a kubectl command uses a kubeconfig. Without one, it would try localhost:8080.
func needsCluster(c *cobra.Command) bool {
	switch c.CommandPath() {
	case "kubectl", "kubectl help", "kubectl options", "kubectl completion", "kubectl kustomize":
		return false
	case "kubectl version":
		return !cmdutil.GetFlagBool(c, "client")
	}
	return true
}

// ofKubectl tells whether a word is one of kubectl's commands.
func ofKubectl(word string) bool {
	all := cmd.NewKubectlCommand(cmd.KubectlOptions{ConfigFlags: genericclioptions.NewConfigFlags(true), IOStreams: StandardStreams()}).Commands()
	return slices.ContainsFunc(all, func(c *cobra.Command) bool { return c.Name() == word || c.HasAlias(word) })
}

// refuses gives the address of a kubeconfig's server where nobody listens, and "" when somebody does.
func refuses(config string) string {
	c, err := clientcmd.BuildConfigFromFlags("", config)
	if err != nil {
		return ""
	}
	address := strings.TrimPrefix(c.Host, "https://")
	conn, err := net.Dial("tcp", address)
	if err != nil {
		return address
	}
	conn.Close()
	return ""
}

// kubeconfigOf returns the kubeconfig of a data directory. If it leads to another cluster, there is also an error.
func kubeconfigOf(dir string) (string, error) {
	config := filepath.Join(datadir.FirstDir(dir), "kubeconfig")
	if _, err := os.Stat(config); err != nil {
		if _, dbErr := os.Stat(filepath.Join(filepath.Dir(config), "cluster.db")); dbErr == nil {
			return "", fmt.Errorf("%s is missing; the server writes it when it starts, so stop it if it is running, "+
				"and run %s", config, datadir.StartCommand(dir))
		}
		if open := lesson.OpenDataDirs(); open != nil {
			return "", fmt.Errorf("no cluster found in %s; to use the lesson that is open in another terminal, "+
				"set KUBEROW_DATA_DIR to %s", dir, strings.Join(open, " or "))
		}
		return "", fmt.Errorf("no cluster found in %s; start one with kuberow serve, or set KUBEROW_DATA_DIR", dir)
	}
	return config, checkSameCluster(dir)
}
