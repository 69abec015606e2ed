package server

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"net/netip"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/wait"

	"kuberow/controllers"
)

// The kubernetes Service lists every member that is up. Each kube-apiserver renews a key in etcd for that purpose.
// Here the leader asks its peers, which adds nothing to the history.

const (
	addressPath     = "/api-address" // on the peer listener
	addressInterval = time.Second
	addressExpiry   = 5 * time.Second // after a member's last response
)

// serveAddress tells the leader where this member serves the API.
func (a *apiServer) serveAddress(w http.ResponseWriter) {
	if address := a.address(); address.IsValid() && a.server.Stopping().Err() == nil {
		_, _ = io.WriteString(w, address.String()) // the leader asks again
	}
}

// askAddress returns an invalid value if the member is down, has no address or is an older release.
func (m *member) askAddress(ctx context.Context, id uint64) (address netip.AddrPort) {
	ctx, cancel := context.WithTimeout(ctx, addressInterval)
	defer cancel()
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, m.peers.URL(id)+addressPath, nil)
	if err != nil {
		return address
	}
	response, err := m.peers.RoundTripper().RoundTrip(request)
	if err != nil {
		return address
	}
	defer func() { _ = response.Body.Close() }()
	var text string
	if _, err := fmt.Fscan(response.Body, &text); err == nil {
		address, _ = netip.ParseAddrPort(text)
	}
	return address
}

// followMembers keeps the addresses of the other members current, until the term ends.
func (c *controllerManager) followMembers(ctx context.Context) {
	addresses, seen := map[uint64]netip.AddrPort{}, map[uint64]time.Time{}
	var last []memberAddress
	wait.UntilWithContext(ctx, func(ctx context.Context) {
		members, err := c.store.Members(ctx)
		if err != nil {
			return
		}
		var up []memberAddress
		for _, m := range members {
			if m.ID == c.member.id {
				continue
			}
			if address := c.member.askAddress(ctx, m.ID); address.IsValid() {
				addresses[m.ID], seen[m.ID] = address, time.Now()
			}
			if time.Since(seen[m.ID]) < addressExpiry {
				up = append(up, memberAddress{m.ID, addresses[m.ID]})
			}
		}
		if slices.Equal(up, last) {
			return
		}
		err = c.api.keep(up)
		c.leader.wakeController("apiserver-keeper", controllers.Key{})
		if err == nil && c.realNodes {
			_, err = c.recordRealNodes(ctx, up...)
		}
		if err == nil {
			last = up
		}
	}, addressInterval)
}

// addEndpoints adds other members to the Endpoints or EndpointSlice of this one. The Service has a single target
// port, so members on other ports are omitted.
func (a *apiServer) addEndpoints(obj runtime.Object, others []memberAddress) {
	ips := []string{a.settings.AdvertiseAddress}
	for _, m := range others {
		if own := a.address(); m.Address.Port() == own.Port() && m.Address.Addr().Is4() == own.Addr().Is4() {
			ips = append(ips, m.Address.Addr().String())
		}
	}
	slices.Sort(ips)
	ips = slices.Compact(ips)
	switch obj := obj.(type) {
	case *corev1.Endpoints:
		obj.Subsets[0].Addresses = nil
		for _, ip := range ips {
			obj.Subsets[0].Addresses = append(obj.Subsets[0].Addresses, corev1.EndpointAddress{IP: ip})
		}
	case *discoveryv1.EndpointSlice:
		ready := obj.Endpoints[0].Conditions
		obj.Endpoints = nil
		for _, ip := range ips {
			obj.Endpoints = append(obj.Endpoints, discoveryv1.Endpoint{Addresses: []string{ip}, Conditions: ready})
		}
	}
}
