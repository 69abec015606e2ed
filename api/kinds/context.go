package kinds

import (
	"context"
	"time"

	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apiserver/pkg/authentication/user"
	"kuberow/api/encryption"
	"kuberow/sqlstore"
)

// Context is one request as the functions of a Strategy and the admission plugins see it.
type Context struct {
	Ctx         context.Context
	User        user.Info
	Agent       string // User-Agent
	Verb        string // create update patch delete deletecollection get list watch
	Resource    *Resource
	Version     *Version // the version the client speaks
	Subresource string
	Namespace   string
	Name        string // of the object (of the parent, for a subresource); "" until generated
	Now         time.Time
	DryRun      bool
	Cause       sqlstore.Cause // for controllers: the change that made them ask
	Reader      Reader
	Client      Client
	Cluster     *Cluster
	Random      func(n int) string // name suffix of n characters; follows the seed in deterministic mode
	UID         func() types.UID

	// Since is the store's revision before the request was let in: whoever allowed it had seen no more than that.
	Since int64

	// Invocation is the same for all requests of one run of a client, such as kubectl or Helm. It is empty if unknown.
	Invocation string

	// Warn adds a Warning header to the answer.
	Warn func(text string)

	// Premises are the decisions about a create that must still hold when it is applied.
	Premises []Premise

	// AfterWrite is called when a create or update has ended, with the object's revision, or 0 if it failed.
	AfterWrite []func(revision int64)
	CountedAt  int64 // see Write
}

// Premise is a decision that rests on a row which others may change. It refuses, or gives the condition that
// goes into the write's transaction. When that condition failed, api/rest has it decide again.
type Premise func() (sqlstore.Compare, error)

// Reader gives decoded hub objects. They are shared: DeepCopy before changing one.
// Get answers a NotFound API error when there is none.
type Reader interface {
	Get(ctx context.Context, gr schema.GroupResource, namespace, name string) (runtime.Object, error)
	// List gives the objects in key order; namespace "" means all; a nil selector selects everything.
	List(ctx context.Context, gr schema.GroupResource, namespace string, selector labels.Selector) ([]runtime.Object, error)
}

// Client writes through the whole pipeline, in the name of a user, without HTTP.
// Each call gives the stored hub object.
type Client interface {
	Create(ctx context.Context, w Write) (runtime.Object, error)
	Update(ctx context.Context, w Write) (runtime.Object, error) // w.Subresource "status" and others as over HTTP
	// Mutate reads, changes with w.Mutate and updates, again when another write came between (optimistic, no
	// precondition but the ones that w.Mutate itself checks).
	Mutate(ctx context.Context, w Write) (runtime.Object, error)
	Delete(ctx context.Context, w Write) (runtime.Object, error)
}

// Write is one write through Client.
type Write struct {
	User        user.Info
	Agent       string // request.agent: deployment-controller
	Manager     string // the field manager; "" when it is called like Agent
	Resource    schema.GroupResource
	Subresource string
	Namespace   string
	Name        string
	Object      runtime.Object // hub object for Create and Update; resourceVersion set makes an Update conditional
	Mutate      func(obj runtime.Object) error
	Patch       bool // Mutate asks as a PATCH does and not as a PUT: RBAC tells them apart, and real controllers adopt by PATCH
	Cause       sqlstore.Cause
	DryRun      bool
	// Apply makes Update a forced server-side apply: Object is a configuration (an Unstructured with the wanted fields
	// alone) of the field manager that Agent names.
	Apply bool
	// Unmanaged makes Mutate's change nobody's: it is not recorded in managedFields.
	Unmanaged bool
	// CountedAt is the revision at which a quota's new usage was counted.
	CountedAt int64
	// SkipAdmission hides the write from webhooks and policies.
	SkipAdmission bool

	// For Delete.
	UID                types.UID // precondition when not ""
	ResourceVersion    string    // precondition when not ""
	GracePeriodSeconds *int64
	Propagation        string // Background, Foreground, Orphan or "" for the kind's default
}

// Cluster is what a kind needs to know of the cluster's settings.
type Cluster struct {
	ServiceCIDRs     []string // --service-cluster-ip-range
	NodePortFirst    int      // --service-node-port-range
	NodePortLast     int
	EventTTL         time.Duration     // --event-ttl
	Issuer           string            // of service account tokens
	ClusterDNS       string            // 10.96.0.10
	ClusterDomain    string            // cluster.local
	CertificateCA    []byte            // PEM of the cluster's CA, what kube-root-ca.crt holds
	Delegation       map[string]string // whom other API servers should believe, what extension-apiserver-authentication holds
	AdvertiseAddress string
	SecurePort       int
	Access           Access // the door: authorizer, RBAC rules, tokens

	Encryption *encryption.Keys // of Secrets at rest; may be nil

	// Override changes the node port range and the event TTL of a running server; may be nil. See Current.
	Override func(*Cluster)
}

// Current returns the settings with Override applied.
func (c *Cluster) Current() *Cluster {
	if c.Override == nil {
		return c
	}
	current := *c
	c.Override(&current)
	return &current
}
