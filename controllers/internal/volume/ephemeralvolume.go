package volume

import (
	"fmt"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/component-helpers/storage/ephemeral"

	"kuberow/controllers/internal/reconcile"
	"kuberow/controllers/internal/workload"
)

// A pod's ephemeral volume is a claim that lives and dies with the pod: made here, removed by the garbage collector through its
// owner. Key: a pod. Woken when it is new, and when a claim goes that it still wants.

// EphemeralVolume is ephemeral-volume-controller.
func EphemeralVolume() reconcile.Controller {
	return reconcile.Controller{
		Name: "ephemeral-volume-controller", Account: "ephemeral-volume-controller",
		Keys: reconcile.Watches{
			reconcile.Pods: func(_ reconcile.View, c reconcile.Object) []reconcile.Key {
				if p, ok := c.Now.(*corev1.Pod); ok && c.Prev == nil {
					return keyOfEphemeral(p, "")
				}
				return nil
			},
			reconcile.PersistentVolumeClaims: func(v reconcile.View, c reconcile.Object) []reconcile.Key {
				if c.Now != nil {
					return nil
				}
				var keys []reconcile.Key
				gone := reconcile.Meta(c.Prev)
				for i, char := range gone.GetName() { // it is POD-VOLUME, and both may hold dashes
					if char != '-' {
						continue
					}
					if p := reconcile.Get[*corev1.Pod](v, reconcile.Pods, gone.GetNamespace(),
						gone.GetName()[:i]); p != nil {
						keys = append(keys, keyOfEphemeral(p, gone.GetName())...)
					}
				}
				return keys
			},
		},
		Step: reconcile.Each(reconcile.Pods, claimEphemeral),
	}
}

// claimEphemeral makes the claims that are missing, up to the first that cannot be: it is told, and tried again.
func claimEphemeral(s *reconcile.Step, p *corev1.Pod) {
	if p.DeletionTimestamp != nil {
		return
	}
	s.EventSource("ephemeral_volume", workload.PodKind)
	fail := func(vol string, why error) reconcile.Write {
		return s.Event(corev1.EventTypeWarning, "FailedBinding", fmt.Sprintf("ephemeral volume %s: %v", vol, why))
	}
	for i := range p.Spec.Volumes {
		vol := &p.Spec.Volumes[i]
		if vol.Ephemeral == nil || vol.Ephemeral.VolumeClaimTemplate == nil {
			continue
		}
		name := ephemeral.VolumeClaimName(p, vol)
		if have := reconcile.Get[*corev1.PersistentVolumeClaim](s, reconcile.PersistentVolumeClaims,
			p.Namespace, name); have != nil {
			if err := ephemeral.VolumeIsForPod(p, have); err != nil {
				s.Add(fail(vol.Name, err))
				return
			}
			continue
		}
		t := vol.Ephemeral.VolumeClaimTemplate
		w := reconcile.Creation(s.Key, reconcile.PersistentVolumeClaims, &corev1.PersistentVolumeClaim{
			TypeMeta: metav1.TypeMeta{APIVersion: "v1", Kind: "PersistentVolumeClaim"},
			ObjectMeta: metav1.ObjectMeta{Namespace: p.Namespace, Name: name, Labels: t.Labels, Annotations: t.Annotations,
				OwnerReferences: []metav1.OwnerReference{reconcile.ControllerRef(p, workload.PodKind)}},
			Spec: *t.Spec.DeepCopy(),
		})
		w.Failed = func(err error) []reconcile.Write {
			if reconcile.Terminating(err) {
				return nil
			}
			return []reconcile.Write{fail(vol.Name, fmt.Errorf("create PVC %s: %w", name, err))}
		}
		s.Add(w)
	}
}

// keyOfEphemeral is the pod's key when it has an ephemeral volume, of that claim if it is named.
func keyOfEphemeral(p *corev1.Pod, claim string) []reconcile.Key {
	for i := range p.Spec.Volumes {
		if vol := &p.Spec.Volumes[i]; vol.Ephemeral != nil && (claim == "" || claim == ephemeral.VolumeClaimName(p, vol)) {
			return []reconcile.Key{reconcile.NameKey(p)}
		}
	}
	return nil
}
