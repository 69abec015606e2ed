package datapath

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"net/netip"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"

	"kuberow/internal/model/netmodel"
	"kuberow/server/datadir"
	"kuberow/walkthrough/inspect/trace"
)

var (
	seed   = flag.Uint64("seed", 1, "seed of the random policies")
	rounds = flag.Int("rounds", 8, "number of random sets of policies")
)

var namespaces = []string{"x", "y"}

func TestTraceAgreesWithTraffic(t *testing.T) {
	t.Parallel()
	c := newCluster(t)
	for _, namespace := range namespaces {
		c.kubectl("create namespace " + namespace)
	}
	observer := peer("default", "observer", "observer")
	pods := []*corev1.Pod{peer("x", "a", "web"), peer("x", "b", "db"), peer("y", "c", "web"), peer("y", "d", "db")}
	c.run(append(pods, observer)...)
	targets := c.targets(observer, pods)
	db, err := datadir.OpenReadOnly(c.dir)
	c.check(err)
	defer db.Close()

	random := generator{rand.New(rand.NewPCG(*seed, 0)), pods}
	allowed := 0
	for round := range *rounds {
		c.replacePolicies(random)
		c.settle(observer)
		snapshot, err := trace.Load(t.Context(), db, 0)
		c.check(err)
		for _, from := range pods {
			allowed += c.compare(snapshot, from, targets)
		}
		if t.Failed() {
			t.Fatalf("seed %d, round %d:\n%s", *seed, round, c.kubectl("get networkpolicies -A -o yaml"))
		}
	}
	total := *rounds * len(pods) * len(targets)
	t.Logf("%d of %d connections were allowed", allowed, total)
	if min(allowed, total-allowed) < total/10 {
		t.Error("the policies are too one-sided to test much")
	}
}

// targets returns every port of each pod, and the address and name of a Service that selects only that pod.
func (c *cluster) targets(observer *corev1.Pod, pods []*corev1.Pod) (targets []trace.Request) {
	add := func(host string, port int32) {
		for _, protocol := range protocols {
			targets = append(targets,
				trace.Request{Host: host, Port: uint16(port), Protocol: netmodel.Protocol(protocol)})
		}
	}
	for _, pod := range pods {
		for _, port := range ports {
			add(pod.Status.PodIP, port)
		}
		ip := c.expose(pod.Namespace, pod.Name, "name", pod.Name).Spec.ClusterIP
		add(ip, 8)
		add(pod.Name+"."+pod.Namespace, 8)
		c.expect(observer, "tcp "+ip+":8", "^ok")
	}
	return targets
}

// compare tries each connection once, and returns how many succeeded.
func (c *cluster) compare(snapshot *trace.Snapshot, from *corev1.Pod, targets []trace.Request) (allowed int) {
	var results []trace.Result
	var connections []string
	for _, r := range targets {
		r.Namespace = from.Namespace
		r.Pod = from.Name
		result, err := snapshot.Trace(r)
		c.check(err)
		timeout := "200ms" // a slow machine must not make an allowed connection look dropped
		if result.OK() {
			timeout = "30s"
			allowed++
		}
		results = append(results, result)
		network := strings.ToLower(string(r.Protocol))
		connections = append(connections, fmt.Sprintf("%s %s:%d %s", network, r.Host, r.Port, timeout))
	}
	for i, outcome := range c.connect(from, connections...) {
		if strings.HasPrefix(outcome, "ok") != results[i].OK() {
			c.Errorf("%s from %s: %s, but trace says:\n%s", connections[i], from.Name, outcome, results[i])
		}
	}
	return allowed
}

func (c *cluster) replacePolicies(g generator) {
	for _, namespace := range namespaces {
		policies := c.api.NetworkingV1().NetworkPolicies(namespace)
		c.check(policies.DeleteCollection(c.Context(), metav1.DeleteOptions{}, metav1.ListOptions{}))
		for _, policy := range upTo(g, 3, g.policy) {
			_, err := policies.Create(c.Context(), policy, metav1.CreateOptions{})
			c.check(err)
		}
	}
}

type generator struct {
	*rand.Rand
	pods []*corev1.Pod
}

func oneOf[T any](g generator, choices ...T) T { return choices[g.IntN(len(choices))] }

func upTo[T any](g generator, n int, next func() T) (items []T) {
	for range g.IntN(n + 1) {
		items = append(items, next())
	}
	return items
}

func (g generator) policy() *networkingv1.NetworkPolicy {
	return &networkingv1.NetworkPolicy{
		ObjectMeta: metav1.ObjectMeta{GenerateName: "random-"},
		Spec: networkingv1.NetworkPolicySpec{
			PodSelector: *g.selector("app", "web", "db"),
			PolicyTypes: oneOf(g, [][]networkingv1.PolicyType{nil, {"Ingress"}, {"Egress"}, {"Ingress", "Egress"}}...),
			Ingress: upTo(g, 3, func() networkingv1.NetworkPolicyIngressRule {
				return networkingv1.NetworkPolicyIngressRule{From: upTo(g, 3, g.peer), Ports: upTo(g, 3, g.port)}
			}),
			Egress: upTo(g, 3, func() networkingv1.NetworkPolicyEgressRule {
				return networkingv1.NetworkPolicyEgressRule{To: upTo(g, 3, g.peer), Ports: upTo(g, 3, g.port)}
			}),
		},
	}
}

func (g generator) selector(key string, values ...string) *metav1.LabelSelector {
	value := oneOf(g, values...)
	return oneOf(g, []*metav1.LabelSelector{
		{},
		{MatchLabels: map[string]string{key: value}},
		{MatchExpressions: []metav1.LabelSelectorRequirement{{Key: key, Operator: "NotIn", Values: []string{value}}}},
	}...)
}

func (g generator) peer() networkingv1.NetworkPolicyPeer {
	block := func(bits ...int) string {
		addr := netip.MustParseAddr(oneOf(g, g.pods...).Status.PodIP)
		return netip.PrefixFrom(addr, oneOf(g, bits...)).Masked().String()
	}
	pods := g.selector("app", "web", "db")
	spaces := g.selector(corev1.LabelMetadataName, "x", "y", "kube-system")
	return oneOf(g, []networkingv1.NetworkPolicyPeer{
		{PodSelector: pods},
		{NamespaceSelector: spaces},
		{PodSelector: pods, NamespaceSelector: spaces},
		{IPBlock: &networkingv1.IPBlock{CIDR: block(30, 31, 32)}},
		{IPBlock: &networkingv1.IPBlock{CIDR: block(0, 24), Except: []string{block(31, 32)}}},
	}...)
}

func (g generator) port() networkingv1.NetworkPolicyPort {
	protocol := oneOf(g, protocols...)
	port := oneOf(g, []networkingv1.NetworkPolicyPort{
		{},
		{Port: new(intstr.FromInt32(oneOf[int32](g, 8, 53, 80, 81, 90)))},
		{Port: new(intstr.FromString(portName(protocol, g.IntN(len(ports)))))},
		{Port: new(intstr.FromInt32(oneOf[int32](g, 53, 80, 81))), EndPort: new(oneOf[int32](g, 81, 89, 90))},
	}...)
	port.Protocol = &protocol
	return port
}
