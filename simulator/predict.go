package simulator

import (
	"context"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"kuberow/internal/model/addons"
)

// IsUnknown reports whether an image can be pulled, but has no model, substitute or description. With
// [Config.KeepReady], the user has asked for assumed results, so no image is unknown.
func (r *Runtime) IsUnknown(ctx context.Context, namespace, image string) (unknown bool) {
	if r.config.KeepReady || FullName(image) == "" || addons.Of(image) != "" {
		return false
	}
	pod := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: namespace}}
	if missing, err := r.missing(ctx, pod, image); missing || err != nil {
		return false
	}
	r.kernel.Inspect(func() {
		found := r.lookupImage(pod, image)
		_, hasTaskCode := r.descriptions.TaskExitCode(image)
		unknown = !found.Known && found.Description == nil && !hasTaskCode
	})
	return unknown
}
