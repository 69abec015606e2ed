package cli

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"slices"

	"github.com/spf13/cobra"
	"k8s.io/client-go/tools/clientcmd"
	clientcmdapi "k8s.io/client-go/tools/clientcmd/api"

	"kuberow/golden/replay"
	"kuberow/golden/wire"
	"kuberow/internal/base/screen"
	"kuberow/server"
	"kuberow/server/datadir"
)

func wireCommand() *cobra.Command {
	var kubeconfig, record, field string
	var sql, whole bool
	c := &cobra.Command{
		Use:   "wire [flags] -- COMMAND...",
		Short: "Run a client and print its API requests and responses",
		Long: `Run a Kubernetes client through a local proxy, and print each request (>) and response (<) to standard error.

The server and credentials come from the first of --kubeconfig, KUBECONFIG, the cluster in .kuberow and
~/.kube/config. The command gets a kubeconfig that points to the proxy. For a client that does not read a kubeconfig,
the {} in {}/PATH or --server={} is replaced by a URL that needs no credentials. Other braces, as in JSON, are kept.
Requests are limited to 1 MiB of headers and 64 MiB of body.

Secret values and their exact copies are masked. Other passwords may remain, so review a recording before you share it.`,
		Example: `  kuberow wire -- kubectl get pods
  kuberow wire --sql -- kubectl apply -f web.yaml
  kuberow wire --bytes spec.containers.resources -- kubectl describe pod web-1
  kuberow wire -- curl -s {}/api/v1/namespaces
  kuberow wire --record pods.txt -- kubectl get pods`,
		RunE: func(c *cobra.Command, args []string) error {
			if c.ArgsLenAtDash() != 0 || len(args) == 0 {
				return Usage("expected -- and a command, as in: kuberow wire -- kubectl get pods")
			}
			restoreHeapTarget := raiseHeapTarget()
			defer restoreHeapTarget()
			config, own, err := anyKubeconfig(kubeconfig)
			if err == nil && own && kubeconfig == "" {
				err = checkSameCluster(server.DefaultConfig().DataDir)
			}
			if err != nil {
				return err
			}
			s := wire.NewScreen(c.ErrOrStderr(), args)
			s.Screen, s.Shared = screen.Of(c.ErrOrStderr()), sameFile(os.Stdout, os.Stderr)
			s.Whole, s.Bytes, s.Ripple = whole, field, own
			run := replay.Command{Screen: s, Config: config, Record: record}
			if record != "" {
				run.PodSimulation = podSimulationOf(c.Context(), config)
			}
			if sql {
				if !own {
					return errors.New("--sql needs the server's database; set KUBEROW_DATA_DIR to the data directory of the kuberow cluster in the kubeconfig")
				}
				if s.SQL, err = datadir.OpenToRead(server.DefaultConfig().DataDir); err != nil {
					return err
				}
				defer s.SQL.Close()
			}
			cmd, err := client(c, args)
			if err != nil {
				return err
			}
			exit, err := run.Run(c.Context(), cmd)
			if err == nil && exit != 0 {
				return ExitStatus(exit)
			}
			return err
		},
	}
	c.Flags().StringVar(&kubeconfig, "kubeconfig", "", "Path to the kubeconfig file")
	c.Flags().StringVar(&record, "record", "", "Append the command and its traffic to this recording, creating it if needed")
	c.Flags().BoolVar(&sql, "sql", false, "Also print the SQL equivalent of each request (=)")
	c.Flags().BoolVar(&whole, "whole", false, "Print responses in full")
	c.Flags().StringVar(&field, "bytes", "", "Show this field of each object, such as spec.containers, with its protobuf bytes")
	return c
}

// anyKubeconfig reads the kubeconfig that is meant, as kubectl does. Without one, the cluster in .kuberow goes before ~/.kube/config:
// own says that it is that one.
func anyKubeconfig(given string) (config *clientcmdapi.Config, own bool, err error) {
	rules := clientcmd.NewDefaultClientConfigLoadingRules()
	rules.ExplicitPath = given
	mine := filepath.Join(server.DefaultConfig().DataDir, "kubeconfig")
	if _, err := os.Stat(mine); given == "" && os.Getenv(clientcmd.RecommendedConfigPathEnvVar) == "" && !errors.Is(err, fs.ErrNotExist) {
		rules.ExplicitPath = mine
	}
	own = slices.ContainsFunc(append(rules.Precedence, rules.ExplicitPath), func(file string) bool {
		a, err := os.Stat(file)
		b, missing := os.Stat(mine)
		return err == nil && missing == nil && os.SameFile(a, b)
	})
	config, err = rules.Load()
	if err != nil {
		return nil, false, fmt.Errorf("read the kubeconfig: %w", err)
	}
	if len(config.Clusters) == 0 {
		return nil, false, errors.New("no kubeconfig found; start a cluster with kuberow serve, or pass --kubeconfig")
	}
	return config, own, nil
}

// client makes a command that uses this terminal. There is a kubectl inside, for who has none.
func client(c *cobra.Command, args []string) (*exec.Cmd, error) {
	name, args := args[0], args[1:]
	if _, err := exec.LookPath(name); err != nil && name == "kubectl" {
		if name, err = os.Executable(); err != nil {
			return nil, fmt.Errorf("find kubectl: %w", err)
		}
		args = slices.Concat([]string{"kubectl"}, args)
	}
	cmd := exec.Command(name, args...)
	cmd.Stdin, cmd.Stdout, cmd.Stderr, cmd.Env = c.InOrStdin(), c.OutOrStdout(), c.ErrOrStderr(), os.Environ()
	return cmd, nil
}

func sameFile(a, b *os.File) bool {
	x, err := a.Stat()
	y, other := b.Stat()
	return err == nil && other == nil && os.SameFile(x, y)
}
