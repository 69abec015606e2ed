package lab

import (
	"fmt"
	"math/rand/v2"

	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"
)

// A history is a seeded series of changes to two pods, to their ConfigMaps and Secrets, and to NetworkPolicies.
type history struct {
	*rand.Rand
	pods     [2]*corev1.Pod
	policies map[string]*networkingv1.NetworkPolicy // by namespace and name
}

func newHistory(seed int) *history {
	h := &history{Rand: rand.New(rand.NewPCG(uint64(seed), 0)), policies: map[string]*networkingv1.NetworkPolicy{}}
	namespace := fmt.Sprint("seed-", seed)
	h.pods[0] = h.pod(namespace, "a")
	h.pods[1] = h.pod(namespace+oneOf(h, "", "", "-other"), "b")
	return h
}

func oneOf[T any](h *history, choices ...T) T { return choices[h.IntN(len(choices))] }

func upTo[T any](h *history, most int, generate func() T) (list []T) {
	for range h.IntN(most + 1) {
		list = append(list, generate())
	}
	return list
}

func coreKind(kind string) metav1.TypeMeta { return metav1.TypeMeta{APIVersion: "v1", Kind: kind} }

// Few names make overrides and missing keys common.
func (h *history) key() string     { return oneOf(h, "V_A", "V_B", "V_C") }
func (h *history) optional() *bool { return new(h.IntN(2) == 0) }

func (h *history) source() corev1.LocalObjectReference {
	return corev1.LocalObjectReference{Name: oneOf(h, "one", "one", "two")}
}

func (h *history) labels() map[string]string {
	return map[string]string{oneOf(h, "tier", "tier", "zone"): oneOf(h, "x", "y")}
}

// setup returns the namespaces with complete sources, so that the pods can start.
func (h *history) setup() (objects []any) {
	for namespace := range h.namespaces {
		meta := metav1.ObjectMeta{Name: namespace, Labels: h.labels()}
		objects = append(objects, corev1.Namespace{TypeMeta: coreKind("Namespace"), ObjectMeta: meta})
		for _, name := range []string{"one", "two"} {
			objects = append(objects, h.sources(namespace, name, "V_A", "V_B", "V_C")...)
		}
	}
	return objects
}

func (h *history) namespaces(yield func(string) bool) {
	if yield(h.pods[0].Namespace) && h.pods[1].Namespace != h.pods[0].Namespace {
		yield(h.pods[1].Namespace)
	}
}

// sources returns a ConfigMap and a Secret with new values.
func (h *history) sources(namespace, name string, keys ...string) []any {
	meta := metav1.ObjectMeta{Namespace: namespace, Name: name}
	config := corev1.ConfigMap{TypeMeta: coreKind("ConfigMap"), ObjectMeta: meta, Data: map[string]string{}}
	secret := corev1.Secret{TypeMeta: coreKind("Secret"), ObjectMeta: meta, Data: map[string][]byte{}}
	for _, key := range keys {
		config.Data[key] = fmt.Sprint("config", h.Uint32())
		secret.Data[key] = fmt.Append(nil, "secret", h.Uint32())
	}
	return []any{config, secret}
}

// change returns an object, and whether to delete it instead of applying it.
func (h *history) change() (object any, deleted bool) {
	pod := oneOf(h, h.pods[:]...)
	switch h.IntN(8) {
	case 0, 1:
		return h.policy(pod.Namespace), false
	case 2: // another image restarts the container
		pod.Spec.Containers[0].Image = oneOf(h, "busybox:1.35", "busybox:1.36")
		pod.Labels = h.labels()
		return pod, false
	default:
		return oneOf(h, h.sources(pod.Namespace, h.source().Name, upTo(h, 8, h.key)...)...), h.IntN(5) == 0
	}
}

func (h *history) pod(namespace, name string) *corev1.Pod {
	alias := corev1.EnvVar{Name: "V_ALIAS", Value: "$(" + oneOf(h, h.key(), "V_A", "V_OWN") + ")"}
	c := corev1.Container{
		Name: "main", Image: "busybox:1.37",
		Command: []string{"sh", "-c", "nc -lk -p 80 -e /bin/true & nc -lk -p 81 -e /bin/true & wait"},
		Ports:   []corev1.ContainerPort{{Name: "web", ContainerPort: oneOf[int32](h, 80, 81)}},
		EnvFrom: upTo(h, 3, h.envFrom),
		Env:     []corev1.EnvVar{h.variable(h.key()), alias, h.variable("V_OWN")},
		VolumeMounts: []corev1.VolumeMount{
			{Name: "first", MountPath: oneOf(h, "/in/whole", "/in/whole/")},
			{Name: "second", MountPath: oneOf(h, "/in/second", "/in/whole/inner")},
			{Name: oneOf(h, "first", "second"), MountPath: "/in/part", SubPath: oneOf(h, "V_A", "dir")},
		},
	}
	return &corev1.Pod{
		TypeMeta:   coreKind("Pod"),
		ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: name, Labels: h.labels()},
		Spec: corev1.PodSpec{
			Containers: []corev1.Container{c}, TerminationGracePeriodSeconds: new(int64(1)),
			Volumes: []corev1.Volume{
				{Name: "first", VolumeSource: h.volume()},
				{Name: "second", VolumeSource: h.volume()},
			},
		},
	}
}

func (h *history) envFrom() corev1.EnvFromSource {
	config := &corev1.ConfigMapEnvSource{LocalObjectReference: h.source(), Optional: new(true)}
	secret := &corev1.SecretEnvSource{LocalObjectReference: h.source(), Optional: new(true)}
	from := oneOf(h, corev1.EnvFromSource{ConfigMapRef: config}, corev1.EnvFromSource{SecretRef: secret})
	from.Prefix = oneOf(h, "", "", "V_")
	return from
}

// variable has an optional source, so that its container can always restart.
func (h *history) variable(name string) corev1.EnvVar {
	config := &corev1.ConfigMapKeySelector{LocalObjectReference: h.source(), Key: h.key(), Optional: new(true)}
	secret := &corev1.SecretKeySelector{LocalObjectReference: h.source(), Key: h.key(), Optional: new(true)}
	return oneOf(h,
		corev1.EnvVar{Name: name, Value: oneOf(h, "", "literal")},
		corev1.EnvVar{Name: name, ValueFrom: &corev1.EnvVarSource{ConfigMapKeyRef: config}},
		corev1.EnvVar{Name: name, ValueFrom: &corev1.EnvVarSource{SecretKeyRef: secret}})
}

func (h *history) volume() corev1.VolumeSource {
	items := oneOf(h, nil, []corev1.KeyToPath{{Key: h.key(), Path: "V_A"}, {Key: h.key(), Path: "dir/file"}})
	config := &corev1.ConfigMapVolumeSource{LocalObjectReference: h.source(), Items: items, Optional: h.optional()}
	secret := &corev1.SecretVolumeSource{SecretName: h.source().Name, Items: items, Optional: h.optional()}
	projected := &corev1.ProjectedVolumeSource{Sources: []corev1.VolumeProjection{
		{ConfigMap: &corev1.ConfigMapProjection{LocalObjectReference: h.source(), Optional: h.optional()}},
		{Secret: &corev1.SecretProjection{LocalObjectReference: h.source(), Items: items, Optional: h.optional()}},
	}}
	return oneOf(h, []corev1.VolumeSource{{ConfigMap: config}, {Secret: secret}, {Projected: projected}}...)
}

func (h *history) policy(namespace string) *networkingv1.NetworkPolicy {
	p := &networkingv1.NetworkPolicy{
		TypeMeta:   metav1.TypeMeta{APIVersion: "networking.k8s.io/v1", Kind: "NetworkPolicy"},
		ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: h.source().Name},
		Spec: networkingv1.NetworkPolicySpec{
			PodSelector: *h.selector(),
			PolicyTypes: oneOf(h, [][]networkingv1.PolicyType{{"Ingress"}, {"Egress"}, {"Ingress", "Egress"}}...),
			Ingress: upTo(h, 2, func() networkingv1.NetworkPolicyIngressRule {
				return networkingv1.NetworkPolicyIngressRule{From: upTo(h, 2, h.peer), Ports: upTo(h, 2, h.port)}
			}),
			Egress: upTo(h, 2, func() networkingv1.NetworkPolicyEgressRule {
				return networkingv1.NetworkPolicyEgressRule{To: upTo(h, 2, h.peer), Ports: upTo(h, 2, h.port)}
			}),
		},
	}
	h.policies[namespace+"/"+p.Name] = p
	return p
}

func (h *history) selector() *metav1.LabelSelector {
	terms := upTo(h, 2, func() metav1.LabelSelectorRequirement {
		return oneOf(h, []metav1.LabelSelectorRequirement{
			{Key: "tier", Operator: "In", Values: []string{"x", "z"}},
			{Key: "tier", Operator: "NotIn", Values: []string{"y"}},
			{Key: "tier", Operator: "Exists"},
			{Key: "zone", Operator: "DoesNotExist"},
		}...)
	})
	return &metav1.LabelSelector{MatchLabels: oneOf(h, nil, nil, h.labels()), MatchExpressions: terms}
}

func (h *history) peer() networkingv1.NetworkPolicyPeer {
	return oneOf(h, []networkingv1.NetworkPolicyPeer{
		{PodSelector: h.selector()},
		{NamespaceSelector: h.selector()},
		{PodSelector: h.selector(), NamespaceSelector: h.selector()},
		{IPBlock: &networkingv1.IPBlock{CIDR: "0.0.0.0/0", Except: oneOf(h, nil, []string{"10.0.0.0/8"})}},
	}...)
}

func (h *history) port() networkingv1.NetworkPolicyPort {
	number := intstr.FromInt32(int32(79 + h.IntN(3)))
	return oneOf(h, []networkingv1.NetworkPolicyPort{
		{Port: &number},
		{Port: &number, EndPort: new(number.IntVal + 1)},
		{Port: &number, Protocol: new(corev1.ProtocolUDP)},
		{Port: new(intstr.FromString("web"))},
	}...)
}
