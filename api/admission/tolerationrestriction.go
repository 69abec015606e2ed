package admission

// Optional plugins that add or restrict tolerations.

import (
	"encoding/json"
	"reflect"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/apimachinery/pkg/util/validation/field"
	"k8s.io/kubectl/pkg/util/qos"

	"kuberow/api/kinds/core"
)

// extendedResourceToleration lets a pod that requests, say, a GPU run on nodes that are tainted with its name.
func extendedResourceToleration() Plugin {
	return Plugin{Name: "ExtendedResourceToleration", Mutate: func(a *Attributes) error {
		pod := a.writtenPod()
		if pod == nil {
			return nil
		}
		names := sets.New[corev1.ResourceName]()
		for _, c := range slices.Concat(pod.Spec.Containers, pod.Spec.InitContainers) {
			names = names.Union(sets.KeySet(c.Resources.Requests))
		}
		for _, name := range sets.List(names) {
			want := noSchedule(string(name))
			has := func(t corev1.Toleration) bool { return want.MatchToleration(&t) }
			if core.IsExtendedResource(name) && !slices.ContainsFunc(pod.Spec.Tolerations, has) {
				pod.Spec.Tolerations = append(pod.Spec.Tolerations, want)
			}
		}
		return nil
	}}
}

func noSchedule(key string) corev1.Toleration {
	return corev1.Toleration{Key: key, Operator: corev1.TolerationOpExists, Effect: corev1.TaintEffectNoSchedule}
}

const (
	defaultTolerationsAnnotation = "scheduler.alpha.kubernetes.io/defaultTolerations"
	allowedTolerationsAnnotation = "scheduler.alpha.kubernetes.io/tolerationsWhitelist"
)

// tolerationRules is PodTolerationRestriction. A namespace's annotations replace the cluster's lists.
type tolerationRules struct {
	lookup  *lookup
	cluster struct{ Default, Whitelist []corev1.Toleration }
}

func podTolerationRestriction(l *lookup) Plugin {
	r := &tolerationRules{lookup: l}
	return Plugin{Name: "PodTolerationRestriction", configure: r.configure, Mutate: r.mutate, Validate: r.validate}
}

func (r *tolerationRules) configure(data []byte) error {
	if data == nil {
		return nil
	}
	if err := decodeConfig(data, "podtolerationrestriction", &r.cluster); err != nil {
		return err
	}
	return append(core.ValidateTolerations(r.cluster.Default, field.NewPath("default")),
		core.ValidateTolerations(r.cluster.Whitelist, field.NewPath("whitelist"))...).ToAggregate()
}

// list returns the tolerations in an annotation of the write's namespace, or else the cluster's, and says which.
func (r *tolerationRules) list(a *Attributes, annotation string, cluster []corev1.Toleration) (
	list []corev1.Toleration, scope string, err error,
) {
	ns, err := r.lookup.existingNamespace(a)
	if err != nil {
		return nil, "", err
	}
	text, ok := ns.Annotations[annotation]
	if !ok {
		return cluster, "cluster", nil
	}
	if err := json.Unmarshal([]byte(text), &list); text != "" && err != nil {
		return nil, "", failed("%v", err)
	}
	return list, "namespace", nil
}

func (r *tolerationRules) mutate(a *Attributes) (err error) {
	pod := a.writtenPod()
	if pod == nil {
		return nil
	}
	var added []corev1.Toleration
	if a.Operation == create {
		if added, _, err = r.list(a, defaultTolerationsAnnotation, r.cluster.Default); err != nil {
			return err
		}
	}
	if qos.GetPodQOS(pod) != corev1.PodQOSBestEffort {
		added = append(slices.Clip(added), noSchedule(corev1.TaintNodeMemoryPressure))
	}
	if len(added) > 0 {
		pod.Spec.Tolerations = withoutRedundant(slices.Concat(pod.Spec.Tolerations, added))
	}
	return r.validate(a)
}

func (r *tolerationRules) validate(a *Attributes) error {
	pod := a.writtenPod()
	if pod == nil || len(pod.Spec.Tolerations) == 0 {
		return nil
	}
	allowed, scope, err := r.list(a, allowedTolerationsAnnotation, r.cluster.Whitelist)
	if err != nil || len(allowed) == 0 {
		return err
	}
	for _, t := range pod.Spec.Tolerations {
		if !slices.ContainsFunc(allowed, func(wide corev1.Toleration) bool { return covers(wide, t) }) {
			return failed("pod tolerations (possibly merged with namespace default tolerations) "+
				"conflict with its %s whitelist", scope)
		}
	}
	return nil
}

// withoutRedundant drops each toleration that another covers. Of equal ones, the first stays.
func withoutRedundant(all []corev1.Toleration) (kept []corev1.Toleration) {
	for i, t := range all {
		earlier := func(wide corev1.Toleration) bool { return covers(wide, t) }
		later := func(wide corev1.Toleration) bool { return covers(wide, t) && !reflect.DeepEqual(wide, t) }
		if !slices.ContainsFunc(kept, earlier) && !slices.ContainsFunc(all[i+1:], later) {
			kept = append(kept, *t.DeepCopy()) // the cluster's list is shared between requests
		}
	}
	return kept
}

// covers reports whether wide tolerates every taint that t does, for at least as long.
func covers(wide, t corev1.Toleration) bool {
	anyValue := wide.Operator == corev1.TolerationOpExists
	// Upstream reads an omitted operator as Equal only in wide.
	oneValue := wide.Operator == "" || wide.Operator == corev1.TolerationOpEqual
	sameValue := oneValue && t.Operator == corev1.TolerationOpEqual && t.Value == wide.Value
	key := wide.Key == t.Key || wide.Key == "" && anyValue
	effect := wide.Effect == t.Effect || wide.Effect == ""
	forever := wide.Effect != corev1.TaintEffectNoExecute || wide.TolerationSeconds == nil
	duration := forever || t.TolerationSeconds != nil && *t.TolerationSeconds <= *wide.TolerationSeconds
	value := anyValue || sameValue
	covered := key && value && effect && duration
	return covered || reflect.DeepEqual(wide, t)
}
