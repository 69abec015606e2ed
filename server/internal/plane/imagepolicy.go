package plane

import (
	"errors"
	"fmt"
	"net/http"
	"path"

	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"

	"kuberow/internal/base/yamllimit"
	"kuberow/internal/model/nodeos"
)

// imagePolicyClient checks the kubeconfig of ImagePolicyWebhook, and returns a client whose requests all fail. No
// simulated pod can review an image, and a node's files must not make the server use the host's network or files.
func imagePolicyClient(run *nodeos.Run, file string) (*rest.Config, error) {
	text, err := run.ReadFile(file)
	if err != nil {
		return nil, err
	}
	if err := yamllimit.Check(text); err != nil {
		return nil, fmt.Errorf("%s: %w", file, err)
	}
	config, err := clientcmd.Load(text)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", file, err)
	}
	var clusterName, userName string // without a context, upstream uses the unnamed entries
	if current := config.Contexts[config.CurrentContext]; current != nil {
		clusterName = current.Cluster
		userName = current.AuthInfo
	}
	cluster := config.Clusters[clusterName]
	if cluster == nil || cluster.Server == "" {
		return nil, fmt.Errorf("%s: the current context has no server", file)
	}
	names := []string{cluster.CertificateAuthority}
	if user := config.AuthInfos[userName]; user != nil {
		names = append(names, user.ClientCertificate, user.ClientKey)
	}
	for _, name := range names {
		if name == "" {
			continue
		}
		if !path.IsAbs(name) {
			name = path.Join(path.Dir(file), name)
		}
		if _, err := run.ReadFile(name); err != nil {
			return nil, fmt.Errorf("%s: %w", file, err)
		}
	}
	run.Ignored = append(run.Ignored, "the backend of ImagePolicyWebhook is not simulated, so defaultAllow decides")
	return &rest.Config{Host: cluster.Server, Transport: unreachable{}, QPS: -1}, nil
}

type unreachable struct{}

func (unreachable) RoundTrip(*http.Request) (*http.Response, error) {
	return nil, errors.New("the backend is unreachable from a simulated node")
}
