package relations

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"

	"kuberow/internal/model/netmodel"
	"kuberow/walkthrough/inspect/trace"
)

// The probed ports are at and beside the bounds that policies use.
const probes = `
	WITH probe AS (SELECT p.value AS protocol, n.value AS port
		FROM json_each('["TCP", "UDP", "SCTP"]') AS p, json_each('[79, 80, 81, 82, 83, 8080, 65535]') AS n),
	open AS MATERIALIZED (SELECT * FROM policy_ports),
	pairs AS MATERIALIZED (SELECT c.*, ip FROM policy_connections AS c JOIN policy_pods ON pod = to_pod)
	SELECT printf('%s %s %s %s %d %d %s %s,%s', c.from_namespace, c.from_pod, ip, probe.protocol, port,
		EXISTS (SELECT * FROM open WHERE (from_pod, to_pod, protocol) = (c.from_pod, c.to_pod, probe.protocol)
			AND port BETWEEN first_port AND last_port),
		coalesce(blocked_by, '-'), egress_policy, ingress_policy)
	FROM pairs AS c, probe ORDER BY 1`

func TestConnectionsAgreeWithTrace(t *testing.T) {
	const pods, probesPerPair = 5, 3 * 7
	seen := outcomes{}
	rounds(t, 30, func(w *world) {
		w.addNetwork(pods)
		snapshot, err := trace.Load(w.t.Context(), w.store.Reader(), 0)
		must(w.t, err)
		rows := w.query(probes)
		if len(rows) != pods*(pods-1)*probesPerPair {
			w.fail("%d rows", len(rows))
		}
		for _, row := range rows {
			var r trace.Request
			var open bool
			var protocol, blockedBy, policies string
			_, err := fmt.Sscan(row, &r.Namespace, &r.Pod, &r.Host, &protocol, &r.Port, &open, &blockedBy, &policies)
			must(w.t, err)
			r.Protocol = netmodel.Protocol(protocol)
			result, err := snapshot.Trace(r)
			must(w.t, err)
			outcome, cited := verdict(result)
			seen[outcome]++
			// A pair with some open port lists the policies that allow, so it need not list those that block another.
			named := !open && blockedBy == "-" || !slices.ContainsFunc(cited, func(name string) bool {
				return !slices.Contains(strings.Split(policies, ","), name)
			})
			if open != (outcome == "open") || blockedBy == "egress" && outcome != "egress" || !named {
				w.fail("the view has %q, but trace prints\n%s", row, result)
			}
		}
	})
	seen.require(t, "open", "egress", "ingress")
}

// verdict returns open, egress or ingress, and the policies that the trace cites for that.
func verdict(result trace.Result) (outcome string, policies []string) {
	for _, step := range result.Steps {
		direction, isPolicy := strings.CutSuffix(step.Name, " policy")
		if !isPolicy {
			continue
		}
		var cited []string
		for _, object := range step.Objects {
			if name, ok := strings.CutPrefix(object, "networkpolicy/"); ok {
				cited = append(cited, name[:strings.IndexAny(name, " ,")])
			}
		}
		if step.Outcome == trace.Failed {
			return direction, cited
		}
		policies = append(policies, cited...)
		if direction == "ingress" {
			return "open", policies
		}
	}
	return "not reached", nil
}

func (w *world) addNetwork(pods int) {
	namespaces := []string{"a", "a-b"}
	for _, name := range namespaces {
		w.add("namespaces", &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: name, Labels: w.labels()}})
	}
	for i := range pods + 3 {
		pod := &corev1.Pod{}
		pod.Namespace = pick(w, namespaces...)
		pod.Name = fmt.Sprint("p", i)
		pod.Labels = w.labels()
		pod.Status.Phase = corev1.PodRunning
		pod.Status.PodIP = fmt.Sprintf("10.112.%d.%d", w.IntN(2), 126+i)
		pod.Spec.Containers = some(w, 1, 2, w.server)
		pod.Spec.InitContainers = some(w, 0, 2, w.server)
		switch i - pods { // three pods that have no connections
		case 0:
			pod.Spec.HostNetwork = true
		case 1:
			pod.Status.Phase = corev1.PodSucceeded
		case 2:
			pod.Status.PodIP = ""
		}
		w.add("pods", pod)
	}
	for i := range 1 + w.IntN(5) {
		policy := &networkingv1.NetworkPolicy{
			ObjectMeta: metav1.ObjectMeta{Namespace: pick(w, namespaces...), Name: fmt.Sprint("policy", i)},
		}
		policy.Spec.PodSelector = *w.selector()
		policy.Spec.PolicyTypes = pick(w, []networkingv1.PolicyType{"Ingress"}, []networkingv1.PolicyType{"Egress"},
			[]networkingv1.PolicyType{"Ingress", "Egress"})
		policy.Spec.Ingress = some(w, 0, 3, func() networkingv1.NetworkPolicyIngressRule {
			return networkingv1.NetworkPolicyIngressRule{From: some(w, 0, 2, w.peer), Ports: some(w, 0, 3, w.port)}
		})
		policy.Spec.Egress = some(w, 0, 3, func() networkingv1.NetworkPolicyEgressRule {
			return networkingv1.NetworkPolicyEgressRule{To: some(w, 0, 2, w.peer), Ports: some(w, 0, 3, w.port)}
		})
		w.add("networkpolicies."+networkingv1.GroupName, policy)
	}
}

var (
	labelNames  = []string{"app", "example.com/tier"}
	labelValues = []string{"1", "01", ""}
)

func (w *world) labels() map[string]string {
	labels := map[string]string{}
	for _, name := range w.words(0, 3, labelNames...) {
		labels[name] = pick(w, labelValues...)
	}
	return labels
}

func (w *world) selector() *metav1.LabelSelector {
	s := &metav1.LabelSelector{MatchLabels: pick(w, nil, nil, w.labels())}
	s.MatchExpressions = some(w, 0, pick(w, 0, 2), func() metav1.LabelSelectorRequirement {
		r := metav1.LabelSelectorRequirement{Key: pick(w, labelNames...)}
		r.Operator = pick[metav1.LabelSelectorOperator](w, "In", "NotIn", "Exists", "DoesNotExist")
		if strings.HasSuffix(string(r.Operator), "In") {
			r.Values = w.words(1, 2, labelValues...)
		}
		return r
	})
	return s
}

func (w *world) server() corev1.Container {
	return corev1.Container{
		RestartPolicy: pick(w, nil, new(corev1.ContainerRestartPolicyAlways)),
		Ports: some(w, 0, 2, func() corev1.ContainerPort {
			return corev1.ContainerPort{
				Name: pick(w, "http", "dns", ""), ContainerPort: pick[int32](w, 80, 82, 8080),
				Protocol: pick[corev1.Protocol](w, "TCP", "TCP", "UDP"),
			}
		}),
	}
}

func (w *world) peer() networkingv1.NetworkPolicyPeer {
	block := &networkingv1.IPBlock{
		CIDR:   pick(w, "0.0.0.0/0", "10.112.0.0/23", "10.112.1.7/24", "10.112.0.128/25", "10.112.0.127/32", "::/0"),
		Except: w.words(0, 2, "10.112.0.128/31", "10.112.1.0/25", "10.112.1.129/32"),
	}
	return pick(w,
		networkingv1.NetworkPolicyPeer{IPBlock: block},
		networkingv1.NetworkPolicyPeer{PodSelector: w.selector()},
		networkingv1.NetworkPolicyPeer{NamespaceSelector: w.selector()},
		networkingv1.NetworkPolicyPeer{NamespaceSelector: w.selector(), PodSelector: w.selector()})
}

func (w *world) port() networkingv1.NetworkPolicyPort {
	p := networkingv1.NetworkPolicyPort{Protocol: new(pick[corev1.Protocol](w, "TCP", "TCP", "UDP", "SCTP"))}
	switch w.IntN(4) {
	case 0:
		p.Port = new(intstr.FromString(pick(w, "http", "dns")))
	case 1:
		p.Port = new(intstr.FromInt32(pick[int32](w, 80, 82, 8080)))
	case 2:
		p.Port = new(intstr.FromInt32(pick[int32](w, 80, 81)))
		p.EndPort = new(pick[int32](w, 81, 83, 8080))
	}
	return p
}
