package docker

import (
	"context"
	"fmt"
	"slices"
	"strings"

	cerrdefs "github.com/containerd/errdefs"
	"github.com/docker/docker/api/types/container"
	corev1 "k8s.io/api/core/v1"

	"kuberow/controllers/kubelet"
)

// MissingSecurity names the security settings of c that an earlier release did not apply to the container id. It
// covers what this engine can enforce; the kubelet reports the rest.
func (r *Runtime) MissingSecurity(
	ctx context.Context, id string, pod *corev1.Pod, c *corev1.Container,
) ([]string, error) {
	engine, err := r.features(ctx)
	if err != nil {
		return nil, err
	}
	config := kubelet.ContainerConfig{Pod: pod, Container: c}
	want := &container.HostConfig{}
	engine.applySecurity(want, config)
	if len(want.SecurityOpt)+len(want.CapAdd)+len(want.CapDrop) == 0 {
		return nil, nil
	}
	if err := r.adaptCapabilities(ctx, want, config); err != nil {
		return nil, err
	}
	found, err := r.engine.ContainerInspect(ctx, engineID(id))
	switch {
	case cerrdefs.IsNotFound(err): // it no longer runs
		return nil, nil
	case err != nil:
		return nil, fmt.Errorf("inspect container %s: %w", id, err)
	}
	return missingSecurity(found.HostConfig, want), nil
}

func missingSecurity(have, want *container.HostConfig) (fields []string) {
	options := strings.Join(have.SecurityOpt, ",") // an engine may return several labels as one option
	lacks := func(prefix string) bool {
		return slices.ContainsFunc(want.SecurityOpt, func(option string) bool {
			confines := option != "apparmor=unconfined"
			return confines && strings.HasPrefix(option, prefix) && !strings.Contains(options, option)
		})
	}
	if lacks("apparmor=") {
		fields = append(fields, "appArmorProfile")
	}
	if lacks("label=") {
		fields = append(fields, "seLinuxOptions")
	}
	grantsAll := want.Privileged || slices.Contains(want.CapAdd, "ALL")
	isExtra := func(name string) bool { return !slices.Contains(want.CapAdd, capabilityName(name)) }
	if !grantsAll && slices.ContainsFunc(have.CapAdd, isExtra) {
		fields = append(fields, "capabilities")
	}
	return fields
}
