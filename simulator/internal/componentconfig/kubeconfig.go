package componentconfig

import (
	"errors"
	"fmt"
	"net/url"
	"slices"

	"kuberow/internal/base/yamllimit"
	"kuberow/internal/model/nodeos"
)

// Kubeconfig is the current context of a kubeconfig. Inline data is not decoded, because it can be a placeholder.
type Kubeconfig struct {
	Server *url.URL
	Cluster
	User
}

// Cluster is an item of a kubeconfig's clusters.
type Cluster struct {
	URL      string `json:"server"`
	CAFile   string `json:"certificate-authority"`
	CAData   string `json:"certificate-authority-data"`
	Insecure bool   `json:"insecure-skip-tls-verify"`
}

// User is an item of a kubeconfig's users.
type User struct {
	CertFile string `json:"client-certificate"`
	CertData string `json:"client-certificate-data"`
	KeyFile  string `json:"client-key"`
	KeyData  string `json:"client-key-data"`
}

// entry is an item in any of a kubeconfig's three lists.
type entry struct {
	Name    string
	Context struct{ Cluster, User string }
	Cluster Cluster
	User    User
}

func named(list []entry, name string) entry {
	if i := slices.IndexFunc(list, func(e entry) bool { return e.Name == name }); i >= 0 {
		return list[i]
	}
	return entry{}
}

// ParseKubeconfig fails unless the current context has a server.
func ParseKubeconfig(text []byte) (*Kubeconfig, error) {
	var file struct {
		Clusters, Users, Contexts []entry
		Current                   string `json:"current-context"`
	}
	if err := yamllimit.Unmarshal(text, &file); err != nil {
		return nil, err
	}
	current := named(file.Contexts, file.Current).Context
	cluster := named(file.Clusters, current.Cluster).Cluster
	server, err := url.Parse(cluster.URL)
	if err != nil || server.Host == "" {
		return nil, errors.New("the current context has no valid server")
	}
	return &Kubeconfig{Server: server, Cluster: cluster, User: named(file.Users, current.User).User}, nil
}

// Reach returns the error of a connection to the server, given the names and addresses of the control plane.
func (k *Kubeconfig) Reach(hosts ...string) error {
	if !slices.Contains(hosts, k.Server.Hostname()) || k.Server.Port() != nodeos.APIPort {
		return fmt.Errorf("dial tcp %s: connect: connection refused", k.Server.Host)
	}
	if k.Server.Scheme != "https" {
		return errors.New("client sent an HTTP request to an HTTPS server")
	}
	return nil
}
