package podsupport

import (
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/yaml"

	"kuberow/api/kinds/core"
)

// names returns the fields as TYPE.NAME.
func (f fields) names() (all []string) {
	for _, kind := range slices.Sorted(maps.Keys(f)) {
		for name := range strings.FieldsSeq(f[kind]) {
			all = append(all, kind+"."+name)
		}
	}
	return all
}

// locator returns one field of a PodSpec, and creates its parents.
type locator func(spec reflect.Value) reflect.Value

// typeAt returns the type of a field, or of its items.
func typeAt(locate locator) reflect.Type {
	return element(locate(reflect.ValueOf(&corev1.PodSpec{}).Elem())).Type()
}

// visitFields calls visit for each field below a type of core/v1, except inside fields that are handled as a whole.
func visitFields(kind reflect.Type, locate locator, visit func(string, locator)) {
	for kind.Kind() == reflect.Pointer || kind.Kind() == reflect.Slice {
		kind = kind.Elem()
	}
	if kind.Kind() != reflect.Struct || kind.PkgPath() != reflect.TypeFor[corev1.Pod]().PkgPath() {
		return
	}
	whole := slices.Concat(controlPlane.names(), likeUpstream.names(), dropped.names(), invalid.names(), otherStorage.names())
	for i := range kind.NumField() {
		tag, _, _ := strings.Cut(kind.Field(i).Tag.Get("json"), ",")
		name := strings.Replace(kind.Name(), "EphemeralContainerCommon", "Container", 1) + "." + tag
		field := func(root reflect.Value) reflect.Value { return element(locate(root)).Field(i) }
		if tag != "" { // otherwise it is embedded
			visit(name, field)
		}
		if !slices.Contains(whole, name) {
			visitFields(kind.Field(i).Type, field, visit)
		}
	}
}

// element follows a pointer or takes the first item of a slice, and creates it if necessary.
func element(v reflect.Value) reflect.Value {
	switch v.Kind() {
	case reflect.Pointer:
		if v.IsNil() {
			v.Set(reflect.New(v.Type().Elem()))
		}
		return v.Elem()
	case reflect.Slice:
		if v.IsNil() {
			v.Set(reflect.MakeSlice(v.Type(), 1, 1))
		}
		return v.Index(0)
	}
	return v
}

func visitPodFields(visit func(string, locator)) {
	visitFields(reflect.TypeFor[corev1.PodSpec](), func(root reflect.Value) reflect.Value { return root }, visit)
}

func TestTableListsEveryFieldOnce(t *testing.T) {
	listed := slices.Concat(applied.names(), controlPlane.names(), likeUpstream.names(), dropped.names(), invalid.names())
	for _, r := range table {
		listed = append(listed, r.fields.names()...)
	}
	count := map[string]int{}
	for _, name := range listed {
		count[name]++
	}
	exists := map[string]bool{}
	visitPodFields(func(name string, _ locator) {
		if count[name] != 1 && !exists[name] {
			t.Errorf("%s is listed %d times; decide what each runtime does with it", name, count[name])
		}
		exists[name] = true
	})
	for _, name := range listed {
		if !exists[name] {
			t.Errorf("%s is listed, but is not a field of a pod", name)
		}
	}
}

func TestExactlyTheDroppedFieldsAreDropped(t *testing.T) {
	visitPodFields(func(name string, locate locator) {
		var template corev1.PodTemplateSpec
		spec := reflect.ValueOf(&template.Spec).Elem()
		element(locate(spec))
		if locate(spec).IsZero() { // the alpha fields are all pointers and slices
			return
		}
		core.DropTemplateFields(&template)
		if got := locate(spec).IsZero(); got != slices.Contains(dropped.names(), name) {
			t.Errorf("%s: dropped by the API server = %v, but the table says otherwise", name, got)
		}
	})
}

func TestDockerNeverOnlyWarnsAboutConfinement(t *testing.T) {
	confining := fields{
		"PodSpec":     "hostUsers runtimeClassName",
		"VolumeMount": "readOnly recursiveReadOnly",
	}.names()
	harmless := fields{
		"PodSecurityContext": "seLinuxOptions seLinuxChangePolicy",
		"SecurityContext":    "seLinuxOptions",
	}.names()
	for _, r := range table {
		for _, name := range r.fields.names() {
			confines := strings.Contains(name, "SecurityContext.") || slices.Contains(confining, name)
			for _, rule := range r.docker.rules {
				grantsLess := strings.HasPrefix(rule.when, "`Merge`")
				if confines && rule.outcome == Warned && !grantsLess && !slices.Contains(harmless, name) {
					t.Errorf("%s is only warned about", name)
				}
			}
		}
	}
}

// ruleCases give the outcomes on an engine with all abilities, on one with none, and in the simulator.
var ruleCases = []struct{ pod, container, want string }{
	{``, ``, "- - -"},
	{`hostUsers: true, os: {name: linux}`, `securityContext: {privileged: false, procMount: Default}`, "- - -"},
	{`hostUsers: false`, ``, "- Refused Warned"},
	{`hostNetwork: true`, ``, "- Refused,Warned -"},
	{`hostPID: true`, ``, "- Refused -"},
	{`hostIPC: true`, ``, "- Refused Warned"},
	{`runtimeClassName: runsc`, ``, "Refused Refused Warned"},
	{`runtimeClassName: runc`, ``, "- - Warned"},
	{`os: {name: windows}`, ``, "Rejected Rejected Warned"},
	{``, `securityContext: {privileged: true}`, "- Refused -"},
	{``, `securityContext: {procMount: Unmasked}`, "- - Warned"},

	{`securityContext: {appArmorProfile: {type: Localhost}}`, ``, "- Rejected Warned"},
	{``, `securityContext: {appArmorProfile: {type: RuntimeDefault}}`, "- Rejected -"},
	{
		`securityContext: {appArmorProfile: {type: Localhost}}`,
		`securityContext: {appArmorProfile: {type: Unconfined}}`, "- - -",
	},
	{`securityContext: {seccompProfile: {type: Localhost}}`, ``, "Refused Refused Warned"},
	{``, `securityContext: {seccompProfile: {type: RuntimeDefault}}`, "- Refused -"},
	{`securityContext: {seLinuxOptions: {level: s0}}`, ``, "- Warned Warned"},
	{`securityContext: {seLinuxOptions: {}}`, ``, "- - -"},
	{`securityContext: {seLinuxChangePolicy: Recursive}`, ``, "Warned Warned Warned"},

	{`securityContext: {supplementalGroupsPolicy: Strict}`, ``, "Rejected Rejected -"},
	{`securityContext: {supplementalGroupsPolicy: Strict}`, `securityContext: {runAsGroup: 1}`, "- - -"},
	{`securityContext: {supplementalGroupsPolicy: Merge}`, ``, "- - Warned"},
	{`securityContext: {supplementalGroupsPolicy: Merge, runAsGroup: 1}`, ``, "Warned Warned Warned"},
	{`securityContext: {sysctls: [{name: kernel.shm_rmid_forced}]}`, ``, "- - Warned"},

	{``, `resources: {limits: {memory: 1Gi, cpu: 1}}`, "- Warned,Warned -"},
	{``, `resources: {limits: {memory: 256m}}`, "Refused Warned,Refused Refused"},
	{`initContainers: [{resources: {limits: {memory: 512}}}]`, ``, "Refused Warned,Refused Refused"},
	{`resources: {limits: {memory: 64Ki}}`, ``, "Refused Warned,Refused Refused,Warned"},
	{``, `resources: {limits: {memory: 1Mi}, requests: {memory: 256m}}`, "- Warned -"},
	{``, `resources: {limits: {memory: 0}}`, "- Warned -"},
	{``, `resources: {requests: {memory: 1Gi, ephemeral-storage: 1Gi}}`, "- - -"},
	{``, `resources: {limits: {ephemeral-storage: 1Gi}}`, "Warned Warned Warned"},
	{``, `resources: {limits: {hugepages-2Mi: 2Mi}}`, "Warned Warned Warned"},
	{`resources: {limits: {cpu: 1}}`, ``, "- Warned Warned"},
	{`resources: {limits: {cpu: 1}}, initContainers: [{}]`, ``, "- Warned Warned"},
	{`resources: {limits: {cpu: 1}}, initContainers: [{restartPolicy: Always}]`, ``, "Warned Warned,Warned Warned"},
	{`resourceClaims: [{name: gpu}]`, ``, "Warned Warned Warned"},
	{`initContainers: [{restartPolicyRules: [{action: RestartAllContainers}]}]`, ``, "Warned Warned Warned"},

	{``, `volumeMounts: [{recursiveReadOnly: Enabled}]`, "- Refused -"},
	{``, `volumeMounts: [{recursiveReadOnly: IfPossible, mountPropagation: None}]`, "- - -"},
	{``, `volumeMounts: [{mountPropagation: HostToContainer}]`, "- - Warned"},
	{``, `volumeDevices: [{name: disk}]`, "Refused Refused Warned"},
	{`volumes: [{emptyDir: {medium: HugePages-2Mi}}]`, ``, "Warned Warned Warned"},
}

var outcomeNames = map[Outcome]string{Warned: "Warned", Refused: "Refused", Rejected: "Rejected"}

func TestRules(t *testing.T) {
	var lacksAll Gaps
	for _, a := range Abilities {
		lacksAll = append(lacksAll, Gap{Ability: a})
	}
	var seen []string
	for _, c := range ruleCases {
		var spec corev1.PodSpec
		text := fmt.Sprintf("{containers: [{%s}], %s}", c.container, c.pod)
		if err := yaml.UnmarshalStrict([]byte(text), &spec); err != nil {
			t.Fatal(err)
		}
		handler := ""
		if spec.RuntimeClassName != nil {
			handler = *spec.RuntimeClassName
		}
		var got []string
		for _, r := range []Runtime{Docker(nil), Docker(lacksAll), Simulated()} {
			var outcomes []string
			for _, f := range r.CheckPod(&spec, handler) {
				outcomes = append(outcomes, outcomeNames[f.Outcome])
				seen = append(seen, strings.TrimSuffix(f.Message, ": ; "))
			}
			if outcomes == nil {
				outcomes = []string{"-"}
			}
			got = append(got, strings.Join(outcomes, ","))
		}
		if got := strings.Join(got, " "); got != c.want {
			t.Errorf("%s: got %s, want %s", text, got, c.want)
		}
	}
	for _, r := range slices.Concat(dockerRules, simulatedRules) {
		if checked := r.pod != nil || r.container != nil; checked && !slices.Contains(seen, r.message) {
			t.Errorf("no case for the rule %q", r.message)
		}
	}
}

func TestAnUnprobedAbilityIsNotMissing(t *testing.T) {
	gaps := Gaps{{Ability: NodeNetwork, Unknown: true}}
	if found := Docker(gaps).CheckPod(&corev1.PodSpec{HostNetwork: true}, ""); found != nil {
		t.Errorf("found %v", found)
	}
	if c := gaps.Conditions()[0]; c.Status != corev1.ConditionUnknown || !IsCondition(c.Type) {
		t.Errorf("condition = %+v", c)
	}
}
