package nodes

import (
	"context"
	"errors"
	"log/slog"
	"slices"
	"strings"
	"sync"

	networkingv1 "k8s.io/api/networking/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/sets"

	"kuberow/api/kinds"
	"kuberow/api/wire"
	"kuberow/internal/model/netmodel"
	"kuberow/internal/model/netmodel/build"
	"kuberow/sqlstore"
)

// modelSource builds the network model on demand, so a cluster without traffic does not pay for it.
type modelSource struct {
	store    *sqlstore.Store
	reader   kinds.Reader
	registry *kinds.Registry
	log      *slog.Logger

	mu       sync.Mutex
	model    *netmodel.Model // never nil
	revision int64           // model includes every change up to here; 0 before the first build
}

// current returns the model of the newest revision, or the previous model if the store cannot be read.
func (s *modelSource) current(ctx context.Context) *netmodel.Model {
	s.mu.Lock()
	defer s.mu.Unlock()
	revision := s.store.Revision()
	if !s.validAt(ctx, revision) {
		var objects build.Objects
		for _, resource := range build.Resources {
			if s.registry.Get(resource) == nil { // its CRD is not installed
				continue
			}
			list, err := s.list(ctx, resource)
			if err != nil {
				if ctx.Err() == nil {
					s.log.Warn("failed to update the network model", "error", err)
				}
				return s.model
			}
			objects.Add(list...)
		}
		s.model = build.Model(s.model.Addresses, objects)
	}
	s.revision = revision
	return s.model
}

// list omits unreadable objects, so that one of them does not stop all traffic. Omitting a NetworkPolicy would allow
// what it may deny, so a policy that denies everything in its namespace takes its place.
func (s *modelSource) list(ctx context.Context, resource schema.GroupResource) ([]runtime.Object, error) {
	list, err := s.reader.List(ctx, resource, "", nil)
	if !errors.As(err, new(*wire.CorruptError)) {
		return list, err
	}
	if resource != networkingv1.Resource("networkpolicies") {
		return list, nil
	}
	prefix := s.registry.Get(resource).Range("")
	var keys []string
	err = s.store.TableReader().SelectContext(ctx, &keys, `SELECT key FROM live WHERE key >= ? AND key < ? ORDER BY key`,
		prefix, sqlstore.PrefixEnd(prefix))
	readable := sets.New[netmodel.Ref]()
	for _, obj := range list {
		readable.Insert(build.Ref(obj.(*networkingv1.NetworkPolicy)))
	}
	for _, key := range keys {
		namespace, name, _ := strings.Cut(strings.TrimPrefix(key, prefix), "/")
		if !readable.Has(netmodel.Ref{Namespace: namespace, Name: name}) {
			list = append(list, denyAll(namespace, name))
		}
	}
	return list, err
}

func denyAll(namespace, name string) *networkingv1.NetworkPolicy {
	return &networkingv1.NetworkPolicy{
		ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: name},
		Spec: networkingv1.NetworkPolicySpec{
			PolicyTypes: []networkingv1.PolicyType{networkingv1.PolicyTypeIngress, networkingv1.PolicyTypeEgress},
		},
	}
}

// validAt reads one batch of changes. If that does not reach revision, rebuilding is cheaper than reading on.
func (s *modelSource) validAt(ctx context.Context, revision int64) bool {
	if s.revision == 0 || s.revision == revision {
		return s.revision != 0
	}
	changes, err := s.store.Changes(ctx, s.revision, 0)
	if err != nil || len(changes) == 0 || changes[len(changes)-1].ModRevision < revision {
		return false
	}
	return !slices.ContainsFunc(changes, func(c *sqlstore.Change) bool {
		resource := schema.GroupResource{Group: c.Object.Group, Resource: c.Object.Resource}
		if resource.Empty() { // an unreadable value has no resource, but its key does
			return slices.ContainsFunc(build.Resources, func(gr schema.GroupResource) bool {
				served := s.registry.Get(gr)
				return served != nil && strings.HasPrefix(c.Key, served.Range(""))
			})
		}
		return slices.Contains(build.Resources, resource)
	})
}
