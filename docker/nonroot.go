package docker

import (
	"cmp"
	"context"
	"fmt"
	"strconv"
	"strings"

	"kuberow/controllers/kubelet"
)

// verifyNonRoot refuses a container that must not run as root and would. Only
// the engine knows the user of the image, and only a number tells who it is.
func (r *Runtime) verifyNonRoot(ctx context.Context, c kubelet.ContainerConfig) error {
	if !mustBeNonRoot(c) {
		return nil
	}
	which := fmt.Sprintf("(pod: \"%s_%s(%s)\", container: %s)", c.Pod.Name, c.Pod.Namespace, c.Pod.UID, c.Container.Name)
	uid, _ := runAs(c)
	if uid != nil && *uid == 0 {
		return &kubelet.ConfigError{Err: fmt.Errorf("container's runAsUser breaks non-root policy %s", which)}
	}
	if uid != nil {
		return nil
	}
	name, err := r.imageUser(ctx, c.Container.Image)
	if err != nil {
		return err
	}
	if name == "0" {
		return &kubelet.ConfigError{Err: fmt.Errorf("container has runAsNonRoot and image will run as root %s", which)}
	}
	if _, err := strconv.Atoi(name); err != nil {
		return &kubelet.ConfigError{Err: fmt.Errorf("container has runAsNonRoot and image has non-numeric user (%s), cannot verify user is non-root %s", name, which)}
	}
	return nil
}

// runsAsRoot looks at runAsUser, or else at the image.
func (r *Runtime) runsAsRoot(ctx context.Context, c kubelet.ContainerConfig) (bool, error) {
	if uid, _ := runAs(c); uid != nil {
		return *uid == 0, nil
	}
	name, err := r.imageUser(ctx, c.Container.Image)
	return name == "0" || name == "root", err
}

// imageUser returns the name or ID of the user that an image runs as.
func (r *Runtime) imageUser(ctx context.Context, name string) (user string, err error) {
	image, err := r.engine.ImageInspect(ctx, name)
	if err != nil {
		return "", fmt.Errorf("inspect image %s: %w", name, err)
	}
	if image.Config != nil {
		user, _, _ = strings.Cut(image.Config.User, ":")
	}
	return cmp.Or(user, "0"), nil
}

// mustBeNonRoot is runAsNonRoot, the container's before the pod's.
func mustBeNonRoot(c kubelet.ContainerConfig) bool {
	if sc := c.Container.SecurityContext; sc != nil && sc.RunAsNonRoot != nil {
		return *sc.RunAsNonRoot
	}
	sc := c.Pod.Spec.SecurityContext
	return sc != nil && sc.RunAsNonRoot != nil && *sc.RunAsNonRoot
}
