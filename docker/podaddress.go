package docker

import (
	"context"
	"fmt"
	"net/netip"
	"strings"
	"sync"

	"github.com/docker/docker/api/types/network"
)

// Docker gives a container the lowest free address, so a replacement pod would get its predecessor's. Like the
// host-local CNI plugin, the runtime goes through the pod range in order instead.

// podAddresses is the position in that order.
type podAddresses struct {
	mu   sync.Mutex
	last netip.Addr // invalid until the first pod starts
}

// nextPodAddress returns a free address, or an invalid one if there is none. The engine then reports that.
func (r *Runtime) nextPodAddress(ctx context.Context) (netip.Addr, error) {
	found, err := r.engine.NetworkInspect(ctx, r.NetworkName(), network.InspectOptions{})
	if err != nil {
		return netip.Addr{}, fmt.Errorf("list the addresses in use: %w", err)
	}
	ranges := r.ranges()
	used := map[netip.Addr]bool{ranges.Gateway: true}
	for _, endpoint := range found.Containers {
		if p, err := netip.ParsePrefix(endpoint.IPv4Address); err == nil {
			used[p.Addr()] = true
		}
	}
	for _, pod := range r.networkModel().Pods { // their sandboxes may have stopped with the engine
		used[pod.Addr] = true
	}
	return r.addresses.next(ranges.Pods, r.Nodes.Range, used), nil
}

// next returns the first address of pods after the last one that is neither used nor reserved. It wraps around.
func (a *podAddresses) next(pods, reserved netip.Prefix, used map[netip.Addr]bool) netip.Addr {
	if !pods.Addr().Is4() {
		return netip.Addr{}
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	isUsable := func(addr netip.Addr) bool {
		isBroadcast := !pods.Contains(addr.Next())
		return pods.Contains(addr) && addr != pods.Addr() && !isBroadcast && !reserved.Contains(addr)
	}
	if !a.last.IsValid() { // continue after the pods of an earlier server
		a.last = pods.Addr().Next().Next() // the engine gives this one to the agent, which may not have started
		for addr := range used {
			if isUsable(addr) && a.last.Less(addr) {
				a.last = addr
			}
		}
	}
	for range 1 << (32 - pods.Bits()) {
		a.last = a.last.Next()
		if !pods.Contains(a.last) {
			a.last = pods.Addr()
		}
		if isUsable(a.last) && !used[a.last] {
			return a.last
		}
	}
	return netip.Addr{}
}

// isAddressTaken recognizes Docker's and Podman's error for an address that another container has just taken.
func isAddressTaken(err error) bool {
	return err != nil &&
		(strings.Contains(err.Error(), "Address already in use") || strings.Contains(err.Error(), "already allocated to"))
}
