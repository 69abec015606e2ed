package wire

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"net/url"
	"os"
	"path/filepath"
	"strings"

	"k8s.io/client-go/tools/clientcmd"
	clientcmdapi "k8s.io/client-go/tools/clientcmd/api"
	"k8s.io/client-go/transport"

	"kuberow/internal/base/clusterenv"
)

// From format 5 on, the foreground commands of a run share one kubeconfig, so "kubectl config use-context" lasts as it
// does in a terminal. A background command starts with a copy. Older formats write a new one for each command.

// commandKubeconfig is the file that KUBECONFIG names in the foreground commands.
type commandKubeconfig struct {
	path     string
	endpoint *endpoint // that it leads to; nil if each command has its own
	given    []byte    // its text when the latest command started; nil before the first
	lost     error     // about a change that the next command would not see
}

// openForeground returns a proxy for a command that replay waits for, and the environment that leads to it.
func (p *Replay) openForeground(w Witness) (*Proxy, []string, error) {
	k := &p.kubeconfig
	return p.connectCommand(w, k.path, proxyOptions{endpoint: k.endpoint}, func(_ *Proxy, original []byte) []byte {
		if k.endpoint == nil || k.given == nil {
			k.given = original
		}
		return k.given
	})
}

// openBackground is like openForeground. dir is for the command's files.
func (p *Replay) openBackground(dir string, w Witness) (*Proxy, []string, error) {
	k := &p.kubeconfig
	path := filepath.Join(dir, kubeconfigName)
	options := proxyOptions{credentialsOf: k.endpoint}
	return p.connectCommand(w, path, options, func(proxy *Proxy, original []byte) []byte {
		if k.endpoint == nil || k.given == nil {
			return original
		}
		return k.endpoint.redirect(k.given, proxy.endpoint)
	})
}

// connectCommand opens a proxy, and writes the kubeconfig that choose returns in place of the proxy's original.
func (p *Replay) connectCommand(
	w Witness, path string, o proxyOptions, choose func(proxy *Proxy, original []byte) []byte,
) (proxy *Proxy, env []string, err error) {
	if p.kubeconfig.lost != nil {
		return nil, nil, p.kubeconfig.lost
	}
	o.home = p.shell.home
	if p.kubeconfig.endpoint != nil { // the proxy must follow the changes to the file
		o.kubeconfig = path
	}
	if proxy, err = openProxy(p.Config, w, o); err != nil {
		return nil, nil, err
	}
	dir := filepath.Dir(path)
	cluster := clusterenv.Cluster{DataDir: dir, CacheDir: filepath.Join(dir, "cache"), UserChosen: !p.disposable}
	cluster.Kubeconfig, err = writeKubeconfig(dir, func() ([]byte, error) {
		original, err := proxy.directKubeconfig()
		if err != nil {
			return nil, err
		}
		return choose(proxy, original), nil
	})
	if err == nil {
		env, err = clusterenv.Build(p.Env, cluster, p.shell.home)
	}
	if err != nil {
		return nil, nil, errors.Join(err, proxy.Close())
	}
	return proxy, env, nil
}

// noteKubeconfig looks at the kubeconfig and its copy in ~/.kube after a foreground command has exited.
func (p *Replay) noteKubeconfig(line int) error {
	k := &p.kubeconfig
	var changed []string
	if text, _ := os.ReadFile(k.path); !bytes.Equal(text, k.given) { // readPortable reports a missing file
		changed = append(changed, k.path)
	}
	path, err := p.shell.home.ChangedKubeconfig()
	if path != "" {
		changed = append(changed, path)
	}
	if changed != nil && k.endpoint == nil {
		p.document.warnOfKubeconfig(p.Out, line)
		return nil
	}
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
func (p *Replay) bypassesCopy(e *Exchange) bool {
	path, err := p.shell.home.ChangedKubeconfig()
	k := &p.kubeconfig
	return path != "" && err == nil && k.isSentAs(e, k.path) && !k.isSentAs(e, path)
}

// isSentAs reports whether a request has the token and the impersonation of a kubeconfig's current user.
func (k *commandKubeconfig) isSentAs(e *Exchange, kubeconfig string) bool {
	config, err := loadKubeconfig(kubeconfig)
	if err != nil || config.Contexts[config.CurrentContext] == nil {
		return false
	}
	user := cmp.Or(config.AuthInfos[config.Contexts[config.CurrentContext].AuthInfo], &clientcmdapi.AuthInfo{})
	token := strings.TrimPrefix(e.Sent.Header.Get("Authorization"), "Bearer ")
	if e.user != "" {
		token = k.endpoint.password + "." + url.PathEscape(e.user)
	}
	return token == user.Token && e.Sent.Header.Get(transport.ImpersonateUserHeader) == user.Impersonate
}

// noteBypass rejects a first recording of such a command, and warns about a recorded one.
func (p *Replay) noteBypass(line int) error {
	const problem = "switched the user in ~/.kube/config, but went on to send requests as the user in $KUBECONFIG; " +
		"switch on a line of its own, or write the file to $KUBECONFIG"
	if p.document.isUnrecorded() || p.Update && p.document.isNew() {
		return errors.New("it " + problem)
	}
	_, _ = fmt.Fprintf(p.Out, "Warning: line %d %s.\n", line, problem) // the verdict does not depend on it
	return nil
}

// readPortable returns the text of a kubeconfig with absolute paths, so that a copy in another directory works.
func readPortable(path string) ([]byte, error) {
	config, err := loadKubeconfig(path)
	if err != nil {
		return nil, err
	}
	return clientcmd.Write(*config)
}

func loadKubeconfig(path string) (*clientcmdapi.Config, error) {
	config, err := clientcmd.LoadFromFile(path)
	if err != nil {
		return nil, err
	}
	return config, clientcmd.ResolveLocalPaths(config)
}
