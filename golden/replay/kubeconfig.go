package replay

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"k8s.io/client-go/tools/clientcmd"
	clientcmdapi "k8s.io/client-go/tools/clientcmd/api"
	"k8s.io/client-go/transport"

	"kuberow/golden/wire"
	"kuberow/internal/base/clusterenv"
)

// The foreground commands of a run share one kubeconfig, so "kubectl config use-context" lasts as it does in a
// terminal. A background command starts with a copy.

// commandKubeconfig is the file that KUBECONFIG names in the foreground commands.
type commandKubeconfig struct {
	path     string
	endpoint *wire.Endpoint // that it leads to
	env      []string       // that leads to it
	changed  bool           // by a command
	given    []byte         // its text when the latest command started; nil before the first
	lost     error          // about a change that the next command would not see
}

// openForeground returns a proxy for a command that replay waits for, and the environment that leads to it.
func (s *session) openForeground(w wire.Witness) (*wire.Proxy, []string, error) {
	k := &s.kubeconfig
	return s.connectCommand(w, k.path, wire.Options{Endpoint: k.endpoint}, func(_ *wire.Proxy, original []byte) []byte {
		if k.given == nil {
			k.given = original
		}
		return k.given
	})
}

// openBackground is like openForeground. dir is for the command's files.
func (s *session) openBackground(dir string, w wire.Witness) (*wire.Proxy, []string, error) {
	k := &s.kubeconfig
	path := filepath.Join(dir, kubeconfigName)
	options := wire.Options{CredentialsOf: k.endpoint}
	return s.connectCommand(w, path, options, func(proxy *wire.Proxy, _ []byte) []byte {
		return k.endpoint.Redirect(k.given, proxy)
	})
}

// connectCommand opens a proxy, and writes the kubeconfig that choose returns in place of the proxy's original.
func (s *session) connectCommand(
	w wire.Witness, path string, o wire.Options, choose func(proxy *wire.Proxy, original []byte) []byte,
) (proxy *wire.Proxy, env []string, err error) {
	if s.kubeconfig.lost != nil {
		return nil, nil, s.kubeconfig.lost
	}
	o.Kubeconfig = path
	if proxy, err = wire.OpenWith(s.cluster.config, w, o); err != nil {
		return nil, nil, err
	}
	dir := filepath.Dir(path)
	cluster := clusterenv.Cluster{DataDir: dir, CacheDir: filepath.Join(dir, "cache"), UserChosen: !s.cluster.disposable}
	cluster.Kubeconfig, err = writeKubeconfig(dir, func() ([]byte, error) {
		original, err := proxy.DirectKubeconfig()
		if err != nil {
			return nil, err
		}
		return choose(proxy, original), nil
	})
	if err == nil {
		env, err = clusterenv.Build(s.env, cluster, s.home)
	}
	if err != nil {
		return nil, nil, errors.Join(err, proxy.Close())
	}
	return proxy, env, nil
}

// noteKubeconfig looks at the kubeconfig and its copy in ~/.kube after a foreground command has exited.
func (s *session) noteKubeconfig(line int) error {
	k := &s.kubeconfig
	var changed []string
	if text, _ := os.ReadFile(k.path); !bytes.Equal(text, k.given) { // readPortable reports a missing file
		changed = append(changed, k.path)
	}
	path, err := s.home.ChangedKubeconfig()
	if path != "" {
		changed = append(changed, path)
	}
	k.changed = k.changed || changed != nil
	if err != nil { // following the file could lead to one of the user's clusters
		k.lost = fmt.Errorf("it would run as the earlier user, although line %d has changed ~/.kube/config, because %w; "+
			"take the server from $KUBECONFIG, or write a file for another cluster elsewhere", line, err)
		return nil
	}
	for i, path := range changed {
		text, err := readPortable(path)
		if err != nil {
			return fmt.Errorf("it left no valid kubeconfig for the next command: %w", err)
		}
		if i > 0 && !bytes.Equal(text, k.given) {
			return errors.New("it changed $KUBECONFIG and ~/.kube/config in different ways; change only one of them, " +
				"and the next command finds that change in both")
		}
		k.given = text
	}
	return nil
}

// bypassesCopy reports whether a request comes from the user in $KUBECONFIG, although its command has switched
// ~/.kube/config to another.
func (s *session) bypassesCopy(e *wire.Exchange) bool {
	path, err := s.home.ChangedKubeconfig()
	k := &s.kubeconfig
	return path != "" && err == nil && k.isSentAs(e, k.path) && !k.isSentAs(e, path)
}

// isSentAs reports whether a request has the token and the impersonation of a kubeconfig's current user.
func (k *commandKubeconfig) isSentAs(e *wire.Exchange, kubeconfig string) bool {
	config, err := wire.LoadKubeconfig(kubeconfig)
	if err != nil || config.Contexts[config.CurrentContext] == nil {
		return false
	}
	user := cmp.Or(config.AuthInfos[config.Contexts[config.CurrentContext].AuthInfo], &clientcmdapi.AuthInfo{})
	token := strings.TrimPrefix(e.Sent.Header.Get("Authorization"), "Bearer ")
	if e.User != "" {
		token = k.endpoint.Token(e.User)
	}
	return token == user.Token && e.Sent.Header.Get(transport.ImpersonateUserHeader) == user.Impersonate
}

// noteBypass rejects a first recording of such a command, and warns about a recorded one.
func (s *session) noteBypass(line int) error {
	const problem = "switched the user in ~/.kube/config, but went on to send requests as the user in $KUBECONFIG; " +
		"switch on a line of its own, or write the file to $KUBECONFIG"
	if s.file.ChecksNothing() {
		return errors.New("it " + problem)
	}
	_, _ = fmt.Fprintf(s.Out, "Warning: line %d %s.\n", line, problem) // the verdict does not depend on it
	return nil
}

// readPortable returns the text of a kubeconfig with absolute paths, so that a copy in another directory works.
func readPortable(path string) ([]byte, error) {
	config, err := wire.LoadKubeconfig(path)
	if err != nil {
		return nil, err
	}
	return clientcmd.Write(*config)
}
