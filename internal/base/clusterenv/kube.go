package clusterenv

import (
	"bytes"
	"crypto/sha256"
	"errors"
	"fmt"
	"io/fs"
	"net/url"
	"os"
	"path/filepath"
	"slices"

	"k8s.io/client-go/tools/clientcmd"

	"kuberow/internal/base/atomicfile"
)

const kubeDir = ".kube"

// fillKube puts copies in the private .kube. With a link, a script's "cp $KUBECONFIG ~/.kube/config" would fail.
func (h *Home) fillKube(kubeconfig string) error {
	config, err := os.ReadFile(kubeconfig)
	if err != nil {
		return err
	}
	h.keepForeignConfig()
	h.config = config
	root, err := os.OpenRoot(h.dir) // so that no link that a command has made leads to the user's kubeconfig
	if err != nil {
		return err
	}
	defer root.Close()
	write := func(name string, text []byte) error {
		const draft = kubeDir + "/draft" // a background command may be reading the file
		if err := errors.Join(root.MkdirAll(kubeDir, 0o700), root.WriteFile(draft, text, 0o600)); err != nil {
			return err
		}
		return root.Rename(draft, kubeDir+"/"+name)
	}
	if entries, _ := fs.ReadDir(root.FS(), kubeDir); len(entries) == 0 {
		if preferences, err := os.ReadFile(filepath.Join(h.real, kubeDir, "kuberc")); err == nil {
			if err := write("kuberc", preferences); err != nil {
				return err
			}
		}
	}
	return write("config", config)
}

var errOtherCluster = errors.New("it is not a kubeconfig for the test's cluster")

// ChangedKubeconfig returns the path of the commands' ~/.kube/config if they have changed it since the last [Build].
// It returns "" if they have not, or if they have removed it. An error means that the file no longer leads to their
// cluster.
func (h *Home) ChangedKubeconfig() (path string, err error) {
	if h == nil {
		return "", nil
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	path = filepath.Join(h.dir, kubeDir, "config")
	_, missing := os.Lstat(path) // a broken link is a change
	config, err := readRegular(path)
	switch {
	case errors.Is(missing, fs.ErrNotExist) || err == nil && bytes.Equal(config, h.config):
		return "", nil
	case err != nil:
		return path, err
	}
	return path, h.checkCluster(config)
}

// checkCluster requires a kubeconfig to name a server of the one that the commands were given.
func (h *Home) checkCluster(config []byte) error {
	given, _ := serversOf(h.config) // without servers, nothing matches
	servers, err := serversOf(config)
	if err != nil {
		return fmt.Errorf("%w: %w", errOtherCluster, err)
	}
	if !slices.ContainsFunc(servers, func(server string) bool { return slices.Contains(given, server) }) {
		return errOtherCluster
	}
	return nil
}

// serversOf returns the host and port of each cluster in a kubeconfig.
func serversOf(kubeconfig []byte) (servers []string, err error) {
	config, err := clientcmd.Load(kubeconfig)
	if err != nil {
		return nil, err
	}
	for _, cluster := range config.Clusters {
		if server, err := url.Parse(cluster.Server); err == nil && server.Host != "" {
			servers = append(servers, server.Host)
		}
	}
	return servers, nil
}

// keepForeignConfig renames a config for another server, which a command may have moved here, so that it is not discarded.
func (h *Home) keepForeignConfig() {
	root, err := os.OpenRoot(h.dir)
	if err != nil {
		return
	}
	defer root.Close()
	const name = kubeDir + "/config"
	config, _ := root.ReadFile(name)
	if len(config) > 0 && !bytes.Equal(config, h.config) && h.checkCluster(config) != nil {
		_ = root.Rename(name, fmt.Sprintf("%s-%.4x", name, sha256.Sum256(config))) // a command may just have removed it
	}
}

// readRegular does not block on a pipe.
func readRegular(path string) ([]byte, error) {
	if info, err := os.Stat(path); err == nil && !info.Mode().IsRegular() {
		return nil, errors.New("it is not a regular file")
	}
	return os.ReadFile(path)
}

func (h *Home) readRealConfig() []byte {
	config, _ := readRegular(filepath.Join(h.real, kubeDir, "config")) // what cannot be read cannot be kept
	return config
}

// keepRealConfig saves the earlier content of the user's kubeconfig if that has changed. Some programs find it through
// the password database. The user may have changed it too, so it is not restored.
func (h *Home) keepRealConfig() {
	if len(h.realConfig) == 0 || bytes.Equal(h.readRealConfig(), h.realConfig) {
		return
	}
	original := filepath.Join(h.real, kubeDir, "config")
	path := filepath.Join(h.keptFolder(), "kubeconfig-"+shortHash(string(h.realConfig)))
	err := os.MkdirAll(h.keptFolder(), 0o700)
	if _, missing := os.Lstat(path); err == nil && missing != nil {
		err = atomicfile.Write(path, h.realConfig, atomicfile.Options{Perm: 0o600})
	}
	if err != nil {
		h.warn("%s changed during the run, and its earlier content could not be saved: %v", original, err)
		return
	}
	h.warn("%s changed during the run; its earlier content is in %s", original, path)
	h.realConfig = nil
}

// clearKube removes what belongs to the cluster, and reports whether that was all. Nothing moves to the user's .kube.
func (p place) clearKube() bool {
	path := filepath.Join(p.dir, kubeDir)
	if info, err := os.Lstat(path); err == nil && info.IsDir() {
		for _, name := range []string{"config", "kuberc", "cache", "http-cache"} {
			_ = os.RemoveAll(filepath.Join(path, name)) // the caller keeps what is left
		}
	}
	err := os.Remove(path)
	return err == nil || errors.Is(err, fs.ErrNotExist)
}
