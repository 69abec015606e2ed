package dynamic

import (
	"context"
	"fmt"
	"maps"
	"net"
	"slices"
	"strings"
	"sync"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/managedfields"
	"k8s.io/apiserver/pkg/admission"
	"k8s.io/apiserver/pkg/authorization/authorizer"
	webhookutil "k8s.io/apiserver/pkg/util/webhook"

	"kuberow/api/auth"
	"kuberow/api/kinds"
	"kuberow/api/traffic"
	"kuberow/api/wire"
	"kuberow/sqlstore"
)

// Config is what the hooks need of the cluster.
type Config struct {
	Source     auth.Source // the store
	Reader     kinds.Reader
	Registry   *kinds.Registry
	Network    Network
	Authorizer authorizer.UnconditionalAuthorizer // for CEL's variable authorizer
	// Namespace gives one as the store has it now, nil when there is none.
	Namespace func(ctx context.Context, name string) (*corev1.Namespace, error)
	// Types gives the schema of a kind, which mutating policies merge by; nil when there is none.
	Types func(schema.GroupVersionKind) managedfields.TypeConverter
}

// Network reaches what runs behind the Services of the cluster: ResolveEndpoint chooses an address, Dial connects to it.
type Network interface {
	webhookutil.ServiceResolver
	Dial(ctx context.Context, network, address string) (net.Conn, error)
}

// Judge decides about a write: it may change the object, or refuse.
type Judge func(ctx context.Context, a admission.Attributes, o admission.ObjectInterfaces) error

// Hooks are the webhooks and policies that the store holds.
type Hooks struct {
	Config
	mirror    *auth.Mirror
	informers map[string]*informer // by the prefix of their keys

	// unreadable has the errors of rows without a readable version, by storage key. Such a row may forbid any write,
	// so none is admitted.
	unreadable map[string]error

	mutatingConfig, validatingConfig     []byte
	mutatingWebhooks, validatingWebhooks func() (Judge, error)
	mutatingPolicies, validatingPolicies func() Judge
}

// reviews are what hooks are not asked about: they answer whoever decides about requests, and a broken hook would lock everybody out.
var reviews = []schema.GroupResource{
	{Group: "authentication.k8s.io", Resource: "selfsubjectreviews"},
	{Group: "authentication.k8s.io", Resource: "tokenreviews"},
	{Group: "authorization.k8s.io", Resource: "localsubjectaccessreviews"},
	{Group: "authorization.k8s.io", Resource: "selfsubjectaccessreviews"},
	{Group: "authorization.k8s.io", Resource: "selfsubjectrulesreviews"},
	{Group: "authorization.k8s.io", Resource: "subjectaccessreviews"},
}

// New reads nothing and compiles nothing yet.
func New(c Config) *Hooks {
	if c.Authorizer != nil {
		c.Authorizer = traffic.RecordAllowed(c.Authorizer)
	}
	h := &Hooks{Config: c, informers: newInformers(), unreadable: map[string]error{}}
	h.mirror = auth.NewMirror(c.Source, h, "/registry/mutating", "/registry/validating")
	h.mutatingWebhooks = sync.OnceValues(h.newMutatingWebhooks)
	h.validatingWebhooks = sync.OnceValues(h.newValidatingWebhooks)
	h.mutatingPolicies = sync.OnceValue(h.newMutatingPolicies)
	h.validatingPolicies = sync.OnceValue(h.newValidatingPolicies)
	return h
}

// Reset implements auth.Owner.
func (h *Hooks) Reset() {
	h.unreadable = map[string]error{}
	for _, i := range h.informers {
		i.reset()
	}
}

// Put implements auth.Owner.
func (h *Hooks) Put(kv *sqlstore.KV) {
	at := strings.LastIndexByte(kv.Key, '/') + 1
	delete(h.unreadable, kv.Key)
	i := h.informers[kv.Key[:at]]
	if i == nil {
		return
	}
	err := i.put(kv.Key[at:], kv)
	if err == nil || !wire.MayBeObject(kv) {
		return
	}
	// As with upstream's informers, the version before an unreadable one stays in force.
	before, readErr := h.Source.Range(context.Background(), sqlstore.Query{From: kv.Key, Revision: kv.ModRevision - 1})
	if readErr != nil || len(before.Rows) == 0 || i.put(kv.Key[at:], &before.Rows[0]) != nil {
		h.unreadable[kv.Key] = err
	}
}

// any brings the hooks up to date, and tells whether there are objects of the kind.
func (h *Hooks) any(ctx context.Context, prefix string) (bool, error) {
	if err := h.mirror.Sync(ctx); err != nil {
		return false, err
	}
	h.mirror.RLock()
	defer h.mirror.RUnlock()
	if len(h.unreadable) > 0 {
		first := slices.Min(slices.Collect(maps.Keys(h.unreadable)))
		return false, apierrors.NewInternalError(
			fmt.Errorf("cannot apply the admission webhooks and policies: %w", h.unreadable[first]))
	}
	return h.informers[prefix].count.Load() > 0, nil
}

// MutatingWebhooks gives who asks them, nil when there are none. So do the three others.
func (h *Hooks) MutatingWebhooks(ctx context.Context) (Judge, error) {
	if some, err := h.any(ctx, mutatingWebhookPrefix); !some || err != nil {
		return nil, err
	}
	return h.mutatingWebhooks()
}

// ValidatingWebhooks is what MutatingWebhooks is.
func (h *Hooks) ValidatingWebhooks(ctx context.Context) (Judge, error) {
	if some, err := h.any(ctx, validatingWebhookPrefix); !some || err != nil {
		return nil, err
	}
	return h.validatingWebhooks()
}

// MutatingPolicies is what MutatingWebhooks is. A policy without a binding does nothing.
func (h *Hooks) MutatingPolicies(ctx context.Context) (Judge, error) {
	if some, err := h.any(ctx, mutatingBindingPrefix); !some || err != nil {
		return nil, err
	}
	return h.mutatingPolicies(), nil
}

// ValidatingPolicies is what MutatingPolicies is.
func (h *Hooks) ValidatingPolicies(ctx context.Context) (Judge, error) {
	if some, err := h.any(ctx, validatingBindingPrefix); !some || err != nil {
		return nil, err
	}
	return h.validatingPolicies(), nil
}
