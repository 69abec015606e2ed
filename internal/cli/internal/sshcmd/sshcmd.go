// Package sshcmd connects the user's terminal and editor to a node's shell.
package sshcmd

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"io"
	"os"
	"regexp"
	"strings"
	"sync"

	"github.com/muesli/cancelreader"
	"github.com/spf13/cobra"
	"golang.org/x/term"
	"k8s.io/client-go/rest"
	"k8s.io/kubectl/pkg/cmd/util/editor"

	"kuberow/internal/simulation/nodeos"
	"kuberow/internal/simulation/nodeos/ssh"
)

// Command returns kuberow ssh without its flags and its RunE.
func Command() *cobra.Command {
	c := &cobra.Command{
		Use:   "ssh NODE [COMMAND...]",
		Short: "Open a shell on a simulated node",
		Long: `Open a root shell on a node of a cluster with --system-pods, or run a command there.

The shell has kubectl, ssh, systemctl, journalctl and crictl.
vi, vim and nano open the file in your own $VISUAL or $EDITOR.
It works even while the node's kubelet or the Kubernetes API is down.

One argument after the node is a shell command line. Several are a program and its exact arguments.`,
		Example: "  kuberow ssh node-1\n  kuberow ssh node-1 systemctl restart kubelet\n" +
			"  kuberow ssh node-1 'journalctl -u kubelet | grep error'",
	}
	c.Flags().SetInterspersed(false)
	return c
}

// Run runs a command, or an interactive shell, and returns its exit status.
func Run(c *cobra.Command, config *rest.Config, node string, words []string) (int, error) {
	return RunSession(c, config, node, nodeos.Session{Command: commandLine(words)})
}

// RunSession connects a session to the streams and the terminal of c, and returns its exit status.
func RunSession(c *cobra.Command, config *rest.Config, node string, s nodeos.Session) (int, error) {
	s.Stdin = c.InOrStdin()
	s.Stdout = c.OutOrStdout()
	s.Stderr = c.ErrOrStderr()
	in, _ := s.Stdin.(*os.File)
	out, _ := s.Stdout.(*os.File)
	if in != nil && out != nil && term.IsTerminal(int(in.Fd())) && term.IsTerminal(int(out.Fd())) {
		t := &terminal{in: in}
		s.Stdin, t.keys = io.Pipe()
		if err := t.take(); err != nil {
			return 0, err
		}
		defer func() { t.release() }()
		width, _, _ := term.GetSize(int(out.Fd()))
		s.Width = cmp.Or(max(width, 0), 80)
		s.Edit = t.edit
	}
	return ssh.Run(c.Context(), config, node, s)
}

var plainWord = regexp.MustCompile(`^[\w./=-]+$`)

func commandLine(words []string) string {
	if len(words) > 0 && words[0] == "--" {
		words = words[1:]
	}
	for i, word := range words {
		if len(words) > 1 && !plainWord.MatchString(word) {
			words[i] = "'" + strings.ReplaceAll(word, "'", `'\''`) + "'"
		}
	}
	return strings.Join(words, " ")
}

// terminal passes keys to the node, except while an editor reads them.
type terminal struct {
	in      *os.File
	keys    *io.PipeWriter
	release func()
}

func (t *terminal) take() error {
	state, err := term.MakeRaw(int(t.in.Fd()))
	if err != nil {
		return err
	}
	restore := func() { _ = term.Restore(int(t.in.Fd()), state) } // fails only if the terminal is gone
	reader, err := cancelreader.NewReader(t.in)
	if err != nil {
		restore()
		return err
	}
	go func() {
		if _, err := io.Copy(t.keys, reader); !errors.Is(err, cancelreader.ErrCanceled) {
			_ = t.keys.Close()
		}
		_ = reader.Close()
	}()
	t.release = sync.OnceFunc(func() { reader.Cancel(); restore() })
	return nil
}

var extension = regexp.MustCompile(`\.\w+$`)

func (t *terminal) edit(_ context.Context, name string, data []byte) ([]byte, error) {
	t.release()
	edited, file, err := editor.NewDefaultEditor([]string{"VISUAL", "EDITOR"}).
		LaunchTempFile("kuberow-", extension.FindString(name), bytes.NewReader(data))
	if file != "" {
		_ = os.Remove(file) // it is in the temporary directory
	}
	return bytes.ReplaceAll(edited, []byte("\r\n"), []byte("\n")), errors.Join(err, t.take())
}
