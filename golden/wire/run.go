package wire

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"

	clientcmdapi "k8s.io/client-go/tools/clientcmd/api"

	"kuberow/internal/base/clusterenv"
	"kuberow/internal/base/process"
)

// Run runs a command whose exchanges the screen shows, and gives its exit status. record is the file to add them to, "" for none.
func (s *Screen) Run(ctx context.Context, config *clientcmdapi.Config, cmd *exec.Cmd, record string) (exit int, err error) {
	var added *addition
	if record != "" {
		if added, err = s.begin(record); err != nil {
			return 0, err
		}
	}
	s.teller.masks.LearnCommand(s.Command)
	all := witnesses{s}
	if added != nil && added.observer != nil {
		all = witnesses{added.observer, s} // in this order, because the screen discards bodies
	}
	proxy, err := Open(config, all)
	if err != nil {
		return 0, err
	}
	defer proxy.Close()
	dir, err := os.MkdirTemp("", "kuberow-wire-")
	if err != nil {
		return 0, fmt.Errorf("create a directory for the command's kubeconfig: %w", err)
	}
	defer os.RemoveAll(dir)
	kubeconfig := proxy.directKubeconfig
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
		cmd.Stdout, cmd.Stderr = &tee{cmd.Stdout, s, &added.output}, &tee{cmd.Stderr, s, &added.output}
	}
	given, _ := os.ReadFile(file) // it was just written
	exit, err = Wait(ctx, cmd)
	if err != nil {
		return exit, err
	}
	proxy.Close()
	s.Summary()
	if left, _ := os.ReadFile(file); !bytes.Equal(left, given) {
		fmt.Fprintln(s.Out, "Warning: the command changed only a temporary copy of your kubeconfig. "+
			"To change yours, run it without kuberow wire.")
	}
	switch {
	case added == nil:
		return exit, nil
	case added.output.size.tooLarge():
		err = fmt.Errorf("the command was not recorded: %w", errTooMuchOutput)
	case added.observer == nil:
		err = added.end(s, exit)
	default:
		surround(added.observer.run, cmd.Env, dir, filepath.Dir(record))
		surroundProxy(added.observer.run, proxy)
		err = added.appendCurrent(ctx, s, config, exit)
	}
	if err == nil {
		fmt.Fprintf(s.Out, "Recorded in %[1]s. To replay it: kuberow replay %[1]s\n", record)
	}
	return exit, err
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

const (
	grace       = 5 * time.Second // for a command that was interrupted
	interrupted = 130             // the exit status by which shells tell of a signal
)

// Wait runs a command to its end. Ctrl-C reaches it as it would without kuberow; a signal to kuberow alone is passed on.
func Wait(ctx context.Context, cmd *exec.Cmd) (exit int, err error) {
	err = process.Run(ctx, cmd, process.Options{Grace: grace})
	if exited := new(exec.ExitError); errors.As(err, &exited) {
		if exited.ExitCode() < 0 {
			return interrupted, nil
		}
		return exited.ExitCode(), nil
	}
	if err != nil {
		return 0, fmt.Errorf("run %s: %w", cmd.Args[0], err)
	}
	return 0, nil
}
