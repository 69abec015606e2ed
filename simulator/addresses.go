package simulator

import (
	"fmt"
	"net/netip"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
)

// address finds a free one, going on from the last. The network's first two (its own, the gateway) and its last
// are left out.
func (r *Runtime) address(uid types.UID) (netip.Addr, error) {
	a := r.last
	size := 1 << min(24, r.ips.Addr().BitLen()-r.ips.Bits())
	for i := 0; i < size && !r.exhausted; i++ {
		if a = a.Next(); !r.ips.Contains(a.Next()) {
			a = r.ips.Addr().Next().Next()
		}
		if _, taken := r.used[a]; !taken {
			r.used[a] = uid
			r.last = a
			return a, nil
		}
	}
	r.exhausted = true
	return netip.Addr{}, fmt.Errorf("no free pod address in %s; restart with a larger --cluster-cidr", r.ips)
}

// take makes the address of a pod's status its own; the zero Addr when it has none.
func (r *Runtime) take(spec *corev1.Pod) netip.Addr {
	ip, err := netip.ParseAddr(spec.Status.PodIP)
	if err != nil || spec.Spec.HostNetwork {
		return netip.Addr{}
	}
	r.used[ip] = spec.UID
	if r.ips.Contains(ip) && r.last.Less(ip) {
		r.last = ip
	}
	return ip
}

// takeOrReplace is take, but assigns a free address if another pod has the one in the status.
func (r *Runtime) takeOrReplace(spec *corev1.Pod) (netip.Addr, error) {
	ip, _ := netip.ParseAddr(spec.Status.PodIP) // no pod has the zero Addr
	if owner, taken := r.used[ip]; taken && owner != spec.UID && !spec.Spec.HostNetwork {
		return r.address(spec.UID)
	}
	return r.take(spec), nil
}

func (r *Runtime) free(p *pod) {
	if p.ip.IsValid() && r.used[p.ip] == p.spec.UID {
		delete(r.used, p.ip)
		r.exhausted = false
	}
}
