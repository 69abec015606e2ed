package admission

import (
	"testing"

	corev1 "k8s.io/api/core/v1"
)

func withCPU(request, limit string) string {
	return withContainer("resources: {requests: {cpu: " + request + "}, limits: {cpu: " + limit + "}}")
}

func withStorage(size string) string { return "spec: {resources: {requests: {storage: " + size + "}}}" }

func TestLimitRangeBounds(t *testing.T) {
	limited := func(resource, limit string) setting {
		return setting{plugin: "LimitRanger", resource: resource,
			existing: map[string]string{"limitranges/l": "spec: {limits: [{" + limit + "}]}"}}
	}
	limited("pods", "type: Container, min: {cpu: 2}, max: {cpu: 8}").check(t, []writeCase{
		{"at the minimum", create, "", withCPU("2", "2"), ""},
		{"at the maximum", create, "", withCPU("8", "8"), ""},
		{"low request", create, "", withCPU("1", "2"), "is 2, but request is 1"},
		{"low limit", create, "", withCPU("2", "1"), "is 2, but limit is 1"},
		{"high request", create, "", withCPU("9", "8"), "is 8, but request is 9"},
		{"resize", "UPDATE resize", "", withCPU("8", "9"), "is 8, but limit is 9"},
		{"existing pod", update, "", withCPU("8", "9"), ""},
	})
	limited("pods", "type: Container, maxLimitRequestRatio: {cpu: 2}").check(t, []writeCase{
		{"at the ratio", create, "", withCPU("2", "4"), ""},
		{"over the ratio", create, "", withCPU("2", "5"), "provided ratio is 2.500000"},
		{"zero request", create, "", withCPU("0", "1"), "request is 0"},
		{"zero limit", create, "", withCPU("1", "0"), "limit is 0"},
	})
	claims := limited("persistentvolumeclaims", "type: PersistentVolumeClaim, min: {storage: 2}, max: {storage: 8}")
	claims.check(t, []writeCase{
		{"largest claim", create, "", withStorage("8"), ""},
		{"small claim", create, "", withStorage("1"), "is 2, but request is 1"},
		{"grown claim", update, "", withStorage("9"), "is 8, but request is 9"},
		{"claim's status", "UPDATE status", "", withStorage("9"), ""},
		{"terminating claim", update, "metadata: {deletionTimestamp: '2020-01-01T00:00:00Z'}", withStorage("9"), ""},
	})
}

func TestClaimGrowsIfItsClassAllows(t *testing.T) {
	const denied = "must support resize"
	claim := func(class, size string) string {
		return "spec: {storageClassName: " + class + ", resources: {requests: {storage: " + size + "}}}"
	}
	setting{plugin: "PersistentVolumeClaimResize", resource: "persistentvolumeclaims", base: "status: {phase: Bound}",
		existing: map[string]string{
			"storageclasses/elastic": "allowVolumeExpansion: true",
			"storageclasses/fixed":   "allowVolumeExpansion: false",
			"storageclasses/plain":   "",
		},
	}.check(t, []writeCase{
		{"allowed", update, claim("elastic", "1"), claim("elastic", "2"), ""},
		{"forbidden", update, claim("fixed", "1"), claim("fixed", "2"), denied},
		{"unset", update, claim("plain", "1"), claim("plain", "2"), denied},
		{"missing class", update, claim("gone", "1"), claim("gone", "2"), denied},
		{"changed class", update, claim("fixed", "1"), claim("elastic", "2"), denied},
		{"same size", update, claim("fixed", "1"), claim("fixed", "1"), ""},
		{"unbound", update, "status: null", claim("elastic", "2"), "Only bound"},
		{"status", "UPDATE status", "", claim("fixed", "2"), ""},
	})
}

func TestResizeFitsTheNode(t *testing.T) {
	memory := func(size string) string {
		return "metadata: {generation: 2}, " + withContainer("resources: {requests: {memory: "+size+"}}")
	}
	setting{plugin: "PodResizeValidator", resource: "pods", base: "spec: {nodeName: a}", existing: map[string]string{
		"nodes/a": withLabel("kubernetes.io/os: linux") + ", status: {allocatable: {memory: 8}}",
	}}.check(t, []writeCase{
		{"all memory", "UPDATE resize", "", memory("8"), ""},
		{"too much", "UPDATE resize", "", memory("9"), "memory, requested: 9, allocatable: 8"},
		{"no resize", update, "", memory("9"), ""},
	})
}

func TestFullQuotaRejectsOnlyGrowth(t *testing.T) {
	const denied = "exceeded quota: q"
	const deadline = "spec: {activeDeadlineSeconds: 5}"
	full := func(resource, scope, amount string) setting {
		return setting{plugin: "ResourceQuota", resource: resource, existing: map[string]string{
			"resourcequotas/q": "spec: {scopes: [" + scope + "]}, status: {hard: {" + amount + "}, used: {" +
				amount + "}}",
		}}
	}
	full("pods", "Terminating", "pods: 1").check(t, []writeCase{
		{"in scope", create, "", deadline, denied},
		{"out of scope", create, "", "", ""},
		{"enters the scope", update, "", deadline, denied},
		{"stays in scope", update, deadline, deadline, ""},
		{"status", "UPDATE status", "", deadline, ""},
	})
	full("pods", "", "cpu: 2").check(t, []writeCase{
		{"grows", "UPDATE resize", withCPU("2", "2"), withCPU("3", "3"), "requested: cpu=1,"},
		{"shrinks", "UPDATE resize", withCPU("2", "2"), withCPU("1", "1"), ""},
		{"no request", create, "", withContainer(""), "must specify cpu"},
		{"older than the quota", update, withContainer(""), withContainer(""), ""},
		{"delete", remove, "", "", ""},
	})
	full("persistentvolumeclaims", "", "requests.storage: 2").check(t, []writeCase{
		{"claim grows", update, withStorage("2"), withStorage("3"), denied},
	})
	full("pods", "", "secrets: 0").check(t, []writeCase{{"other resource", create, "", "", ""}})
	full("events", "", "count/events: 0").check(t, []writeCase{{"Events are not counted", create, "", "", ""}})
}

func TestRecountCannotDropACharge(t *testing.T) {
	pods := setting{resource: "pods",
		existing: map[string]string{"resourcequotas/x": "status: {hard: {pods: 5}, used: {pods: 0}}"}}
	w := pods.world(t)
	admit := w.only(t, "ResourceQuota", "", nil)
	writeQuota := func(request string, countedAt int64, dryRun bool) error {
		a := setting{resource: "resourcequotas"}.attributes(w, writeCase{request: request})
		a.CountedAt = countedAt
		a.DryRun = dryRun
		return admit(a)
	}
	const conflict = "counted before a charged object was stored"

	trial := pods.attributes(w, writeCase{request: create})
	trial.DryRun = true
	wantError(t, admit(trial), "")
	charged := pods.attributes(w, writeCase{request: create})
	wantError(t, admit(charged), "")
	if used := w.objects["resourcequotas/ns/x"].(*corev1.ResourceQuota).Status.Used.Pods(); used.Value() != 1 {
		t.Fatalf("a dry run and a create were charged as %s pods", used)
	}
	wantError(t, writeQuota(remove, 0, false), "")
	wantError(t, writeQuota("UPDATE status", 100, false), conflict)

	charged.AfterWrite[0](100)
	wantError(t, writeQuota("UPDATE status", 100, false), "")
	wantError(t, writeQuota(remove, 0, true), "")
	wantError(t, writeQuota("UPDATE status", 99, false), conflict)
}
