package cli

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"k8s.io/client-go/tools/clientcmd"
	clientcmdapi "k8s.io/client-go/tools/clientcmd/api"

	"kuberow/internal/datadir"
	"kuberow/internal/server"
	"kuberow/walkthrough/screen"
	"kuberow/walkthrough/wire"
)

// The commands that listen in between a client and an API server, which need not be kuberow.

func wireCommand() *cobra.Command {
	var kubeconfig, record, field string
	var sql, whole bool
	c := &cobra.Command{
		Use:   "wire [flags] -- COMMAND...",
		Short: "run any client, and print what it and the API server say to each other",
		Long: `Run any client of any API server, and print each request (>) and answer (<) as it passes, on standard error.

The server and the user are those of --kubeconfig, else of KUBECONFIG, else the cluster in .kuberow, else those of
~/.kube/config. The command gets a kubeconfig that leads through this process. For a client that reads none, {} stands for
an address of the API server that needs no credentials.

Tokens, and what is in Secrets, are not shown. A password outside of Secrets is not recognised: read a file before you share it.`,
		Example: `  kuberow wire -- kubectl get pods
  kuberow wire --sql -- kubectl apply -f web.yaml
  kuberow wire --bytes spec.containers.resources -- kubectl describe pod web-1
  kuberow wire -- curl -s {}/api/v1/namespaces
  kuberow wire --record pods.txt -- kubectl get pods      (kuberow replay pods.txt runs it again)`,
		RunE: func(c *cobra.Command, args []string) error {
			if c.ArgsLenAtDash() != 0 || len(args) == 0 {
				return Usage("wire wants two dashes and a command: kuberow wire -- kubectl get pods")
			}
			config, own, err := anyKubeconfig(kubeconfig)
			if err != nil {
				return err
			}
			s := wire.NewScreen(os.Stderr, args)
			s.Screen, s.Shared = screen.Of(os.Stderr), sameFile(os.Stdout, os.Stderr)
			s.Whole, s.Bytes, s.Ripple = whole, field, own
			if sql {
				if !own {
					return errors.New("--sql reads the database of the cluster in .kuberow, and this is another server: KUBEROW_DATA_DIR names its directory")
				}
				if s.SQL, err = datadir.OpenToRead(server.DefaultConfig().DataDir); err != nil {
					return err
				}
				defer s.SQL.Close()
			}
			cmd, err := client(args)
			if err != nil {
				return err
			}
			exit, err := s.Run(c.Context(), config, cmd, record)
			if err == nil && exit != 0 {
				return ExitStatus(exit)
			}
			return err
		},
	}
	c.Flags().StringVar(&kubeconfig, "kubeconfig", "", "kubeconfig of the API server")
	c.Flags().StringVar(&record, "record", "", "file to add the command and its exchanges to, for kuberow replay; it may be new")
	c.Flags().BoolVar(&sql, "sql", false, "also print what each request is in kuberow's database (=)")
	c.Flags().BoolVar(&whole, "whole", false, "print all of every answer")
	c.Flags().StringVar(&field, "bytes", "", "field, such as spec.containers, that is shown of every object, in protobuf byte by byte")
	return c
}

func replay() *cobra.Command {
	var kubeconfig, server string
	var update, strict bool
	c := &cobra.Command{
		Use:   "replay FILE...",
		Short: "run the commands of a recorded file again, and say what is not as recorded",
		Long: `Run the commands in recordings made by kuberow wire --record, and compare their requests, responses and output.
Commands run in the recording's directory. Each recording gets a new simulated cluster, unless you pass --kubeconfig
or --server. The exit status is 1 if anything differs. Only --update changes a recording.

A write that is not in the recording, or that has an added field, is a difference. Additional reads and output are not.
Of a poll or retry, only the last attempt is compared. A recording without a format line has format 1, which allows
unrecorded writes and added fields unless you pass --strict.

To exclude something, add one of these lines directly below its "$" command, or above the first command for the whole
file. * matches any text, and --update keeps the lines.

  ignore request POST */events
  ignore response GET /api/v1/namespaces/*/pods
  ignore field metadata.annotations.build
  ignore field status in PUT */deployments/web
  ignore output Retrying*
  ignore order`,
		Example: `  kuberow replay pods.txt
  kuberow replay --strict recordings/*.txt
  kuberow replay --kubeconfig test.kubeconfig pods.txt`,
		Args: func(_ *cobra.Command, args []string) error {
			if len(args) == 0 {
				return Usage("expected at least one recording, as in: kuberow replay pods.txt")
			}
			return nil
		},
		RunE: func(c *cobra.Command, args []string) error {
			p := wire.Replay{Env: os.Environ(), Update: update, Strict: strict, Out: c.OutOrStdout()}
			var failed []string
			for _, path := range args {
				if len(args) > 1 {
					fmt.Fprintf(p.Out, "=== %s\n", screen.Plain(path))
				}
				same, err := replayFile(c.Context(), p, kubeconfig, server, path)
				if err != nil && (len(args) == 1 || c.Context().Err() != nil) {
					return err
				}
				if err != nil {
					fmt.Fprintf(c.ErrOrStderr(), "kuberow: %v\n", err)
				}
				if !same {
					failed = append(failed, screen.Plain(path))
				}
			}
			switch {
			case len(failed) == 0:
				return nil
			case len(args) == 1:
				return ExitStatus(1)
			}
			return fmt.Errorf("%d of %d recordings failed: %s", len(failed), len(args), strings.Join(failed, ", "))
		},
	}
	c.Flags().StringVar(&kubeconfig, "kubeconfig", "", "kubeconfig of the server to ask (default: a new simulated cluster)")
	c.Flags().StringVar(&server, "server", "", "address of the server, such as https://127.0.0.1:6443; its user is that of --kubeconfig or KUBECONFIG")
	c.Flags().BoolVar(&strict, "strict", false, "Fail on unrecorded writes and added fields even in a format 1 recording")
	c.Flags().BoolVar(&update, "update", false, "write what the commands do now into the file")
	return c
}

// replayFile replays one recording, on a cluster of its own unless the user chose a server.
func replayFile(ctx context.Context, p wire.Replay, kubeconfig, address, path string) (same bool, err error) {
	stop, err := replayServer(ctx, kubeconfig, address, &p)
	if err != nil {
		return false, err
	}
	defer stop()
	return p.File(ctx, path)
}

// replayServer finds the server that is meant, or starts a cluster, which stop ends.
func replayServer(ctx context.Context, kubeconfig, address string, p *wire.Replay) (stop func(), err error) {
	if kubeconfig != "" || address != "" {
		p.Config, _, err = anyKubeconfig(kubeconfig)
		if err != nil || address == "" {
			return func() {}, err
		}
		current := p.Config.Contexts[p.Config.CurrentContext]
		if current == nil || p.Config.Clusters[current.Cluster] == nil {
			return nil, fmt.Errorf("--server=%s: no kubeconfig says who asks and whom to trust: give one with --kubeconfig", address)
		}
		p.Config.Clusters[current.Cluster].Server = address
		return func() {}, nil
	}
	c := server.DefaultConfig()
	c.Ephemeral, c.SecurePort, c.ContainerRuntime, c.Logger = true, 0, "simulated", slog.New(slog.DiscardHandler)
	running, err := server.Start(ctx, c)
	if err != nil {
		return nil, err
	}
	settled := int64(0)
	p.Settled = func(ctx context.Context) error {
		for ; settled < running.Store().Revision(); settled++ {
			if err := running.Settled(ctx, settled+1); err != nil {
				return err
			}
		}
		return nil
	}
	p.Config, _, err = anyKubeconfig(running.Kubeconfig())
	return func() { _ = running.Stop() }, err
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
		return nil, false, errors.New("there is no kubeconfig: start a cluster with kuberow serve, or name a file with --kubeconfig")
	}
	return config, own, nil
}

// client makes a command that uses this terminal. There is a kubectl inside, for who has none.
func client(args []string) (*exec.Cmd, error) {
	name, args := args[0], args[1:]
	if _, err := exec.LookPath(name); err != nil && name == "kubectl" {
		if name, err = os.Executable(); err != nil {
			return nil, fmt.Errorf("find kubectl: %w", err)
		}
		args = slices.Concat([]string{"kubectl"}, args)
	}
	cmd := exec.Command(name, args...)
	cmd.Stdin, cmd.Stdout, cmd.Stderr, cmd.Env = os.Stdin, os.Stdout, os.Stderr, os.Environ()
	return cmd, nil
}

func sameFile(a, b *os.File) bool {
	x, err := a.Stat()
	y, other := b.Stat()
	return err == nil && other == nil && os.SameFile(x, y)
}
