package simulator

import (
	"context"
	"slices"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"kuberow/internal/model/addons"
)

// An Assumption describes a container whose results the simulator will assume.
type Assumption struct {
	Container, Image string
	// What is not simulated, such as "the program perl". It is empty if that is the whole image.
	What string
	// Ports are those of the placeholder server. If there are none, it listens on every port.
	Ports []uint16
	// Partial means that the program runs, and What is a probe or hook that is assumed to succeed.
	Partial bool
}

// Predict returns the containers of a pod whose programs will not run, in the order of their starts. It changes
// nothing. With [Config.KeepReady], the user has asked for assumed results, so it returns none. It leaves out a
// container whose result may depend on the rest of the cluster.
func (r *Runtime) Predict(ctx context.Context, namespace string, spec *corev1.PodSpec) ([]Assumption, error) {
	if r.config.KeepReady {
		return nil, nil
	}
	pod := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: "trial", UID: "trial"}, Spec: *spec}
	var all []Assumption
	for _, c := range slices.Concat(spec.InitContainers, spec.Containers) {
		missing, err := r.missing(ctx, pod, c.Image)
		if err != nil {
			return nil, err
		}
		if missing || FullName(c.Image) == "" || r.isAddOn(namespace, c.Image) {
			continue
		}
		what, partial, err := r.newTrial(ctx, pod, &c).run(ctx)
		if err != nil {
			return nil, err
		}
		if what == "" {
			continue
		}
		if what == "the image "+c.Image || what == "the content of the image "+c.Image {
			what = ""
		}
		all = append(all, Assumption{
			Container: c.Name, Image: c.Image, What: what, Ports: placeholderPorts(&c), Partial: partial,
		})
	}
	return all, nil
}

// isAddOn reports whether a built-in feature does the work of an image.
func (r *Runtime) isAddOn(namespace, image string) (found bool) {
	r.kernel.Inspect(func() {
		if r.plane != nil && namespace == metav1.NamespaceSystem {
			_, found = r.plane.AddOn(image)
		}
	})
	return found || addons.Of(image) != ""
}
