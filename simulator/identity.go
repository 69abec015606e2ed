package simulator

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/utils/ptr"

	"kuberow/controllers/kubelet"
	"kuberow/simulator/internal/vfs"
)

func (p *pod) security() *corev1.PodSecurityContext {
	return cmp.Or(p.spec.Spec.SecurityContext, &corev1.PodSecurityContext{})
}

// security returns the container's security context with the pod's defaults for its user.
func (c *container) security() corev1.SecurityContext {
	own := ptr.Deref(c.spec().SecurityContext, corev1.SecurityContext{})
	pod := c.pod.security()
	own.RunAsUser = cmp.Or(own.RunAsUser, pod.RunAsUser)
	own.RunAsGroup = cmp.Or(own.RunAsGroup, pod.RunAsGroup)
	own.RunAsNonRoot = cmp.Or(own.RunAsNonRoot, pod.RunAsNonRoot)
	return own
}

// nonRootUser stands in for the user of an unknown image that must not run as root.
const nonRootUser = 65532

// user returns the identity of the container's processes, and its home directory.
func (c *container) user() (user vfs.User, home string) {
	own := c.security()
	pod := c.pod.security()
	user = vfs.User{UID: c.image.UID, GID: c.image.GID}
	home = "/root"
	if own.RunAsUser != nil {
		user = vfs.User{UID: int(*own.RunAsUser)}
	} else if !c.image.Known && ptr.Deref(own.RunAsNonRoot, false) {
		user.UID = nonRootUser
	}
	if user.UID != 0 {
		user.GID, home = c.account(user)
	}
	user.GID = int(ptr.Deref(own.RunAsGroup, int64(user.GID)))
	if pod.FSGroup != nil {
		user.Groups = append(user.Groups, int(*pod.FSGroup))
	}
	for _, group := range pod.SupplementalGroups {
		user.Groups = append(user.Groups, int(group))
	}
	if ptr.Deref(own.Privileged, false) {
		user.SetCapabilities(vfs.AllCapabilities)
	} else if own.Capabilities != nil {
		user.SetCapabilities(vfs.GrantedCapabilities(own.Capabilities.Add, own.Capabilities.Drop))
	}
	return user, home
}

// account looks a user up in the image's /etc/passwd.
func (c *container) account(user vfs.User) (gid int, home string) {
	image := vfs.New(vfs.User{}, c.now, vfs.Mount{Path: "/", Volume: c.image.Files.Overlay(0, nil)})
	passwd, _ := image.ReadFile("/etc/passwd") // an image need not have one
	for line := range strings.Lines(string(passwd)) {
		if fields := strings.Split(line, ":"); len(fields) == 7 && fields[2] == strconv.Itoa(user.UID) {
			gid, _ = strconv.Atoi(fields[3])
			return gid, fields[5]
		}
	}
	return user.GID, "/"
}

// checkNonRoot enforces runAsNonRoot, with upstream's messages.
func (c *container) checkNonRoot() error {
	own := c.security()
	pod := c.pod.spec
	if user, _ := c.user(); user.UID != 0 || !ptr.Deref(own.RunAsNonRoot, false) {
		return nil
	}
	problem := "container has runAsNonRoot and image will run as root"
	if own.RunAsUser != nil {
		problem = "container's runAsUser breaks non-root policy"
	}
	return fmt.Errorf(`%s (pod: "%s_%s(%s)", container: %s)`, problem, pod.Name, pod.Namespace, pod.UID, c.Name)
}

// environment returns the variables of the image and the runtime, overridden by the pod's.
func (c *container) environment(config kubelet.ContainerConfig, home string) []string {
	env := slices.Concat(c.image.Env, []string{"HOSTNAME=" + c.pod.hostname(), "HOME=" + home})
	if config.Container.TTY {
		env = append(env, "TERM=xterm")
	}
	env = slices.DeleteFunc(env, func(pair string) bool {
		name, _, _ := strings.Cut(pair, "=")
		return slices.ContainsFunc(config.Env, func(v kubelet.EnvVar) bool { return v.Name == name })
	})
	env = slices.Grow(env, len(config.Env))
	for _, v := range config.Env {
		env = append(env, c.pod.runtime.variable(v))
	}
	return env
}

const (
	maxSharedVariables = 4096
	maxSharedValue     = 256
)

// variable returns NAME=value. Containers share these strings, since each has several for every Service.
func (r *Runtime) variable(v kubelet.EnvVar) string {
	if pair, ok := r.variables[v]; ok {
		return pair
	}
	if len(r.variables) >= maxSharedVariables {
		clear(r.variables)
	}
	pair := v.Name + "=" + v.Value
	if len(pair) <= maxSharedValue {
		r.variables[v] = pair
	}
	return pair
}
