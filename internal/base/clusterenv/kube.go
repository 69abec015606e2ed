package clusterenv

import (
	"bytes"
	"crypto/sha256"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"kuberow/internal/base/lazyregexp"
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

// ChangedKubeconfig returns the path of the commands' ~/.kube/config if they have changed it since the last [Build].
// It returns "" if the file is missing or for another server; see keepForeignConfig.
func (h *Home) ChangedKubeconfig() string {
	if h == nil {
		return ""
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	path := filepath.Join(h.dir, kubeDir, "config")
	config := readSmallFile(path)
	if bytes.Equal(config, h.config) || !bytes.Contains(config, serverLine().Find(h.config)) {
		return ""
	}
	return path
}

var serverLine = lazyregexp.New(`server: \S+`)

// keepForeignConfig renames a config for another server, which a command may have moved here, so that it is not discarded.
func (h *Home) keepForeignConfig() {
	root, err := os.OpenRoot(h.dir)
	if err != nil {
		return
	}
	defer root.Close()
	const name = kubeDir + "/config"
	if config, _ := root.ReadFile(name); len(config) > 0 && !bytes.Contains(config, serverLine().Find(h.config)) {
		_ = root.Rename(name, fmt.Sprintf("%s-%.4x", name, sha256.Sum256(config))) // a command may just have removed it
	}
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
