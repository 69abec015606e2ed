package server

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"reflect"

	"k8s.io/client-go/tools/clientcmd"
	clientcmdapi "k8s.io/client-go/tools/clientcmd/api"

	"kuberow/api/auth"
	"kuberow/internal/base/atomicfile"
	"kuberow/internal/base/textfile"
)

// The names of the entries that auth.Kubeconfig writes.
const KubeconfigCluster, kubeconfigUser = "kuberow", "admin"

// readKubeconfig reads the kubeconfig of a data directory, and fails unless it is missing, empty or kuberow's own.
func readKubeconfig(path string) (*clientcmdapi.Config, error) {
	info, err := os.Lstat(path)
	empty := err == nil && info.Mode().IsRegular() && info.Size() == 0
	if empty || errors.Is(err, fs.ErrNotExist) {
		return clientcmdapi.NewConfig(), nil
	} else if err != nil {
		return nil, err
	}
	foreign := fmt.Errorf("%s was not written by kuberow; move it or choose another --data-dir", path)
	if !info.Mode().IsRegular() {
		return nil, foreign
	}
	text, err := textfile.Read(path)
	if err != nil {
		return nil, err
	}
	config, err := clientcmd.Load(text)
	if err != nil || config.Clusters[KubeconfigCluster] == nil {
		return nil, foreign
	}
	for name, c := range config.Contexts {
		if c.AuthInfo == kubeconfigUser && c.Cluster != KubeconfigCluster {
			return nil, fmt.Errorf("%s: context %q needs the user %q, which kuberow replaces; rename that user",
				path, name, kubeconfigUser)
		}
	}
	return config, nil
}

// writeKubeconfig renews kuberow's address and credentials. It keeps other entries, which tools add to whichever file
// KUBECONFIG names, and the user's choice of context, namespace and user. The current context must be one of this
// cluster, because kuberow's own clients find the server through it.
func writeKubeconfig(path, server string, pki *auth.PKI, o atomicfile.Options) error {
	config, err := readKubeconfig(path)
	if err != nil {
		return err
	}
	text := auth.Kubeconfig(server, pki.ServerCA(), pki.Admin)
	own, err := clientcmd.Load(text)
	if err != nil {
		return err
	}
	maps.Copy(config.Clusters, own.Clusters)
	maps.Copy(config.AuthInfos, own.AuthInfos)
	leadsHere := func(context string) bool {
		return config.Contexts[context] != nil && config.Contexts[context].Cluster == KubeconfigCluster
	}
	if !leadsHere(own.CurrentContext) {
		maps.Copy(config.Contexts, own.Contexts)
	}
	if !leadsHere(config.CurrentContext) {
		config.CurrentContext = own.CurrentContext
	}
	if !reflect.DeepEqual(config, own) {
		if text, err = clientcmd.Write(*config); err != nil {
			return err
		}
	}
	if old, err := os.ReadFile(path); err == nil && bytes.Equal(old, text) {
		return nil
	}
	return atomicfile.Write(path, text, o)
}
