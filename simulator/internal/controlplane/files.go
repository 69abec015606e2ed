package controlplane

import (
	"embed"
	"errors"
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"

	"kuberow/internal/model/nodeos"
	"kuberow/simulator/internal/kernel"
)

// data has each component's manifest.
//
//go:embed data
var data embed.FS

func embedded(name string) string {
	text, _ := data.ReadFile("data/" + name) // a test starts every component
	return string(text)
}

const (
	configDir = "/etc/kubernetes/"
	pkiDir    = configDir + "pki/"
	dataFile  = "/member/snap/db" // in etcd's data directory

	placeholder       = "kuberow: a placeholder for "
	inlinePlaceholder = "placeholder-" // in a kubeconfig
)

// Credential returns the content of a certificate or key below /etc/kubernetes/pki. A node's files can be copied
// into the database, so they never hold the cluster's real keys.
func Credential(name string) []byte { return []byte(placeholder + name + "\n") }

// Identify returns the name that Credential was called with, or "".
func Identify(content []byte) string {
	if name, ok := strings.CutPrefix(strings.TrimSpace(string(content)), placeholder); ok {
		return name
	}
	return ""
}

// CheckEtcdClient returns the error that a TLS client with these files would get from etcd.
func CheckEtcdClient(ca, cert, key []byte) error {
	name, isCertificate := strings.CutSuffix(Identify(cert), ".crt")
	switch trusted := Identify(ca); {
	case len(cert)+len(key) > 0 && (!isCertificate || Identify(key) != name+".key"):
		return errKeyMismatch
	case trusted != "etcd/ca.crt" && trusted != "etcd/server.crt":
		return errUntrusted
	case len(cert) == 0:
		return errors.New("remote error: tls: certificate required")
	case !strings.Contains(name, "etcd"):
		return errors.New("remote error: tls: unknown certificate authority")
	}
	return nil
}

const kubeconfig = `apiVersion: v1
kind: Config
clusters:
- cluster:
    certificate-authority-data: %[1]sca.crt
    server: %[2]s
  name: kubernetes
contexts:
- context:
    cluster: kubernetes
    user: system:%[3]s
  name: default
current-context: default
users:
- name: system:%[3]s
  user:
    client-certificate-data: %[1]s%[3]s.crt
    client-key-data: %[1]s%[3]s.key
`

// addFiles adds a component's manifest and the files that its flags name.
func (pl *Plane) addFiles(c *component, manifest string) {
	pl.files[path.Join(nodeos.ManifestDir, c.name+".yaml")] = []byte(manifest)
	for _, file := range c.defaults {
		if name, ok := strings.CutPrefix(file, pkiDir); ok && pl.files[file] == nil {
			pl.files[file] = Credential(name)
		} else if strings.HasSuffix(file, ".conf") {
			pl.files[file] = fmt.Appendf(nil, kubeconfig, inlinePlaceholder, nodeos.ServerURL(pl.name), c.name)
		}
	}
}

// ShrinkRequests replaces kubeadm's CPU requests in the manifests with Killercoda's.
func (pl *Plane) ShrinkRequests() {
	smaller := strings.NewReplacer("cpu: 250m", "cpu: 50m", "cpu: 200m", "cpu: 25m", "cpu: 100m", "cpu: 25m")
	for name := range pl.components {
		file := path.Join(nodeos.ManifestDir, name+".yaml")
		pl.files[file] = []byte(smaller.Replace(string(pl.files[file])))
	}
}

// Files returns what kubeadm init leaves on the control plane node.
func (pl *Plane) Files() []nodeos.File {
	files := []nodeos.File{{Path: pl.components[nodeos.Etcd].defaults["data-dir"] + dataFile, Mode: 0o600}}
	for _, name := range slices.Sorted(maps.Keys(pl.files)) {
		file := nodeos.File{Path: name, Mode: 0o600, Data: pl.files[name]}
		if strings.HasSuffix(name, ".crt") {
			file.Mode = 0o644
		}
		files = append(files, file)
	}
	return files
}

// phases maps the phases of kubeadm init to a pattern for the files that they write.
var phases = map[string]string{
	"certs all":                        pkiDir,
	"kubeconfig all":                   ".conf",
	"kubeconfig controller-manager":    "controller-manager.conf",
	"kubeconfig scheduler":             "scheduler.conf",
	"etcd local":                       "etcd.yaml",
	"control-plane all":                "manifests/kube-",
	"control-plane apiserver":          "kube-apiserver.yaml",
	"control-plane controller-manager": "kube-controller-manager.yaml",
	"control-plane scheduler":          "kube-scheduler.yaml",
}

// Kubeadm is the program that writes the original files again, so that no edit can lock a user out.
func (pl *Plane) Kubeadm(p *kernel.Process) int {
	if slices.Equal(p.Args[1:], []string{"certs", "check-expiration"}) {
		return pl.checkExpiration(p)
	}
	phase, ok := strings.CutPrefix(strings.Join(p.Args[1:], " "), "init phase ")
	if !ok || phases[phase] == "" {
		names := append(slices.Sorted(maps.Keys(phases)), "kubelet-start") // every node has the last
		p.Errorf("kubeadm init phase accepts: %s", strings.Join(names, ", "))
		return p.NotSimulated("%s", strings.Join(p.Args, " "))
	}
	for _, file := range pl.Files() {
		if !strings.Contains(file.Path, phases[phase]) {
			continue
		}
		if err := p.FS().MkdirAll(path.Dir(file.Path), 0o755); err != nil {
			return p.Errorf("%s: %v", file.Path, err)
		}
		if err := p.FS().WriteFile(file.Path, file.Data, file.Mode); err != nil {
			return p.Errorf("%s: %v", file.Path, err)
		}
		p.Printf("[%s] Wrote %s\n", strings.Fields(phase)[0], file.Path)
	}
	return 0
}
