package plane

import (
	_ "embed"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apiserver/pkg/authentication/user"
	"k8s.io/client-go/kubernetes/scheme"

	"kuberow/api/kinds"
	"kuberow/controllers"
	"kuberow/internal/network/netmodel/build"
	"kuberow/internal/simulation/nodeos"
)

//go:embed dns.yaml
var dnsManifest string

// dnsKeys names the objects in dnsManifest.
var dnsKeys = []controllers.Key{
	{Resource: controllers.Services, Namespace: metav1.NamespaceSystem, Name: "kube-dns"},
	{Resource: controllers.Deployments, Namespace: metav1.NamespaceSystem, Name: "coredns"},
}

// DNS returns the controller that creates the Service kube-dns and the Deployment coredns whenever they are missing.
// It leaves edits alone.
func DNS(controlPlane string) controllers.Controller {
	const name = "coredns-addon"
	keys := func(_ controllers.View, o controllers.Object) []controllers.Key {
		key := controllers.NameKey(o.Current())
		if key.Namespace == metav1.NamespaceSystem || key.Name == controlPlane {
			return dnsKeys
		}
		return nil
	}
	return controllers.Controller{
		Name: name, Manager: name, User: user.APIServerUser,
		Step: func(v controllers.View, _ []controllers.Key) controllers.Outcome { return createDNS(v, controlPlane) },
		Keys: map[controllers.Resource]controllers.KeysFunc{
			controllers.Services: keys, controllers.Deployments: keys,
			controllers.Nodes: keys, controllers.ServiceAccounts: keys,
		},
	}
}

func createDNS(v controllers.View, controlPlane string) (out controllers.Outcome) {
	// Pods that were created any earlier would begin with FailedCreate or FailedScheduling events.
	node, _ := v.Get(controllers.Nodes, "", controlPlane).(*corev1.Node)
	if node == nil || v.Get(controllers.ServiceAccounts, metav1.NamespaceSystem, "default") == nil ||
		slices.ContainsFunc(node.Spec.Taints, func(t corev1.Taint) bool { return t.Key == corev1.TaintNodeNotReady }) {
		return out
	}
	values := strings.NewReplacer("$DNS", v.Cluster().ClusterDNS, "$IMAGE", nodeos.DNSImage, "$MARK", build.DNSPods)
	for i, key := range dnsKeys {
		if v.Get(key.Resource, key.Namespace, key.Name) != nil {
			continue
		}
		text := values.Replace(strings.Split(dnsManifest, "---\n")[i])
		obj, _, err := scheme.Codecs.UniversalDeserializer().Decode([]byte(text), nil, nil)
		if err != nil {
			panic(err) // the manifest is embedded
		}
		out.Writes = append(out.Writes, controllers.Write{
			Verb: controllers.Create, Key: key, Ignore: controllers.There,
			Write: kinds.Write{Resource: key.Resource, Namespace: key.Namespace, Name: key.Name, Object: obj},
		})
	}
	return out
}
