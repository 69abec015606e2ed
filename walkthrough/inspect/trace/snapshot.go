package trace

import (
	"cmp"
	"context"
	"database/sql"
	"encoding/json"
	"fmt"
	"net/netip"
	"slices"
	"strings"

	"github.com/jmoiron/sqlx"
	corev1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"
	networkingv1 "k8s.io/api/networking/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"kuberow/internal/base/dbfile"
	"kuberow/internal/model/importgaps"
	"kuberow/internal/model/netmodel"
	"kuberow/internal/model/netmodel/build"
)

// A kind is a type of object that a trace reads.
type kind struct {
	name   string // as kubectl prints it
	prefix string // of its keys
	empty  runtime.Object
}

var (
	podKind     = &kind{"pod", "/registry/pods/", &corev1.Pod{}}
	serviceKind = &kind{"service", "/registry/services/specs/", &corev1.Service{}}
	sliceKind   = &kind{"endpointslice", "/registry/endpointslices/", &discoveryv1.EndpointSlice{}}
	policyKind  = &kind{"networkpolicy", "/registry/networkpolicies/", &networkingv1.NetworkPolicy{}}
	ingressKind = &kind{"ingress", "/registry/ingress/", &networkingv1.Ingress{}}
	rangeKind   = &kind{"servicecidr", "/registry/servicecidrs/", &networkingv1.ServiceCIDR{}}

	gatewayKind   = customKind("gateway", build.Gateways)
	httpRouteKind = customKind("httproute", build.HTTPRoutes)

	allKinds = []*kind{
		serviceKind, podKind, sliceKind, policyKind, ingressKind, rangeKind, gatewayKind, httpRouteKind,
		customKind("gatewayclass", build.GatewayClasses), customKind("referencegrant", build.ReferenceGrants),
		{"ingressclass", "/registry/ingressclasses/", &networkingv1.IngressClass{}},
		{"namespace", "/registry/namespaces/", &corev1.Namespace{}},
		{"node", "/registry/minions/", &corev1.Node{}},
	}
)

func customKind(name string, r schema.GroupResource) *kind {
	return &kind{name, "/registry/" + r.Group + "/" + r.Resource + "/", &unstructured.Unstructured{}}
}

// Snapshot is the network at one revision, with the last change of each object.
type Snapshot struct {
	revision int64
	rows     map[string]row // by key, including deleted objects
	objects  build.Objects
	model    *netmodel.Model
	known    *importgaps.Record

	separateNodes netip.Prefix
	portReports   []portReport
	guessesPorts  bool
}

type row struct {
	Key, User, Agent, Command, Verb string
	Revision, Version               int64
	Value                           []byte
	object                          runtime.Object // nil if deleted
}

// Load reads a snapshot. Revision 0 is the newest.
func Load(ctx context.Context, db *sqlx.DB, revision int64) (*Snapshot, error) {
	tx, err := db.BeginTxx(ctx, &sql.TxOptions{ReadOnly: true})
	if err != nil {
		return nil, err
	}
	defer func() { _ = tx.Rollback() }()
	return Read(ctx, tx, revision, nil)
}

// Read is like Load, within a transaction. Given namespaces, it is only good for connections among them, and leaves
// out the pods of the others.
func Read(ctx context.Context, tx *sqlx.Tx, revision int64, namespaces []string) (*Snapshot, error) {
	var oldest, newest int64
	err := tx.QueryRowContext(ctx, `SELECT `+dbfile.OldestRevision+`, current_revision FROM store`).
		Scan(&oldest, &newest)
	if err != nil {
		return nil, err
	}
	s := &Snapshot{revision: cmp.Or(revision, newest), rows: map[string]row{}}
	if s.revision < oldest || s.revision > newest {
		return nil, fmt.Errorf("revision %d is outside the retained history, %d to %d", revision, oldest, newest)
	}
	for _, k := range allKinds {
		for _, prefix := range s.prefixes(k, namespaces) {
			if err := s.load(ctx, tx, k, prefix); err != nil {
				return nil, fmt.Errorf("read revision %d: %w", s.revision, err)
			}
		}
	}
	if err := s.loadPortReports(ctx, tx, namespaces); err != nil {
		return nil, fmt.Errorf("read the Events of simulated pods: %w", err)
	}
	if s.known, err = importgaps.Load(ctx, tx, s.revision); err != nil {
		return nil, err
	}
	if s.separateNodes, err = readNodeRange(ctx, tx); err != nil {
		return nil, fmt.Errorf("read the range of the nodes: %w", err)
	}
	s.SetDomain("cluster.local")
	return s, nil
}

// readNodeRange returns the range of --separate-nodes, which is invalid without that flag.
func readNodeRange(ctx context.Context, tx *sqlx.Tx) (nodes netip.Prefix, err error) {
	var hasSettings bool // early schemas have none
	err = tx.GetContext(ctx, &hasSettings, `SELECT count(*) FROM sqlite_schema WHERE name = 'setting'`)
	if err != nil || !hasSettings {
		return nodes, err
	}
	var text string
	err = tx.GetContext(ctx, &text, `SELECT coalesce(max(json_extract(value, '$.nodes.range')), '')
		FROM setting WHERE name = 'container-runtime' AND json_valid(value)`)
	if err != nil || text == "" {
		return nodes, err
	}
	return netip.ParsePrefix(text)
}

// prefixes returns those of the keys to read. An ExternalName Service can lead to any namespace.
func (s *Snapshot) prefixes(k *kind, namespaces []string) (prefixes []string) {
	isAlias := func(svc *corev1.Service) bool { return svc.Spec.Type == corev1.ServiceTypeExternalName }
	if k != podKind || namespaces == nil || slices.ContainsFunc(s.objects.Services, isAlias) {
		return []string{k.prefix}
	}
	for _, namespace := range append([]string{"kube-system"}, namespaces...) { // for DNS
		prefixes = append(prefixes, k.prefix+namespace+"/")
	}
	slices.Sort(prefixes)
	return slices.Compact(prefixes)
}

func (s *Snapshot) load(ctx context.Context, tx *sqlx.Tx, k *kind, prefix string) error {
	// The controller that publishes an address would hide the author of the spec.
	skipStatus := k == serviceKind || k == ingressKind || k == gatewayKind || k == httpRouteKind
	var rows []row
	err := tx.SelectContext(ctx, &rows, `
		SELECT kv.key, CAST(kv.value AS BLOB) AS value, cited.mod_revision AS revision, cited.version,
		       coalesce(q.user, '') AS user, coalesce(q.agent, '') AS agent, coalesce(q.command, '') AS command,
		       coalesce(q.verb, '') AS verb
		FROM (SELECT key, max(mod_revision) AS mod_revision FROM kv
		      WHERE key >= ?1 AND key < ?1 || '~' AND mod_revision <= ?2 GROUP BY key)
		JOIN kv USING (key, mod_revision)
		JOIN kv AS cited ON cited.id = coalesce((
			SELECT old.id FROM kv AS old JOIN request ON request.id = old.request_id
			WHERE ?3 AND kv.version > 0 AND old.key = kv.key AND old.mod_revision BETWEEN kv.create_revision AND ?2
			  AND request.path NOT LIKE '%/namespaces/%/%/%/status'
			ORDER BY old.mod_revision DESC LIMIT 1), kv.id)
		LEFT JOIN request AS q ON q.id = cited.request_id
		ORDER BY kv.key`, prefix, s.revision, skipStatus)
	if err != nil {
		return err
	}
	for _, r := range rows {
		if r.Version > 0 {
			r.object = k.empty.DeepCopyObject()
			if err := json.Unmarshal(r.Value, r.object); err != nil {
				return fmt.Errorf("decode %s: %w", r.Key, err)
			}
			s.objects.Add(r.object)
		}
		r.Value = nil
		s.rows[r.Key] = r
	}
	return nil
}

// SetDomain sets the cluster's DNS domain. The default is cluster.local.
func (s *Snapshot) SetDomain(domain string) {
	if s.model != nil && s.model.Addresses.Domain == domain {
		return
	}
	var services netip.Prefix
	if c, ok := s.rows[rangeKind.prefix+"kubernetes"].object.(*networkingv1.ServiceCIDR); ok && len(c.Spec.CIDRs) > 0 {
		services, _ = netip.ParsePrefix(c.Spec.CIDRs[0])
	}
	addresses := netmodel.NewAddresses(domain, services, s.nodeAddress())
	addresses.SeparateNodes = s.separateNodes
	s.model = build.Model(addresses, s.objects)
}

// nodeAddress returns the API server's advertised address, which the virtual nodes share. Users can add other Nodes.
func (s *Snapshot) nodeAddress() (addr netip.Addr) {
	slice, ok := s.rows[sliceKind.prefix+"default/kubernetes"].object.(*discoveryv1.EndpointSlice)
	if ok && len(slice.Endpoints) > 0 && len(slice.Endpoints[0].Addresses) > 0 {
		addr, _ = netip.ParseAddr(slice.Endpoints[0].Addresses[0])
	}
	return addr
}

func (s *Snapshot) row(k *kind, ref netmodel.Ref) row { return s.rows[k.prefix+ref.String()] }

func (s *Snapshot) pod(ref netmodel.Ref) *corev1.Pod {
	pod, _ := s.row(podKind, ref).object.(*corev1.Pod)
	return pod
}

func (s *Snapshot) service(ref netmodel.Ref) *corev1.Service {
	svc, _ := s.row(serviceKind, ref).object.(*corev1.Service)
	return svc
}

// change describes who wrote the row, and when.
func (r row) change() string {
	if r.Verb == "import" {
		return "imported"
	}
	verb := "changed"
	switch r.Version {
	case 0:
		verb = "deleted"
	case 1:
		verb = "created"
	}
	text := fmt.Sprintf("%s at revision %d", verb, r.Revision)
	agent, _, external := strings.Cut(r.Agent, "/") // built-in controllers send no version
	switch {
	case r.User == "": // the request has been compacted
		return text
	case agent == "" && r.Command == "":
		return text + " by " + r.User
	case strings.HasPrefix(r.User, "system:") && !external:
		return text + " by " + agent
	}
	return text + " by " + r.User + " with " + cmp.Or(r.Command, agent)
}
