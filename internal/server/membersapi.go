package server

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"kuberow/api/rest"
	"kuberow/api/wire"
	"kuberow/raftlog"
	"kuberow/raftlog/peer"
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
	m := Membership{Name: name, ListenPeerURL: at}
	if err := m.validate(); err != nil || name == "" || at == "" {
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
