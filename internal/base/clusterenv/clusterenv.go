// Package clusterenv builds the environment of a user's command that must stay on one cluster. The usual routes to a
// cluster then lead there or nowhere. It is not a sandbox; docs/environment.md lists the routes that remain.
//
// For scripts, open a [Home], prepare each command, and close the Home once the commands have exited:
//
//	home, err := clusterenv.OpenHome(os.Environ(), commands, os.Stderr)
//	defer home.Close()
//	cmd.Env, err = clusterenv.Build(os.Environ(), cluster, home)
//	home.Wrap(cmd)
//
// An interactive shell keeps the user's home directory, so pass a nil Home. Its startup files may set the variables
// again, so after them the shell must unset [Cluster.Unset] and export [Cluster.Variables].
package clusterenv

import (
	"cmp"
	"fmt"
	"os"
	"runtime"
	"slices"
	"strings"
)

// A Cluster is where commands must go. Its paths are absolute.
type Cluster struct {
	Kubeconfig string
	DataDir    string // where kuberow's own commands look
	CacheDir   string // for kubectl, which caches by address, although the port may later be another cluster's
	// UserChosen means that the kubeconfig has the user's own contexts, among which the user's variables may select.
	UserChosen bool
}

// The names are exact, because scripts have variables of their own, such as KUBE_VERSION. KUBE_* is read by
// Terraform's providers, K8S_AUTH_* by Ansible, and KUBERNETES_* by client libraries. BASH_ENV names a startup file.
var (
	serverVariables = strings.Fields(`
		HELM_KUBEAPISERVER HELM_KUBECAFILE HELM_KUBETLS_SERVER_NAME HELM_KUBEINSECURE_SKIP_TLS_VERIFY
		KUBE_CONFIG KUBE_CONFIG_PATH KUBE_HOST KUBE_PROXY_URL KUBE_IN_CLUSTER_CONFIG KUBE_LOAD_CONFIG_FILE
		KUBE_CLUSTER_CA_CERT_DATA KUBE_TLS_SERVER_NAME KUBE_INSECURE
		K8S_AUTH_KUBECONFIG K8S_AUTH_HOST
		KUBERNETES_MASTER KUBERNETES_SERVICE_HOST KUBERNETES_SERVICE_PORT KUBERNETES_SERVICE_PORT_HTTPS
		KUBERNETES_PORT KUBERNETES_PORT_443_TCP KUBERNETES_PORT_443_TCP_ADDR KUBERNETES_PORT_443_TCP_PORT
		KUBERNETES_PORT_443_TCP_PROTO
		BASH_ENV`)
	identityVariables = strings.Fields(`
		HELM_KUBECONTEXT HELM_KUBETOKEN HELM_KUBEASUSER HELM_KUBEASGROUPS HELMFILE_KUBE_CONTEXT
		HELM_DRIVER HELM_DRIVER_SQL_CONNECTION_STRING
		KUBE_CTX KUBE_CTX_AUTH_INFO KUBE_CTX_CLUSTER KUBE_TOKEN KUBE_USER KUBE_USERNAME KUBE_PASSWORD
		KUBE_CLIENT_CERT_DATA KUBE_CLIENT_KEY_DATA
		K8S_AUTH_CONTEXT K8S_AUTH_API_KEY K8S_AUTH_IMPERSONATE_USER K8S_AUTH_IMPERSONATE_GROUPS`)
)

// Unset returns the names of the variables that would override the cluster's kubeconfig.
func (c Cluster) Unset() []string {
	if c.UserChosen {
		return slices.Clone(serverVariables)
	}
	return slices.Concat(serverVariables, identityVariables)
}

// Variables returns the names and values that lead to the cluster.
func (c Cluster) Variables() [][2]string {
	return [][2]string{
		{"KUBECONFIG", c.Kubeconfig},
		{"KUBE_CONFIG_PATHS", c.Kubeconfig}, // KUBE_CONFIG_PATH would conflict with a provider's config_paths
		{"KUBEROW_DATA_DIR", c.DataDir},
		{"KUBECACHEDIR", c.CacheDir},
		{"ZDOTDIR", os.DevNull}, // even for a script, zsh reads .zshenv there
	}
}

// Build returns a copy of env for a command on the cluster, and copies the kubeconfig to .kube/config in home.
// If home is nil, it touches no file and cannot fail.
func Build(env []string, c Cluster, home *Home) ([]string, error) {
	env = without(withoutStartupFiles(BypassProxy(env)), c.Unset()...)
	for _, v := range c.Variables() {
		env = with(env, v[0], v[1])
	}
	if runtime.GOOS == "windows" && lookup(env, "MSYS_NO_PATHCONV") == "" { // or Git Bash rewrites /healthz as a file
		env = with(env, "MSYS_NO_PATHCONV", "1")
	}
	if home == nil {
		return env, nil
	}
	env, err := home.prepare(env, c.Kubeconfig)
	if err != nil {
		return nil, fmt.Errorf("prepare the command's home directory: %w", err)
	}
	return env, nil
}

// BypassProxy exempts loopback from the HTTP proxy in env, which could not reach a local cluster but would see its
// credentials. Build includes it.
func BypassProxy(env []string) []string {
	isSet := func(name string) bool { return lookup(env, name)+lookup(env, strings.ToUpper(name)) != "" }
	if !slices.ContainsFunc([]string{"http_proxy", "https_proxy", "all_proxy"}, isSet) {
		return env
	}
	// Clients prefer different spellings, so a new one must not hide the hosts in the other.
	either := cmp.Or(lookup(env, "no_proxy"), lookup(env, "NO_PROXY"))
	for _, name := range []string{"no_proxy", "NO_PROXY"} {
		hosts := cmp.Or(lookup(env, name), either)
		if hosts != "*" { // which is a wildcard only on its own
			hosts = strings.TrimPrefix(hosts+",127.0.0.1,localhost", ",")
		}
		env = with(env, name, hosts)
	}
	return env
}

func hasName(variable, name string) bool {
	own, _, _ := strings.Cut(variable, "=")
	return own == name || runtime.GOOS == "windows" && strings.EqualFold(own, name)
}

// lookup returns the last value of a variable, which is the one that a command gets.
func lookup(env []string, name string) (value string) {
	for _, variable := range env {
		if hasName(variable, name) {
			_, value, _ = strings.Cut(variable, "=")
		}
	}
	return value
}

func without(env []string, names ...string) []string {
	return slices.DeleteFunc(slices.Clone(env), func(variable string) bool {
		return slices.ContainsFunc(names, func(name string) bool { return hasName(variable, name) })
	})
}

func with(env []string, name, value string) []string {
	return append(without(env, name), name+"="+value)
}
