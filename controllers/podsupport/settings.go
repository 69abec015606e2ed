package podsupport

import (
	"cmp"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/utils/ptr"
)

// The conditions of the table's rules.

var (
	noPodContext corev1.PodSecurityContext
	noContext    corev1.SecurityContext
)

func podContext(spec *corev1.PodSpec) *corev1.PodSecurityContext {
	return cmp.Or(spec.SecurityContext, &noPodContext)
}

// SecurityContext returns a container's security context, completed with what it inherits from its pod.
func SecurityContext(spec *corev1.PodSpec, c *corev1.Container) corev1.SecurityContext {
	own := *cmp.Or(c.SecurityContext, &noContext)
	inherited := podContext(spec)
	own.RunAsUser = cmp.Or(own.RunAsUser, inherited.RunAsUser)
	own.RunAsGroup = cmp.Or(own.RunAsGroup, inherited.RunAsGroup)
	own.RunAsNonRoot = cmp.Or(own.RunAsNonRoot, inherited.RunAsNonRoot)
	own.SELinuxOptions = cmp.Or(own.SELinuxOptions, inherited.SELinuxOptions)
	own.SeccompProfile = cmp.Or(own.SeccompProfile, inherited.SeccompProfile)
	own.AppArmorProfile = cmp.Or(own.AppArmorProfile, inherited.AppArmorProfile)
	return own
}

func usesUserNamespace(p pod) bool { return !ptr.Deref(p.HostUsers, true) }
func usesHostNetwork(p pod) bool   { return p.HostNetwork }
func usesHostPID(p pod) bool       { return p.HostPID }
func usesHostIPC(p pod) bool       { return p.HostIPC }
func needsAnotherOS(p pod) bool    { return p.OS != nil && p.OS.Name != corev1.Linux }
func hasRuntimeClass(p pod) bool   { return ptr.Deref(p.RuntimeClassName, "") != "" }
func claimsDevices(p pod) bool     { return len(p.ResourceClaims) > 0 }
func setsSysctls(p pod) bool       { return len(podContext(p.PodSpec).Sysctls) > 0 }

// needsAnotherRuntime accepts runc and crun, because every engine isolates containers at least as well as they do.
func needsAnotherRuntime(p pod) bool {
	return p.handler != "" && p.handler != "runc" && p.handler != "crun"
}

func setsSELinuxChangePolicy(p pod) bool { return podContext(p.PodSpec).SELinuxChangePolicy != nil }

func mountsHugePages(p pod) bool {
	return slices.ContainsFunc(p.Volumes, func(v corev1.Volume) bool {
		return v.EmptyDir != nil && strings.HasPrefix(string(v.EmptyDir.Medium), string(corev1.StorageMediumHugePages))
	})
}

func hasPodLimits(p pod) bool { return p.Resources != nil && len(p.Resources.Limits) > 0 }

// sharesPodLimit reports whether only a cgroup for the whole pod could keep the pod within its limits.
func sharesPodLimit(p pod) bool {
	if !hasPodLimits(p) {
		return false
	}
	sidecars := slices.DeleteFunc(slices.Clone(p.InitContainers), func(c corev1.Container) bool {
		return ptr.Deref(c.RestartPolicy, "") != corev1.ContainerRestartPolicyAlways
	})
	concurrent := append(sidecars, p.Containers...)
	for name, limit := range p.Resources.Limits {
		left := limit
		for _, c := range concurrent {
			own, limited := c.Resources.Limits[name]
			if !limited {
				own = limit
			}
			left.Sub(own)
		}
		if left.Sign() < 0 {
			return true
		}
	}
	return false
}

func limits(name corev1.ResourceName) func(*corev1.PodSpec, *corev1.Container) bool {
	return func(spec *corev1.PodSpec, c *corev1.Container) bool {
		_, limited := c.Resources.Limits[name]
		if !limited && spec.Resources != nil {
			_, limited = spec.Resources.Limits[name]
		}
		return limited
	}
}

// hasTinyMemoryLimit finds a limit that runc itself would exceed. Zero means no limit.
func hasTinyMemoryLimit(p pod) bool {
	isTiny := func(r corev1.ResourceRequirements) bool {
		limit := r.Limits[corev1.ResourceMemory]
		return limit.Sign() > 0 && limit.CmpInt64(1<<20) < 0
	}
	hasTiny := func(c corev1.Container) bool { return isTiny(c.Resources) }
	if p.Resources != nil && isTiny(*p.Resources) {
		return true
	}
	return slices.ContainsFunc(p.InitContainers, hasTiny) || slices.ContainsFunc(p.Containers, hasTiny)
}

func limitsHugePages(_ *corev1.PodSpec, c *corev1.Container) bool {
	for name := range c.Resources.Limits {
		if strings.HasPrefix(string(name), corev1.ResourceHugePagesPrefix) {
			return true
		}
	}
	return false
}

func isPrivileged(spec *corev1.PodSpec, c *corev1.Container) bool {
	return ptr.Deref(SecurityContext(spec, c).Privileged, false)
}

func unmasksProc(spec *corev1.PodSpec, c *corev1.Container) bool {
	return ptr.Deref(SecurityContext(spec, c).ProcMount, "") == corev1.UnmaskedProcMount
}

func hasSELinuxLabel(spec *corev1.PodSpec, c *corev1.Container) bool {
	options := SecurityContext(spec, c).SELinuxOptions
	return options != nil && *options != corev1.SELinuxOptions{}
}

func seccompIs(kind corev1.SeccompProfileType) func(*corev1.PodSpec, *corev1.Container) bool {
	return func(spec *corev1.PodSpec, c *corev1.Container) bool {
		profile := SecurityContext(spec, c).SeccompProfile
		return profile != nil && profile.Type == kind
	}
}

func appArmorIs(kinds ...corev1.AppArmorProfileType) func(*corev1.PodSpec, *corev1.Container) bool {
	return func(spec *corev1.PodSpec, c *corev1.Container) bool {
		profile := SecurityContext(spec, c).AppArmorProfile
		return profile != nil && slices.Contains(kinds, profile.Type)
	}
}

// strictWithoutGroup exists because an engine omits the image's groups only if it is given the primary group.
func strictWithoutGroup(spec *corev1.PodSpec, c *corev1.Container) bool {
	strict := ptr.Deref(podContext(spec).SupplementalGroupsPolicy, "") == corev1.SupplementalGroupsPolicyStrict
	return strict && SecurityContext(spec, c).RunAsGroup == nil
}

func mergesGroups(spec *corev1.PodSpec, _ *corev1.Container) bool {
	return ptr.Deref(podContext(spec).SupplementalGroupsPolicy, "") == corev1.SupplementalGroupsPolicyMerge
}

func mergesWithGroup(spec *corev1.PodSpec, c *corev1.Container) bool {
	return mergesGroups(spec, c) && SecurityContext(spec, c).RunAsGroup != nil
}

func requiresRecursiveReadOnly(_ *corev1.PodSpec, c *corev1.Container) bool {
	return slices.ContainsFunc(c.VolumeMounts, func(m corev1.VolumeMount) bool {
		return ptr.Deref(m.RecursiveReadOnly, "") == corev1.RecursiveReadOnlyEnabled
	})
}

func propagatesMounts(_ *corev1.PodSpec, c *corev1.Container) bool {
	return slices.ContainsFunc(c.VolumeMounts, func(m corev1.VolumeMount) bool {
		return ptr.Deref(m.MountPropagation, corev1.MountPropagationNone) != corev1.MountPropagationNone
	})
}

func usesBlockDevices(_ *corev1.PodSpec, c *corev1.Container) bool { return len(c.VolumeDevices) > 0 }

func restartsAllContainers(_ *corev1.PodSpec, c *corev1.Container) bool {
	return slices.ContainsFunc(c.RestartPolicyRules, func(r corev1.ContainerRestartRule) bool {
		return r.Action == corev1.ContainerRestartRuleActionRestartAllContainers
	})
}
