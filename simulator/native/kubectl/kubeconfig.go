package kubectl

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"
	"k8s.io/client-go/tools/clientcmd"
	"k8s.io/client-go/tools/clientcmd/api"
)

// stageKubeconfigs gives kubectl copies of the node's kubeconfigs, in which all paths lead into the mirror.
func (k *invocation) stageKubeconfigs(c *cobra.Command) error {
	home := path.Join(cmp.Or(k.Getenv("HOME"), "/root"), ".kube")
	kuberc := cmp.Or(k.Getenv("KUBERC"), home+"/kuberc")
	if _, err := k.Stat(kuberc); err == nil && kuberc != "off" {
		k.NotSimulated("kubectl with the preferences in %s", kuberc)
	}
	if value(c, "kubeconfig") != "" {
		return rewrite(c.Flags().Lookup("kubeconfig"), k.stageKubeconfig)
	}
	var files []string
	for name := range strings.SplitSeq(cmp.Or(k.Getenv("KUBECONFIG"), home+"/config"), ":") {
		if name == "" {
			continue
		}
		file, err := k.stageKubeconfig(name)
		if err != nil {
			return err
		}
		files = append(files, file)
	}
	return os.Setenv("KUBECONFIG", strings.Join(files, string(filepath.ListSeparator)))
}

// stageKubeconfig keeps the copy outside the mirror, where another flag could replace it with the original.
func (k *invocation) stageKubeconfig(name string) (string, error) {
	dir, err := os.MkdirTemp(k.Scratch, "kubeconfig")
	if err != nil {
		return "", err
	}
	file := filepath.Join(dir, "config")
	k.names.add(file, name)
	var staged []byte
	editing := strings.HasPrefix(k.command, "config ")
	if editing {
		k.results = append(k.results, func() error { return k.saveKubeconfig(file, name, staged) })
	}
	data, err := k.ReadFile(name)
	if errors.Is(err, fs.ErrNotExist) {
		return file, nil
	}
	if err != nil {
		return "", err
	}
	config, err := clientcmd.Load(data)
	if err != nil {
		return "", fmt.Errorf("error loading config file %q: %w", name, err)
	}
	for _, reference := range fileReferences(config) {
		onNode := resolve(path.Dir(resolve(k.Dir, name)), *reference)
		if *reference, err = k.stageFile(onNode); err != nil {
			return "", err
		}
	}
	for _, user := range config.AuthInfos {
		if user.Exec != nil && !editing { // confine rejects it too
			user.Exec.Command = filepath.Join(dir, "no-plugins")
		}
	}
	if staged, err = clientcmd.Write(*config); err != nil {
		return "", err
	}
	return file, os.WriteFile(file, staged, 0o600)
}

func fileReferences(config *api.Config) (references []*string) {
	for _, reference := range clientcmd.GetConfigFileReferences(config) {
		if *reference != "" {
			references = append(references, reference)
		}
	}
	return references
}

// saveKubeconfig writes the changes of kubectl config to the node.
func (k *invocation) saveKubeconfig(file, name string, staged []byte) error {
	data, err := os.ReadFile(file)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil || bytes.Equal(data, staged) {
		return err
	}
	config, err := clientcmd.Load(data)
	if err != nil {
		return err
	}
	for _, reference := range fileReferences(config) {
		*reference = k.mirror.nodePath(*reference)
	}
	if data, err = clientcmd.Write(*config); err != nil {
		return err
	}
	return k.WriteFile(name, data, 0o600)
}
