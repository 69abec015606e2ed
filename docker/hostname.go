package docker

import (
	"fmt"

	corev1 "k8s.io/api/core/v1"
)

// maxHostname is the kernel's limit of a host name in bytes.
const maxHostname = 63

// hostname is what the pod's processes see: hostnameOverride or hostname where
// the spec has one, else the pod's name, cut to what the kernel takes.
func hostname(pod *corev1.Pod) string {
	name := pod.Spec.Hostname
	if name == "" {
		name = pod.Name
	}
	if pod.Spec.HostnameOverride != nil {
		name = *pod.Spec.HostnameOverride
	}
	if len(name) <= maxHostname {
		return name
	}
	name = name[:maxHostname]
	for name[len(name)-1] == '-' || name[len(name)-1] == '.' {
		name = name[:len(name)-1]
	}
	return name
}

// fqdn is the hostname, qualified by the pod's subdomain if it has one.
func (r *Runtime) fqdn(pod *corev1.Pod) string {
	if pod.Spec.Subdomain == "" || pod.Spec.HostnameOverride != nil {
		return hostname(pod)
	}
	return fmt.Sprintf("%s.%s.%s.svc.%s", hostname(pod), pod.Spec.Subdomain, pod.Namespace, r.ClusterDomain)
}

// kernelHostname applies setHostnameAsFQDN.
func (r *Runtime) kernelHostname(pod *corev1.Pod) (string, error) {
	if pod.Spec.SetHostnameAsFQDN == nil || !*pod.Spec.SetHostnameAsFQDN {
		return hostname(pod), nil
	}
	const maxFQDN = 64
	name := r.fqdn(pod)
	if len(name) > maxFQDN {
		return "", fmt.Errorf("failed to construct FQDN from pod hostname and cluster domain, FQDN %s is too long "+
			"(%d characters is the max, %d characters requested)", name, maxFQDN, len(name))
	}
	return name, nil
}
