package admission

import (
	"strings"
	"testing"
)

func tolerating(list ...string) string {
	return "spec: {tolerations: [{" + strings.Join(list, "}, {") + "}]}"
}

func TestHardAntiAffinityIsLimitedToHosts(t *testing.T) {
	apart := func(key string) string {
		return `spec: {affinity: {podAntiAffinity: {
			requiredDuringSchedulingIgnoredDuringExecution: [{topologyKey: ` + key + "}]}}}"
	}
	setting{plugin: "LimitPodHardAntiAffinityTopology", resource: "pods"}.check(t, []writeCase{
		{"no affinity", create, "", "", ""},
		{"node affinity", create, "", "spec: {affinity: {nodeAffinity: {}}}", ""},
		{"host", create, "", apart("kubernetes.io/hostname"), ""},
		{"zone", create, "", apart("zone"), "has TopologyKey zone"},
		{"status", "UPDATE status", "", apart("zone"), ""},
	})
	setting{plugin: "PodNodeSelector", resource: "pods"}.check(t, []writeCase{
		{"any selector without a whitelist", create, "", "spec: {nodeSelector: {a: b}}", ""},
	})
}

func TestAddedTolerations(t *testing.T) {
	const (
		notReady    = "key: node.kubernetes.io/not-ready"
		fiveMinutes = ", operator: Exists, effect: NoExecute, tolerationSeconds: 300"
		unreachable = "key: node.kubernetes.io/unreachable" + fiveMinutes
	)
	setting{plugin: "DefaultTolerationSeconds", resource: "pods"}.check(t, []writeCase{
		{"update", update, "", "", "sets " + tolerating(notReady+fiveMinutes, unreachable)},
		{"status", "UPDATE status", "", "", ""},
		{"every key", create, "", tolerating("effect: NoExecute"), ""},
		{"every effect", create, "", tolerating(notReady), "sets " + tolerating(notReady, unreachable)},
		{"other effect", create, "", tolerating("effect: NoSchedule"),
			"sets " + tolerating("effect: NoSchedule", notReady+fiveMinutes, unreachable)},
	})
	gpu := tolerating("key: example.com/gpu, operator: Exists, effect: NoSchedule")
	setting{plugin: "ExtendedResourceToleration", resource: "pods",
		base: withContainer("resources: {requests: {cpu: 1, example.com/gpu: 1}}"),
	}.check(t, []writeCase{
		{"device", create, "", "", "sets " + gpu},
		{"tolerated device", update, gpu, gpu, ""},
	})
}

func TestNamespaceRestrictsTolerations(t *testing.T) {
	const denied = "conflict with its namespace whitelist"
	const brief = "key: brief, effect: NoExecute"
	setting{plugin: "PodTolerationRestriction", resource: "pods", existing: map[string]string{
		"namespaces/broken":    withAnnotation("scheduler.alpha.kubernetes.io/tolerationsWhitelist: a"),
		"namespaces/defaulted": withAnnotation(`scheduler.alpha.kubernetes.io/defaultTolerations: '[{"key": "a"}]'`),
		"namespaces/ns": withAnnotation(`scheduler.alpha.kubernetes.io/tolerationsWhitelist: '[
			{"key": "team", "operator": "Equal", "value": "a"}, {"key": "implicit", "value": "a"}, {"value": "a"},
			{"operator": "Exists", "effect": "PreferNoSchedule", "tolerationSeconds": 1},
			{"key": "long", "operator": "Exists", "effect": "NoExecute"},
			{"key": "brief", "operator": "Exists", "effect": "NoExecute", "tolerationSeconds": 60}]'`),
	}}.check(t, []writeCase{
		{"same value", create, "", tolerating("key: team, operator: Equal, value: a, effect: NoSchedule"), ""},
		{"other value", create, "", tolerating("key: team, operator: Equal, value: b"), denied},
		{"other key", create, "", tolerating("key: other, operator: Equal, value: a"), denied},
		{"any key", create, "", tolerating("key: other, effect: PreferNoSchedule"), ""},
		{"omitted operator", create, "", tolerating("key: team, value: a"), denied},
		{"identical", create, "", tolerating("key: implicit, value: a"), ""},
		{"implicit operator", create, "", tolerating("key: implicit, operator: Equal, value: a"), ""},
		{"duplicates stay", create, "", tolerating("effect: PreferNoSchedule", "effect: PreferNoSchedule"), ""},
		{"other effect", create, "", tolerating("key: long, effect: NoSchedule"), denied},
		{"no time limit", create, "", tolerating("key: long, effect: NoExecute"), ""},
		{"at the time limit", create, "", tolerating(brief + ", tolerationSeconds: 60"), ""},
		{"over the time limit", create, "", tolerating(brief + ", tolerationSeconds: 61"), denied},
		{"forever", create, "", tolerating(brief), denied},
		{"status", "UPDATE status", "", tolerating(brief), ""},
		{"default already there", create, "", "metadata: {namespace: defaulted}, " +
			tolerating("key: a", "key: b"), ""},
		{"broken list", create, "", "metadata: {namespace: broken}, " + tolerating(brief), "invalid character"},
		{"unused broken list", create, "", "metadata: {namespace: broken}", ""},
	})
}
