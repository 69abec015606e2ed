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

	"kuberow/internal/base/screen"
	"kuberow/internal/model/nodeos"
	"kuberow/simulator/ssh"
)

// Command returns kuberow ssh without its flags and its RunE.
func Command() *cobra.Command {
	c := &cobra.Command{
		Use:   "ssh NODE [COMMAND...]",
		Short: "Open a shell on a node of a cluster with --system-pods",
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
	return run(c, config, node, nodeos.Session{Command: commandLine(words)}, true)
}

// RunSession runs a session on a node that someone else's scripts control. Those cannot open the editor unasked.
func RunSession(c *cobra.Command, config *rest.Config, node string, s nodeos.Session) (int, error) {
	return run(c, config, node, s, false)
}

// run connects a session to the streams and the terminal of c, and returns its exit status.
func run(c *cobra.Command, config *rest.Config, node string, s nodeos.Session, trusted bool) (int, error) {
	s.Stdin = c.InOrStdin()
	s.Stdout = filtered(c.OutOrStdout())
	s.Stderr = filtered(c.ErrOrStderr())
	in, _ := s.Stdin.(*os.File)
	out, _ := c.OutOrStdout().(*os.File)
	if in != nil && out != nil && term.IsTerminal(int(in.Fd())) && term.IsTerminal(int(out.Fd())) {
		t := &terminal{in: in, out: out, trusted: trusted}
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

// filtered protects a terminal from a node's output. A pipe or file gets every byte.
func filtered(out io.Writer) io.Writer {
	if screen.Of(out).Terminal {
		return screen.DropControlStrings(out)
	}
	return out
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
	in, out *os.File
	keys    *io.PipeWriter
	release func()
	trusted bool // the editor needs no consent
	consent editConsent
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
		if _, err := io.Copy(io.MultiWriter(&t.consent, t.keys), reader); !errors.Is(err, cancelreader.ErrCanceled) {
			_ = t.keys.Close()
		}
		_ = reader.Close()
	}()
	t.release = sync.OnceFunc(func() { reader.Cancel(); restore() })
	return nil
}

var errEditRefused = errors.New("the editor was not opened")

var extension = regexp.MustCompile(`\.\w+$`)

func (t *terminal) edit(ctx context.Context, name string, data []byte) ([]byte, error) {
	asked := false
	confirm := func() bool {
		asked = true
		t.release()
		return screen.Confirm(ctx, t.in, t.out, "kuberow: open "+screen.Cut(screen.Plain(name), 200)+" in your editor?")
	}
	if !t.trusted && !t.consent.allows(confirm) {
		if asked {
			return nil, errors.Join(errEditRefused, t.take())
		}
		return nil, errEditRefused
	}
	t.release()
	edited, file, err := editor.NewDefaultEditor([]string{"VISUAL", "EDITOR"}).
		LaunchTempFile("kuberow-", extension.FindString(name), bytes.NewReader(data))
	if file != "" {
		_ = os.Remove(file) // it is in the temporary directory
	}
	return bytes.ReplaceAll(edited, []byte("\r\n"), []byte("\n")), errors.Join(err, t.take())
}
