package replay

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"

	clientcmdapi "k8s.io/client-go/tools/clientcmd/api"

	"kuberow/golden/wire"
	"kuberow/internal/base/clusterenv"
)

// A Command is what kuberow wire runs: one client, whose exchanges a screen shows.
type Command struct {
	Screen *wire.Screen
	Config *clientcmdapi.Config

	Record        string // the recording to append to; may be empty
	PodSimulation string // the cluster's mode, for the header of a new recording
}

// Run returns the client's exit status.
func (c *Command) Run(ctx context.Context, cmd *exec.Cmd) (exit int, err error) {
	s := c.Screen
	all := witnesses{s}
	var added *addition
	if c.Record != "" {
		if added, err = c.beginAddition(); err != nil {
			return 0, err
		}
		all = witnesses{added.observer, s} // in this order, because the screen discards bodies
	}
	proxy, err := wire.Open(c.Config, all)
	if err != nil {
		return 0, err
	}
	defer proxy.Close()
	dir, err := os.MkdirTemp("", "kuberow-wire-")
	if err != nil {
		return 0, fmt.Errorf("create a directory for the command's kubeconfig: %w", err)
	}
	defer os.RemoveAll(dir)
	kubeconfig := proxy.DirectKubeconfig
	if name := strings.TrimSuffix(filepath.Base(cmd.Path), ".exe"); name == "kubectl" || name == "kuberow" {
		kubeconfig = proxy.Kubeconfig // with the server's own address, kubectl uses the discovery that it has cached
	}
	file, err := writeKubeconfig(dir, kubeconfig)
	if err != nil {
		return 0, err
	}
	cmd.Env = append(clusterenv.BypassProxy(cmd.Env), "KUBECONFIG="+file, "KUBEROW_DATA_DIR="+dir)
	expandArgs(cmd.Args, proxy.Address())
	if added != nil {
		cmd.Env = append(cmd.Env, "KUBECACHEDIR="+filepath.Join(dir, "cache")) // empty, as it will be for replay
		cmd.Stdout = s.Between(io.MultiWriter(&added.output, cmd.Stdout))
		cmd.Stderr = s.Between(io.MultiWriter(&added.output, cmd.Stderr))
	}
	given, _ := os.ReadFile(file) // it was just written
	exit, err = wire.Wait(ctx, cmd)
	if err != nil {
		return exit, err
	}
	proxy.Close()
	s.Summary()
	if left, _ := os.ReadFile(file); !bytes.Equal(left, given) {
		fmt.Fprintln(s.Out, "Warning: the command changed only a temporary copy of your kubeconfig. "+
			"To change yours, run it without kuberow wire.")
	}
	if added == nil {
		return exit, nil
	}
	surround(added.observer.run, cmd.Env, dir, filepath.Dir(c.Record))
	surroundProxy(added.observer.run, proxy)
	return exit, added.end(ctx, exit)
}

const kubeconfigName = "kubeconfig"

// writeKubeconfig returns the file's path. kuberow's own kubectl finds it if dir is its data directory.
func writeKubeconfig(dir string, kubeconfig func() ([]byte, error)) (string, error) {
	text, err := kubeconfig()
	if err != nil {
		return "", err
	}
	file := filepath.Join(dir, kubeconfigName)
	if err := os.WriteFile(file, text, 0o600); err != nil {
		return "", fmt.Errorf("write the command's kubeconfig: %w", err)
	}
	return file, nil
}
