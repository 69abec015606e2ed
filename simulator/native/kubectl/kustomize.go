package kubectl

import (
	"errors"
	"path"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
	"sigs.k8s.io/kustomize/api/krusty"
	"sigs.k8s.io/kustomize/api/types"
	"sigs.k8s.io/kustomize/kyaml/filesys"

	"kuberow/simulator/native"
)

// stageKustomization turns -k into -f, because kubectl would build the kustomization from the host's files.
func (k *invocation) stageKustomization(c *cobra.Command) error {
	dir := value(c, "kustomize")
	if dir == "" {
		return nil
	}
	if c.Flags().Changed("filename") {
		return errors.New("only one of -f or -k can be specified")
	}
	manifests, err := k.kustomize(dir, types.LoadRestrictionsRootOnly)
	if err != nil {
		return err
	}
	file, err := k.mirror.outside("*.yaml", manifests)
	if err != nil {
		return err
	}
	k.names.add(file, dir)
	filenames := c.Flags().Lookup("filename").Value.(pflag.SliceValue)
	return errors.Join(c.Flags().Set("kustomize", ""), filenames.Replace([]string{file}))
}

func (k *invocation) runKustomize(c *cobra.Command, args []string) error {
	if len(args) > 1 {
		return errors.New("specify one path to kustomization.yaml")
	}
	restrictions := types.LoadRestrictionsRootOnly
	if value(c, "load-restrictor") == types.LoadRestrictionsNone.String() {
		restrictions = types.LoadRestrictionsNone
	}
	manifests, err := k.kustomize(append(args, ".")[0], restrictions)
	if err != nil {
		return err
	}
	if file := value(c, "output"); file != "" {
		return k.WriteFile(file, manifests, 0o644)
	}
	_, err = k.Stdout.Write(manifests)
	return err
}

// kustomize builds without plugins or Helm. A remote base fails, because the process has no git on its PATH.
func (k *invocation) kustomize(dir string, restrictions types.LoadRestrictions) ([]byte, error) {
	options := &krusty.Options{
		Reorder: krusty.ReorderOptionUnspecified, LoadRestrictions: restrictions,
		PluginConfig: types.DisabledPluginConfig(),
	}
	objects, err := krusty.MakeKustomizer(options).Run(nodeFiles{filesys.MakeFsInMemory(), k.Process}, dir)
	if err != nil {
		if strings.Contains(err.Error(), "no 'git' program") {
			k.NotSimulated("a kustomization from a Git repository")
		}
		return nil, err
	}
	return objects.AsYaml()
}

// nodeFiles lets kustomize read the node's files. The methods that a build does not use go to an empty file system.
type nodeFiles struct {
	filesys.FileSystem
	node *native.Process
}

func (f nodeFiles) ReadFile(name string) ([]byte, error) {
	return f.node.ReadFile(filepath.ToSlash(name))
}

func (f nodeFiles) Exists(name string) bool {
	_, err := f.node.Stat(filepath.ToSlash(name))
	return err == nil
}

func (f nodeFiles) IsDir(name string) bool {
	mode, err := f.node.Stat(filepath.ToSlash(name))
	return err == nil && mode.IsDir()
}

func (f nodeFiles) CleanedAbs(name string) (filesys.ConfirmedDir, string, error) {
	name = resolve(f.node.Dir, filepath.ToSlash(name))
	mode, err := f.node.Stat(name)
	if mode.IsDir() {
		return filesys.ConfirmedDir(filepath.FromSlash(name)), "", err
	}
	return filesys.ConfirmedDir(filepath.FromSlash(path.Dir(name))), path.Base(name), err
}
