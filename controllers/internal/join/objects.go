// Package join implements the controllers that let machines join with kubeadm. They do what kubeadm init and the
// bootstrap controllers of kube-controller-manager do upstream.
//
// A worker starts with a token and a hash of the CA. It reads the ConfigMap cluster-info anonymously, and trusts it
// because it is signed with the token. It then authenticates with the token, reads kubeadm-config and
// kubelet-config, and requests a client certificate, which the roles in kubeadm.yaml have approved automatically.
package join

import (
	"cmp"
	_ "embed"
	"encoding/base64"
	"fmt"
	"maps"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/kubernetes/scheme"

	"kuberow/controllers/internal/reconcile"
	"kuberow/internal/model/nodeos"
)

const upstreamImages = "registry.k8s.io"

var (
	//go:embed kubeadm.yaml
	kubeadmManifest string
	//go:embed kube-proxy.yaml
	kubeProxyManifest string
	//go:embed coredns.yaml
	coreDNSManifest string
)

// Config describes the cluster to workers.
type Config struct {
	Endpoint        string // HOST:PORT of the API server; if empty, workers cannot join and nothing is created
	Version         string // of Kubernetes, such as v1.38.0
	PodRange        string
	ImageRepository string // empty for upstream's
}

// Kubeadm returns the controller that creates the ConfigMaps and roles that kubeadm join uses.
func Kubeadm(c Config) reconcile.Controller { return c.installer("kubeadm-config", kubeadmManifest) }

// KubeProxy returns the controller that installs kube-proxy.
func KubeProxy(c Config) reconcile.Controller {
	return c.installer("kube-proxy-addon", kubeProxyManifest)
}

// CoreDNS returns the controller that installs CoreDNS.
func CoreDNS(c Config) reconcile.Controller { return c.installer("coredns-addon", coreDNSManifest) }

// installer creates the objects of a manifest in order, unless the last one exists. So an interrupted installation
// is completed, and users may edit or delete the other objects, as they may after kubeadm init.
func (c Config) installer(name, manifest string) reconcile.Controller {
	return reconcile.Controller{
		Name: name, Manager: name, User: reconcile.ServerUser, Every: time.Hour,
		Step: reconcile.EachKey(func(s *reconcile.Step) {
			if c.Endpoint == "" {
				return
			}
			objects := c.render(s, manifest)
			installed := stored(s, objects[len(objects)-1]) != nil
			for _, want := range objects {
				if have := stored(s, want); have != nil {
					updateKubeconfigs(s, have, want)
				} else if !installed {
					s.Add(reconcile.UnlessThere(reconcile.Creation(s.Key, resourceOf(s, want), want)))
				}
			}
		}),
	}
}

func (c Config) render(v reconcile.View, manifest string) (objects []runtime.Object) {
	cluster := v.Cluster()
	images := cmp.Or(c.ImageRepository, upstreamImages)
	coreDNS := images + "/coredns"
	if images == upstreamImages { // kubeadm expects mirrors to be flat
		coreDNS += "/coredns"
	}
	manifest = strings.NewReplacer(
		"$ENDPOINT", c.Endpoint, "$CA", base64.StdEncoding.EncodeToString(cluster.CertificateCA),
		"$VERSION", c.Version, "$IMAGES", images, "$COREDNS", coreDNS+":"+nodeos.DNSTag,
		"$POD_RANGE", c.PodRange, "$SERVICE_RANGE", cluster.ServiceCIDRs[0],
		"$DNS", cluster.ClusterDNS, "$DOMAIN", cluster.ClusterDomain,
	).Replace(manifest)
	for text := range strings.SplitSeq(manifest, "---\n") {
		obj, _, err := scheme.Codecs.UniversalDeserializer().Decode([]byte(text), nil, nil)
		if err != nil { // the manifests are embedded, and the values are validated at start-up
			panic(fmt.Errorf("decode a built-in manifest: %w", err))
		}
		objects = append(objects, obj)
	}
	return objects
}

func resourceOf(v reconcile.View, obj runtime.Object) reconcile.Resource {
	return v.Registry().ForKind(obj.GetObjectKind().GroupVersionKind().GroupKind()).GroupResource()
}

func stored(v reconcile.View, obj runtime.Object) runtime.Object {
	key := reconcile.NameKey(obj)
	return v.Get(resourceOf(v, obj), key.Namespace, key.Name)
}

// updateKubeconfigs follows a change of the API server's address or CA, as after a restore on another machine.
func updateKubeconfigs(s *reconcile.Step, have, want runtime.Object) {
	current, ok := have.(*corev1.ConfigMap)
	if !ok {
		return
	}
	changes := maps.Clone(want.(*corev1.ConfigMap).Data)
	maps.DeleteFunc(changes, func(key, value string) bool {
		return !strings.HasPrefix(key, "kubeconfig") || current.Data[key] == value
	})
	if len(changes) == 0 {
		return
	}
	s.Add(reconcile.Mutation(s.Key, reconcile.ConfigMaps, "", current, func(now *corev1.ConfigMap) error {
		if now.Data == nil {
			now.Data = map[string]string{}
		}
		maps.Copy(now.Data, changes)
		return nil
	}))
}
