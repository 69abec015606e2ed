package plane

import (
	_ "embed"
	"slices"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apiserver/pkg/authentication/user"
	"k8s.io/client-go/kubernetes/scheme"

	"kuberow/api/admission"
	"kuberow/api/kinds"
	"kuberow/controllers"
	"kuberow/internal/model/netmodel/build"
	"kuberow/internal/model/nodeos"
	"kuberow/server/internal/hints"
)

var (
	//go:embed dns.yaml
	dnsManifest string
	//go:embed addons.yaml
	addOnsManifest string
)

// AddOns describes the objects of CoreDNS and kube-proxy.
type AddOns struct {
	ControlPlane, PodRange string
	Cluster                *kinds.Cluster
	All                    bool // otherwise, only the Service kube-dns and the Deployment coredns
	SmallRequests          bool // as on Killercoda, whose nodes have one CPU
}

// Controller creates the objects whenever they are missing. It leaves edits alone.
func (a AddOns) Controller() controllers.Controller {
	const name = "coredns-addon"
	creations := a.creations()
	var all []controllers.Key
	keys := func(_ controllers.View, o controllers.Object) []controllers.Key {
		key := controllers.NameKey(o.Current())
		isOwn := slices.ContainsFunc(all, func(own controllers.Key) bool { return own.Name == key.Name })
		if isOwn || key.Namespace == metav1.NamespaceSystem || key.Name == a.ControlPlane {
			return all
		}
		return nil
	}
	watches := map[controllers.Resource]controllers.KeysFunc{controllers.Nodes: keys, controllers.ServiceAccounts: keys}
	for _, w := range creations {
		all = append(all, w.Key)
		watches[w.Key.Resource] = keys
	}
	return controllers.Controller{
		Name: name, Manager: name, User: user.APIServerUser, Keys: watches,
		Step: func(v controllers.View, _ []controllers.Key) controllers.Outcome {
			return a.createMissing(v, creations)
		},
	}
}

func (a AddOns) createMissing(v controllers.View, creations []controllers.Write) (out controllers.Outcome) {
	// Pods that were created any earlier would begin with FailedCreate or FailedScheduling events.
	node, _ := v.Get(controllers.Nodes, "", a.ControlPlane).(*corev1.Node)
	if node == nil || v.Get(controllers.ServiceAccounts, metav1.NamespaceSystem, "default") == nil ||
		slices.ContainsFunc(node.Spec.Taints, func(t corev1.Taint) bool { return t.Key == corev1.TaintNodeNotReady }) {
		return out
	}
	podsMustWait := false
	for _, w := range creations {
		hasPods := w.Key.Resource.Group == appsv1.GroupName
		if v.Get(w.Key.Resource, w.Key.Namespace, w.Key.Name) != nil || hasPods && podsMustWait {
			continue
		}
		switch w.Object.(type) {
		case *corev1.ServiceAccount, *corev1.ConfigMap:
			podsMustWait = true
		}
		w.Object = w.Object.DeepCopyObject()
		out.Writes = append(out.Writes, w)
	}
	return out
}

func (a AddOns) creations() (writes []controllers.Write) {
	manifest := dnsManifest
	if a.All {
		manifest = addOnsManifest + "---\n" + dnsManifest
	}
	if a.SmallRequests {
		manifest = strings.Replace(manifest, "cpu: 100m, memory: 70Mi", "cpu: 50m, memory: 50Mi", 1)
	}
	values := strings.NewReplacer(
		"$DNS", a.Cluster.ClusterDNS, "$DOMAIN", a.Cluster.ClusterDomain, "$PODS", a.PodRange, "$MARK", build.DNSPods,
		"$IMAGE", nodeos.DNSImage, "$PROXY", nodeos.ProxyImage, "$SERVER", nodeos.ServerURL(a.ControlPlane))
	for text := range strings.SplitSeq(values.Replace(manifest), "---\n") {
		obj, kind, err := scheme.Codecs.UniversalDeserializer().Decode([]byte(text), nil, nil)
		if err != nil {
			panic(err) // the manifest is embedded
		}
		if dns, ok := obj.(*appsv1.Deployment); ok && a.All {
			mountCorefile(&dns.Spec.Template.Spec)
		}
		resource, _ := meta.UnsafeGuessKindToResource(*kind)
		key := controllers.NameKey(obj)
		key.Resource = resource.GroupResource()
		writes = append(writes, controllers.Write{
			Verb: controllers.Create, Key: key, Ignore: controllers.There,
			Write: kinds.Write{Resource: key.Resource, Namespace: key.Namespace, Name: key.Name, Object: obj},
		})
	}
	return writes
}

func mountCorefile(pod *corev1.PodSpec) {
	const volume = "config-volume"
	source := &corev1.ConfigMapVolumeSource{LocalObjectReference: corev1.LocalObjectReference{Name: "coredns"}}
	pod.ServiceAccountName = "coredns"
	pod.Volumes = []corev1.Volume{{Name: volume, VolumeSource: corev1.VolumeSource{ConfigMap: source}}}
	pod.Containers[0].Args = []string{"-conf", "/etc/coredns/Corefile"}
	pod.Containers[0].VolumeMounts = []corev1.VolumeMount{{Name: volume, MountPath: "/etc/coredns", ReadOnly: true}}
}

const (
	noEffectOnDNS      = "DNS records are built in, so this change has no effect on them"
	noEffectOnServices = "Services are built in, so this change to kube-proxy has no effect on them"
)

// addOnHints has the objects whose edits would matter on a real cluster, by RESOURCE/NAMESPACE/NAME.
var addOnHints = map[string]string{
	"configmaps/kube-system/coredns":            noEffectOnDNS,
	"clusterroles//system:coredns":              noEffectOnDNS,
	"clusterrolebindings//system:coredns":       noEffectOnDNS,
	"configmaps/kube-system/kube-proxy":         noEffectOnServices,
	"daemonsets/kube-system/kube-proxy":         noEffectOnServices,
	"clusterrolebindings//kubeadm:node-proxier": noEffectOnServices,
}

func warnAboutAddOns(a *admission.Attributes) error {
	if !hints.Wanted(a.Agent) {
		return nil
	}
	if text, ok := addOnHints[a.Resource.Name+"/"+a.Namespace+"/"+a.Name]; ok {
		a.Warn(hints.Prefix + text)
	}
	return nil
}
