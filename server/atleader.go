package server

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/http/httputil"
	"net/url"
	"strings"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apiserver/pkg/authentication/user"
	"k8s.io/apiserver/pkg/endpoints/request"

	"kuberow/api/rest"
	"kuberow/api/wire"
	"kuberow/raftlog"
	"kuberow/raftlog/peer"
	"kuberow/server/settings"
	"kuberow/sqlstore"
)

// Any member serves any request. Most of them need the file alone, which this member has. What the leader's kubelet or controllers must
// answer goes to it, over the connection that members have, with the name of the user whom this member let in.

// freshPatience is how long a read waits for a majority of the members.
const freshPatience = 5 * time.Second

// forwarder sends requests to the leader.
type forwarder struct {
	node  *raftlog.Node
	peers *peer.Transport // nil, like fresh, in a single-member cluster
	fresh func(context.Context) error
	lab   bool
}

// freshFor is fresh for a request. In a lab a leader believes in itself: it takes writes without asking whether somebody else leads, and so its log gets
// what nobody will ever commit.
func (f *forwarder) freshFor() func(*http.Request) error {
	if f.fresh == nil {
		return nil
	}
	return func(req *http.Request) error {
		if f.lab && req.Method != http.MethodGet && f.node.Leader() {
			return f.node.AwaitApplied(req.Context()) // a follower may have acknowledged what is committed
		}
		err := f.fresh(req.Context())
		if errors.Is(err, context.DeadlineExceeded) { // without Retry-After: it has been tried long enough, and kubectl would ask ten times before it tells
			return apierrors.NewServiceUnavailable(fmt.Sprintf(
				"no majority of the members responded within %s, so this member may be out of date; "+
					"use resourceVersion=0 to read its local data", freshPatience))
		}
		return err
	}
}

// userHeader carries the user from member to member. Nobody else can reach the listener that believes it.
const userHeader = "Kuberow-User"

// atLeader serves a request where the leader is.
func (f *forwarder) atLeader(local http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if f.peers == nil || f.node.Leader() {
			local.ServeHTTP(w, r)
			return
		}
		if err := f.forward(w, r); err != nil {
			wire.WriteStatus(w, r, rest.StatusOf(err))
		}
	})
}

// whoeverKnows is atLeader for a question that this member answers, too, when there is nobody else to ask: then it says what it believes.
func (f *forwarder) whoeverKnows(local http.Handler) http.Handler {
	leader := f.atLeader(local)
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if f.peers != nil && r.Method == http.MethodGet && f.peers.URL(f.node.Status().Leader) == "" {
			local.ServeHTTP(w, r)
			return
		}
		leader.ServeHTTP(w, r)
	})
}

// aside is the leader while this member cannot write its file, as when its disk is full: it falls behind, and could not answer for what it proposes. Who
// leads may take a moment to find out; when nobody does, the request is refused with what is wrong here.
func (f *forwarder) aside() http.Handler {
	if f.peers == nil || f.node.Status().HeldUp == nil {
		return nil
	}
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		look, end := time.NewTicker(50*time.Millisecond), time.Now().Add(freshPatience)
		defer look.Stop()
		for {
			s := f.node.Status()
			err := s.HeldUp
			if s.Leader != s.Member && f.peers.URL(s.Leader) != "" {
				err = f.forward(w, r)
			} else if err != nil && time.Now().Before(end) && r.Context().Err() == nil {
				<-look.C
				continue
			} else if err == nil { // it can write again, and leads
				err = &sqlstore.Error{Code: sqlstore.CodeNoLeader, Message: "the leader has changed; try again"}
			}
			if err != nil {
				wire.WriteStatus(w, r, rest.StatusOf(err))
			}
			return
		}
	})
}

func (f *forwarder) forward(w http.ResponseWriter, r *http.Request) error {
	address, err := url.Parse(f.peers.URL(f.node.Status().Leader))
	if err != nil || address.Host == "" || r.Header.Get(userHeader) != "" { // no second time: the leadership has just moved
		return apierrors.NewServiceUnavailable("the cluster has no leader; try again")
	}
	who := &user.DefaultInfo{}
	if u, ok := request.UserFrom(r.Context()); ok {
		who = &user.DefaultInfo{Name: u.GetName(), UID: u.GetUID(), Groups: u.GetGroups(), Extra: u.GetExtra()}
	}
	text, err := json.Marshal(who)
	if err != nil {
		return fmt.Errorf("forward request: %w", err)
	}
	proxy := &httputil.ReverseProxy{
		Rewrite: func(p *httputil.ProxyRequest) {
			p.SetURL(address)
			for name := range p.Out.Header {
				if strings.HasPrefix(name, "Impersonate-") { // done already
					p.Out.Header.Del(name)
				}
			}
			p.Out.Header.Set(userHeader, string(text))
		},
		Transport: f.peers.RoundTripper(), FlushInterval: -1,
		ErrorHandler: func(w http.ResponseWriter, r *http.Request, err error) {
			wire.WriteStatus(w, r, apierrors.NewServiceUnavailable(fmt.Sprintf("the leader is unreachable: %v",
				err)).Status())
		},
	}
	proxy.ServeHTTP(w, r)
	return nil
}

// fresh returns when this member has what anybody was told before. It is nil for a server that is alone.
func (m *member) fresh() func(context.Context) error {
	if m.config.Mode != settings.Replicated {
		return nil
	}
	return func(ctx context.Context) error {
		ctx, cancel := context.WithTimeout(ctx, freshPatience)
		defer cancel()
		return m.node.ReadIndex(ctx)
	}
}

// forwarded answers what another member sends.
func (a *apiServer) forwarded(w http.ResponseWriter, r *http.Request) {
	if r.URL.Path == addressPath {
		a.serveAddress(w)
		return
	}
	who := &user.DefaultInfo{}
	if err := json.Unmarshal([]byte(r.Header.Get(userHeader)), who); err != nil {
		http.Error(w, "no user", http.StatusBadRequest)
		return
	}
	a.server.As(who).ServeHTTP(w, r)
}
