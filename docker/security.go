package docker

import (
	"slices"
	"strconv"
	"strings"

	"github.com/docker/docker/api/types/container"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/utils/ptr"

	"kuberow/controllers/kubelet"
	"kuberow/controllers/podsupport"
)

// applySecurity maps the security contexts. The kubelet has already refused what the engine cannot enforce.
func (f *features) applySecurity(host *container.HostConfig, c kubelet.ContainerConfig) {
	if sc := c.Pod.Spec.SecurityContext; sc != nil {
		for _, g := range sc.SupplementalGroups {
			host.GroupAdd = append(host.GroupAdd, strconv.FormatInt(g, 10))
		}
		if sc.FSGroup != nil {
			host.GroupAdd = append(host.GroupAdd, strconv.FormatInt(*sc.FSGroup, 10))
		}
	}
	sc := podsupport.SecurityContext(&c.Pod.Spec, c.Container)
	host.Privileged = ptr.Deref(sc.Privileged, false)
	host.ReadonlyRootfs = ptr.Deref(sc.ReadOnlyRootFilesystem, false)
	if sc.Capabilities != nil {
		host.CapAdd, host.CapDrop = capabilities(sc.Capabilities)
	}
	if ptr.Deref(sc.ProcMount, "") == corev1.UnmaskedProcMount {
		host.MaskedPaths = []string{} // nil selects the defaults
		host.ReadonlyPaths = []string{}
	}
	if !ptr.Deref(sc.AllowPrivilegeEscalation, true) {
		host.SecurityOpt = append(host.SecurityOpt, "no-new-privileges")
	}
	if p := sc.SeccompProfile; p != nil && p.Type == corev1.SeccompProfileTypeUnconfined {
		host.SecurityOpt = append(host.SecurityOpt, "seccomp=unconfined")
	}
	host.SecurityOpt = append(host.SecurityOpt, appArmorOptions(sc.AppArmorProfile)...)
	if !host.Privileged { // as with containerd, a privileged container has no label
		host.SecurityOpt = append(host.SecurityOpt, f.labelOptions(sc.SELinuxOptions)...)
	}
}

// capabilities lets drop win over add, as containerd does. Docker does the opposite, and Podman rejects the conflict.
func capabilities(c *corev1.Capabilities) (add, drop []string) {
	for _, name := range c.Drop {
		drop = append(drop, capabilityName(name))
	}
	for _, name := range c.Add {
		if !slices.Contains(drop, capabilityName(name)) {
			add = append(add, capabilityName(name))
		}
	}
	return add, drop
}

func capabilityName(name corev1.Capability) string {
	return strings.TrimPrefix(strings.ToUpper(string(name)), "CAP_")
}

func appArmorOptions(p *corev1.AppArmorProfile) []string {
	switch {
	case p == nil || p.Type == corev1.AppArmorProfileTypeRuntimeDefault:
		return nil
	case p.Type == corev1.AppArmorProfileTypeUnconfined:
		return []string{"apparmor=unconfined"}
	}
	return []string{"apparmor=" + ptr.Deref(p.LocalhostProfile, "")}
}

func (f *features) labelOptions(label *corev1.SELinuxOptions) (options []string) {
	if label == nil || !f.seLinux {
		return nil
	}
	add := func(part, value string) {
		if value != "" {
			options = append(options, "label="+part+":"+value)
		}
	}
	add("user", label.User)
	add("role", label.Role)
	add("type", label.Type)
	add("level", label.Level)
	return options
}
