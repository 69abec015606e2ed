package admission

import (
	"slices"
	"testing"

	"kuberow/sqlstore"
)

func TestDefaultClasses(t *testing.T) {
	isDefault := func(kind, year string) string {
		return "metadata: {creationTimestamp: '" + year + "-01-01T00:00:00Z', " +
			"annotations: {" + kind + ".kubernetes.io/is-default-class: 'true'}}"
	}
	s := setting{plugin: "DefaultStorageClass", resource: "persistentvolumeclaims"}
	s.check(t, []writeCase{{"no default", create, "", "", ""}})
	s.existing = map[string]string{
		"storageclasses/a":   isDefault("storageclass", "2020"),
		"storageclasses/b":   isDefault("storageclass", "2021"),
		"storageclasses/c":   isDefault("storageclass", "2021"),
		"ingressclasses/web": isDefault("ingressclass", "2021"),
	}
	s.check(t, []writeCase{
		{"newest, then by name", create, "", "", "sets spec: {storageClassName: b}"},
		{"empty class", create, "", "spec: {storageClassName: ''}", ""},
		{"annotated claim", create, "", withAnnotation("volume.beta.kubernetes.io/storage-class: a"), ""},
		{"existing claim", update, "", "", ""},
	})
	setting{plugin: "DefaultIngressClass", resource: "ingresses", existing: s.existing}.check(t, []writeCase{
		{"new Ingress", create, "", "", "sets spec: {ingressClassName: web}"},
		{"named class", create, "", "spec: {ingressClassName: a}", ""},
		{"annotated Ingress", create, "", withAnnotation("kubernetes.io/ingress.class: a"), ""},
		{"existing Ingress", update, "", "", ""},
	})
}

func TestOnlyNewObjectsAreProtected(t *testing.T) {
	setting{plugin: "StorageObjectInUseProtection", resource: "persistentvolumes"}.check(t, []writeCase{
		{"new volume", create, "", "", "sets metadata: {finalizers: [kubernetes.io/pv-protection]}"},
		{"existing volume", update, "", "", ""},
	})
	setting{plugin: "TaintNodesByCondition", resource: "nodes"}.check(t, []writeCase{
		{"new node", create, "", "", "sets spec: {taints: [{key: node.kubernetes.io/not-ready, effect: NoSchedule}]}"},
		{"existing node", update, "", "", ""},
	})
}

func TestPriorityComesFromAClass(t *testing.T) {
	const resolved = "spec: {priorityClassName: low, priority: 5, preemptionPolicy: Never}"
	s := setting{plugin: "Priority", resource: "priorityclasses", base: "globalDefault: true"}
	s.check(t, []writeCase{{"first default", create, "", "", ""}})
	s.existing = map[string]string{
		"priorityclasses/idle": "value: 1",
		"priorityclasses/low":  "value: 5, globalDefault: true, preemptionPolicy: Never",
		"priorityclasses/high": "value: 9, globalDefault: true",
	}
	s.check(t, []writeCase{
		{"second default", create, "", "", "low is already marked as default"},
		{"default created again", create, "", "metadata: {name: low}", "already marked"},
		{"becomes a default", update, "", "", "already marked"},
		{"stays the default", update, "", "metadata: {name: low}", ""},
		{"ordinary class", create, "", "globalDefault: false", ""},
	})
	setting{plugin: "Priority", resource: "pods", existing: s.existing}.check(t, []writeCase{
		{"lowest default", create, "", "", "sets " + resolved},
		{"same values", create, "", resolved, ""},
		{"other value", create, "", "spec: {priority: 6}", "integer value of priority (6)"},
		{"other policy", create, "", "spec: {preemptionPolicy: PreemptLowerPriority}", "value of PreemptionPolicy"},
		{"omitted in an update", update, resolved, "", "sets spec: {priority: 5, preemptionPolicy: Never}"},
		{"status", "UPDATE status", resolved, "", ""},
		{"delete", remove, resolved, "", ""},
	})
}

func TestRuntimeClassCompletesAPod(t *testing.T) {
	const complete = "spec: {overhead: {cpu: 1}, nodeSelector: {a: b}, tolerations: [{key: vm}]}"
	setting{plugin: "RuntimeClass", resource: "pods", base: "spec: {runtimeClassName: vm}", existing: map[string]string{
		"runtimeclasses/plain": "",
		"runtimeclasses/vm": `overhead: {podFixed: {cpu: 1}},
			scheduling: {nodeSelector: {a: b}, tolerations: [{key: vm}]}`,
	}}.check(t, []writeCase{
		{"bare pod", create, "", "", "sets " + complete},
		{"complete pod", create, "", complete, ""},
		{"existing pod", update, "", "", ""},
		{"other overhead", create, "", "spec: {overhead: {cpu: 2}}", "doesn't match"},
		{"other selector", create, "", "spec: {nodeSelector: {a: c}}", "conflict"},
		{"class without overhead", create, "", "spec: {runtimeClassName: plain, overhead: {cpu: 1}}", "set without"},
		{"missing class", create, "", "spec: {runtimeClassName: gone}", "not found"},
	})
}

func TestNewImagesAreAlwaysPulled(t *testing.T) {
	setting{plugin: "AlwaysPullImages", resource: "pods", base: withContainer("image: a")}.check(t, []writeCase{
		{"new pod", create, "", withVolume("emptyDir: {}"), "sets " +
			withContainer("image: a, imagePullPolicy: Always")},
		{"new image", update, withContainer("image: b"), "", "sets " +
			withContainer("image: a, imagePullPolicy: Always")},
		{"two image volumes", create, "", "spec: {containers: null, volumes: [{image: {}}, {image: {}}]}",
			"sets spec: {volumes: [{image: {pullPolicy: Always}}, {image: {pullPolicy: Always}}]}"},
		{"same image", update, "", "", ""},
		{"delete", remove, "", "", ""},
	})
}

// Upstream leaves a tie to chance, which a deterministic cluster cannot.
func TestEqualDefaultPrioritiesAreOrderedByName(t *testing.T) {
	s := setting{plugin: "Priority", resource: "pods", existing: map[string]string{}}
	for _, name := range "abcdefgh" {
		s.existing["priorityclasses/"+string(name)] = "globalDefault: true"
	}
	s.check(t, slices.Repeat([]writeCase{{"tie", create, "", "", "sets spec: {priorityClassName: a, priority: 0}"}}, 8))
}

func TestOnlyADamagedObjectMakesTheDefaultUnknown(t *testing.T) {
	for value, want := range map[string]bool{`"stray"`: false, `{"metadata": 1}`: true} {
		l := newLookup(nil)
		l.Reset()
		l.Put(&sqlstore.KV{Key: priorityClassPrefix + "a", Version: 1, Value: []byte(value)})
		if err := l.unreadableIn(priorityClassPrefix); (err != nil) != want {
			t.Errorf("%s: got %v", value, err)
		}
	}
}
