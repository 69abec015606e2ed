package server

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/netip"
	"slices"
	"strconv"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/wait"

	"kuberow/api/rest"
	"kuberow/api/wire"
	"kuberow/controllers"
	"kuberow/raftlog"
	"kuberow/raftlog/peer"
	"kuberow/server/settings"
	"kuberow/sqlstore"
)

// MembersPath is where `kuberow member` asks a running server:
//
//	GET    /members              who they are, and how far each is
//	POST   /members?name=&url=   add one; the answer has the token that it joins with
//	POST   /members/ID           give a learner its vote
//	DELETE /members/ID           remove one
const MembersPath = "/members"

// MemberStatus is what the member that was asked knows of one: as its view raft_status.
type MemberStatus struct {
	ID      uint64 `json:"id"`
	Name    string `json:"name"`
	PeerURL string `json:"peerURL"`
	Role    string `json:"role"`  // leader, follower, learner, candidate
	Match   uint64 `json:"match"` // 0 when it is not known
	State   string `json:"state"` // active, silent; "" likewise
}

// MemberInvited is the answer to POST.
type MemberInvited struct {
	ID    uint64 `json:"id"`
	Token string `json:"token"`
}

// membersHandler serves MembersPath.
type membersHandler struct {
	store     *sqlstore.Store
	node      *raftlog.Node   // nil in historical mode
	peers     *peer.Transport // nil in a single-member cluster
	advertise string
}

func (h *membersHandler) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	answer, err := h.members(r)
	switch sqlstore.CodeOf(err) {
	case sqlstore.CodeExists, sqlstore.CodeNotFound: // of members, which is the client's mistake
		err = apierrors.NewBadRequest(err.Error())
	}
	if err != nil {
		wire.WriteStatus(w, r, rest.StatusOf(err))
		return
	}
	w.Header().Set("Content-Type", "application/json")
	_ = json.NewEncoder(w).Encode(answer)
}

func (h *membersHandler) members(r *http.Request) (any, error) {
	if h.node == nil {
		return nil, apierrors.NewServiceUnavailable("a historical view has no members; query the running cluster")
	}
	text := strings.Trim(strings.TrimPrefix(r.URL.Path, MembersPath), "/")
	if text == "" {
		switch r.Method {
		case http.MethodGet:
			return h.memberStatus(r)
		case http.MethodPost:
			return h.addMember(r)
		}
		return nil, apierrors.NewMethodNotSupported(memberResource, r.Method)
	}
	id, err := strconv.ParseUint(text, 10, 64)
	switch {
	case err != nil:
		return nil, apierrors.NewBadRequest(fmt.Sprintf("%q is not a member ID", text))
	case r.Method == http.MethodPost:
		err = h.node.PromoteMember(r.Context(), id)
	case r.Method == http.MethodDelete:
		err = h.node.RemoveMember(r.Context(), id)
	default:
		err = apierrors.NewMethodNotSupported(memberResource, r.Method)
	}
	return struct{}{}, err
}

func (h *membersHandler) memberStatus(r *http.Request) (any, error) {
	ctx, cancel := context.WithTimeout(r.Context(), freshPatience) // one that is paused never says
	defer cancel()
	progress, err := h.node.Progress(ctx)
	if err != nil {
		return nil, err
	}
	rows, err := h.store.Members(r.Context())
	if err != nil {
		return nil, err
	}
	all := make([]MemberStatus, 0, len(rows))
	for _, m := range rows {
		one := MemberStatus{ID: m.ID, Name: m.Name, PeerURL: m.PeerURL}
		if i := slices.IndexFunc(progress, func(p raftlog.Progress) bool { return p.Member == m.ID }); i >= 0 {
			one.Role, one.Match, one.State = progress[i].Role, progress[i].Match, progress[i].State()
		}
		all = append(all, one)
	}
	return all, nil
}

func (h *membersHandler) addMember(r *http.Request) (any, error) {
	if h.peers == nil {
		return nil, apierrors.NewBadRequest(
			"this server has no peer listener; restart it with --listen-peer-urls https://ADDRESS:PORT")
	}
	q := r.URL.Query()
	name, at := q.Get("name"), q.Get("url")
	if name == "" || !settings.IsPeerURL(at) {
		return nil, apierrors.NewBadRequest(
			"a new member needs a name and a peer URL of the form https://ADDRESS:PORT")
	}
	id, err := h.node.AddMember(r.Context(), name, at)
	if err != nil {
		return nil, err
	}
	token, err := h.peers.Invite(r.Context(), id, h.advertise)
	return MemberInvited{ID: id, Token: token}, err
}

var memberResource = schema.GroupResource{Resource: "members"}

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

// followMembers keeps the addresses of the other members current, until the term ends. changed may be nil.
func (c *controllerManager) followMembers(
	ctx context.Context, changed func(context.Context, []settings.MemberAddress) error,
) {
	addresses, seen := map[uint64]netip.AddrPort{}, map[uint64]time.Time{}
	var last []settings.MemberAddress
	wait.UntilWithContext(ctx, func(ctx context.Context) {
		members, err := c.api.store.Members(ctx)
		if err != nil {
			return
		}
		var up []settings.MemberAddress
		for _, m := range members {
			if m.ID == c.api.member.id {
				continue
			}
			if address := c.api.member.askAddress(ctx, m.ID); address.IsValid() {
				addresses[m.ID], seen[m.ID] = address, time.Now()
			}
			if time.Since(seen[m.ID]) < addressExpiry {
				up = append(up, settings.MemberAddress{ID: m.ID, Address: addresses[m.ID]})
			}
		}
		if slices.Equal(up, last) {
			return
		}
		err = c.api.keep(up)
		c.leader.Wake("apiserver-keeper", controllers.Key{})
		if err == nil && changed != nil {
			err = changed(ctx, up)
		}
		if err == nil {
			last = up
		}
	}, addressInterval)
}

// addEndpoints adds other members to the Endpoints or EndpointSlice of this one. The Service has a single target
// port, so members on other ports are omitted.
func (a *apiServer) addEndpoints(obj runtime.Object, others []settings.MemberAddress) {
	ips := []string{a.cluster.AdvertiseAddress}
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
