package aggregation

import (
	"context"
	"crypto/tls"
	"encoding/json"
	"log/slog"
	"net"
	"net/url"
	"reflect"
	"slices"
	"strings"
	"sync"

	apidiscoveryv2 "k8s.io/api/apidiscovery/v2"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	apiregistrationv1 "k8s.io/kube-aggregator/pkg/apis/apiregistration/v1"
	"k8s.io/kube-aggregator/pkg/apis/apiregistration/v1/helper"

	"kuberow/api/discovery"
	"kuberow/internal/model/addons"
	"kuberow/sqlstore"
)

// prefix is where the APIServices are.
const prefix = "/registry/apiregistration.k8s.io/apiservices/"

// Network reaches what runs behind the Services of the cluster: ResolveEndpoint chooses an address, Dial connects to it.
type Network interface {
	ResolveEndpoint(namespace, name string, port int32) (*url.URL, error)
	Dial(ctx context.Context, network, address string) (net.Conn, error)
}

// Options are what an Aggregator is made of. Without a Network no other server is ever reached.
type Options struct {
	Store       *sqlstore.Store
	Network     Network
	Certificate tls.Certificate // by which other servers know that they can believe this one
	Logger      *slog.Logger
}

// Aggregator knows who serves which group version.
type Aggregator struct {
	Options

	mu      sync.RWMutex       // guards the rest, and the fields of members that say so
	members map[string]*member // by the name of the APIService
	others  int                // of the members, how many are other servers
	epoch   int64              // moves with every change that discovery shows
}

// member is an APIService: a group version, and who serves it.
type member struct {
	*Aggregator
	name   string
	spec   apiregistrationv1.APIServiceSpec
	server *server // nil for this one

	// Guarded by mu.
	available bool                                  // what its condition says
	resources []apidiscoveryv2.APIResourceDiscovery // what the server said when it was last asked
	asked     bool                                  // and answered
	standIn   string                                // the condition's message, if the server is a simulated pod

	documents documents
}

// Follow knows the APIServices of a store from now on.
func Follow(ctx context.Context, o Options) (*Aggregator, error) {
	a := &Aggregator{Options: o, members: map[string]*member{}}
	return a, o.Store.Follow(ctx, prefix, a.changed)
}

// changed takes an APIService's new row.
func (a *Aggregator) changed(kv *sqlstore.KV) {
	name := strings.TrimPrefix(kv.Key, prefix)
	var s apiregistrationv1.APIService
	if kv.Version != 0 {
		if err := json.Unmarshal(kv.Value, &s); err != nil {
			a.Logger.Error("cannot read APIService; keeping the previous route", "apiservice", name, "error", err)
			return
		}
	}
	if addons.Substituted(&s) {
		s.Spec.Service = nil
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	old := a.members[name]
	a.epoch++
	if old != nil && kv.Version != 0 && reflect.DeepEqual(old.spec, s.Spec) {
		old.readCondition(&s)
		return
	}
	if old != nil {
		delete(a.members, name)
		if old.server != nil {
			a.others--
			old.server.transport.CloseIdleConnections()
		}
	}
	if kv.Version == 0 {
		return
	}
	m := &member{Aggregator: a, name: name, spec: s.Spec}
	m.readCondition(&s)
	// The core group and that of the APIServices themselves stay here: nobody could take it back.
	if s.Spec.Service != nil && s.Spec.Group != "" && s.Spec.Group != apiregistrationv1.GroupName {
		m.server = a.newServer(&s)
		a.others++
	}
	a.members[name] = m
}

// readCondition copies the condition Available. The caller holds mu.
func (m *member) readCondition(s *apiregistrationv1.APIService) {
	m.available, m.standIn = helper.IsAPIServiceConditionTrue(s, apiregistrationv1.Available), ""
	c := helper.GetAPIServiceConditionByType(s, apiregistrationv1.Available)
	if c != nil && strings.Contains(c.Message, addons.NoServer) {
		m.standIn = c.Message
	}
}

// standInError explains why a simulated pod does not serve the API. It is nil for any other server.
func (m *member) standInError() *apierrors.StatusError {
	m.mu.RLock()
	defer m.mu.RUnlock()
	if m.standIn == "" {
		return nil
	}
	return apierrors.NewServiceUnavailable("APIService " + m.name + " is not available: " + m.standIn)
}

// member finds the other server that an APIService names; nil when there is none.
func (a *Aggregator) member(name string) *member {
	a.mu.RLock()
	defer a.mu.RUnlock()
	if m := a.members[name]; m != nil && m.server != nil {
		return m
	}
	return nil
}

// any tells whether there is another server at all; most clusters have none, and every request asks.
func (a *Aggregator) any() bool {
	a.mu.RLock()
	defer a.mu.RUnlock()
	return a.others > 0
}

// otherMembers are those that other servers serve, the most important first.
func (a *Aggregator) otherMembers() []*member {
	a.mu.RLock()
	defer a.mu.RUnlock()
	if a.others == 0 {
		return nil
	}
	var out []*member
	for _, m := range a.members {
		if m.server != nil {
			out = append(out, m)
		}
	}
	slices.SortFunc(out, func(x, y *member) int {
		if x.spec.GroupPriorityMinimum != y.spec.GroupPriorityMinimum {
			return int(y.spec.GroupPriorityMinimum - x.spec.GroupPriorityMinimum)
		}
		return strings.Compare(x.name, y.name)
	})
	return out
}

// Epoch implements discovery.Others.
func (a *Aggregator) Epoch() int64 {
	a.mu.RLock()
	defer a.mu.RUnlock()
	return a.epoch
}

// Versions implements discovery.Others. A server that does not answer has its version in the list, marked as stale and without resources.
func (a *Aggregator) Versions() []discovery.Version {
	a.mu.RLock()
	defer a.mu.RUnlock()
	if a.others == 0 {
		return nil
	}
	var out []discovery.Version
	for _, m := range a.members {
		v := discovery.Version{Group: m.spec.Group, Version: m.spec.Version, GroupPriority: m.spec.GroupPriorityMinimum, VersionPriority: m.spec.VersionPriority}
		if m.server != nil {
			v.Elsewhere = &apidiscoveryv2.APIVersionDiscovery{Version: m.spec.Version, Freshness: apidiscoveryv2.DiscoveryFreshnessStale}
			if m.serves() {
				v.Elsewhere.Resources, v.Elsewhere.Freshness = m.resources, apidiscoveryv2.DiscoveryFreshnessCurrent
			}
		}
		out = append(out, v)
	}
	return out
}

// serves tells whether requests are answered. The caller holds mu.
func (m *member) serves() bool { return m.available && m.asked }
