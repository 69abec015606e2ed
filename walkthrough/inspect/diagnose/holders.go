package diagnose

// Finding the old pod without which a new one could start.

import (
	"context"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/kubernetes/scheme"

	"kuberow/controllers/scheduler"
	"kuberow/internal/base/lazyregexp"
	"kuberow/internal/model/podspec"
)

// holderFinders has a function for each rule that reports a step at which one pod can keep out another. It returns nil
// if removing one old pod would not help.
var holderFinders = map[string]func(*reader, context.Context, *rollout, problem) (*corev1.Pod, error){
	"admission": (*reader).quotaHolder, "unschedulable": (*reader).nodeHolder, "pod-setup": (*reader).volumeHolder,
}

func (w *rollout) pod(name string) *corev1.Pod {
	if i := slices.IndexFunc(w.pods, func(pod *corev1.Pod) bool { return pod.Name == name }); i >= 0 {
		return w.pods[i]
	}
	return new(corev1.Pod)
}

// nodeHolder runs the scheduler's filters, which cover ports, claims, affinity and every resource of a node.
func (r *reader) nodeHolder(ctx context.Context, w *rollout, p problem) (*corev1.Pod, error) {
	if r.scheduled == nil {
		var rows []struct {
			Group, Resource string
			Value           []byte
		}
		err := r.query(ctx, &rows, `SELECT api_group AS "group", resource, value FROM live CROSS JOIN kv USING (id)
			WHERE api_group = 'storage.k8s.io' OR api_group = ''
				AND resource IN ('nodes', 'pods', 'namespaces', 'persistentvolumeclaims', 'persistentvolumes')
			ORDER BY live.key`)
		if err != nil {
			return nil, err
		}
		r.scheduled = map[schema.GroupResource][]runtime.Object{}
		for _, row := range rows {
			if obj, _, err := scheme.Codecs.UniversalDeserializer().Decode(row.Value, nil, nil); err == nil {
				gr := schema.GroupResource{Group: row.Group, Resource: row.Resource}
				r.scheduled[gr] = append(r.scheduled[gr], obj)
			}
		}
	}
	return scheduler.InPlaceOf(w.pod(p.Name), w.old, r.scheduled), nil
}

var exceededQuota = lazyregexp.New(`^exceeded quota: .*, requested: (\S+), used: (\S+), limited: (\S+)`)

// quotaHolder subtracts an old pod from the amounts in the API server's error.
func (*reader) quotaHolder(_ context.Context, w *rollout, p problem) (*corev1.Pod, error) {
	match := exceededQuota().FindStringSubmatch(p.facts.resources)
	if match == nil {
		return nil, nil
	}
	used := amountsIn(match[2])
	limited := amountsIn(match[3])
	for _, pod := range w.old {
		fits := true
		for name, total := range amountsIn(match[1]) {
			total.Add(used[name])
			total.Sub(quotaUsage(pod, name))
			fits = fits && total.Cmp(limited[name]) <= 0
		}
		if fits {
			return pod, nil
		}
	}
	return nil, nil
}

// amountsIn parses a list such as pods=1,requests.cpu=500m.
func amountsIn(list string) map[string]resource.Quantity {
	amounts := map[string]resource.Quantity{}
	for item := range strings.SplitSeq(list, ",") {
		name, amount, _ := strings.Cut(item, "=")
		amounts[name], _ = resource.ParseQuantity(amount) // the API server has formatted it
	}
	return amounts
}

func quotaUsage(pod *corev1.Pod, name string) resource.Quantity {
	if name == "pods" || name == "count/pods" {
		return resource.MustParse("1")
	}
	if limit, isLimit := strings.CutPrefix(name, "limits."); isLimit {
		return podspec.Limits(pod, podspec.ResourceOptions{})[corev1.ResourceName(limit)]
	}
	request := strings.TrimPrefix(name, "requests.")
	return podspec.Requests(pod, podspec.ResourceOptions{})[corev1.ResourceName(request)]
}

// volumeHolder finds the old pod that has the claim of a volume which cannot be attached to a second node.
// The attach-detach controller has used two wordings for that Event.
func (r *reader) volumeHolder(ctx context.Context, w *rollout, p problem) (*corev1.Pod, error) {
	var claims []string
	err := r.query(ctx, &claims, `SELECT name
		FROM all_objects, json_each('["Multi-Attach error", "Waiting for detach"]') AS wording
		WHERE resource = 'persistentvolumeclaims' AND namespace = ?
			AND instr(?, printf('%s for volume "%s"', wording.value, all_objects.json ->> '$.spec.volumeName'))`,
		p.Namespace, p.Cause)
	isHeld := func(v corev1.Volume) bool {
		return v.PersistentVolumeClaim != nil && slices.Contains(claims, v.PersistentVolumeClaim.ClaimName)
	}
	for _, pod := range w.old {
		if pod.Spec.NodeName != w.pod(p.Name).Spec.NodeName && slices.ContainsFunc(pod.Spec.Volumes, isHeld) {
			return pod, err
		}
	}
	return nil, err
}
