// Package imported keeps the fork of an imported cluster as it was exported, until its user changes something.
package imported

import (
	"context"
	"encoding/json"
	"errors"
	"log/slog"
	"slices"
	"sync/atomic"
	"time"

	"github.com/jmoiron/sqlx"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apiserver/pkg/authentication/user"

	"kuberow/api"
	"kuberow/api/kinds"
	"kuberow/api/rest"
	"kuberow/api/simulate"
	"kuberow/api/wire"
	"kuberow/controllers"
	"kuberow/controllers/kubelet"
	"kuberow/server/settings"
	"kuberow/simulator/podstore"
	"kuberow/sqlstore"
)

const baselineSetting = "import-baseline"

// heldRetry is how often a controller whose deletions are held plans them again.
const heldRetry = 5 * time.Second

// Baseline describes an imported cluster at the first start of its fork. The fork should change only in response to
// its user, although the simulator cannot reproduce the source's containers, and the import may be incomplete.
type Baseline struct {
	Revision      int64       `json:"revision"`
	Nodes         []string    `json:"nodes"`         // including those that only pods name
	MissingOwners []types.UID `json:"missingOwners"` // sorted

	saved     bool
	addresses map[string][]corev1.NodeAddress
	db        *sqlx.DB
	touched   atomic.Bool // see isTouched
}

// Cluster is the running fork.
type Cluster struct {
	API      *api.Server
	Registry *kinds.Registry
	Proposer rest.Proposer
	Pods     *podstore.Store
	Now      func() time.Time
	UID      func() types.UID
	Log      *slog.Logger

	// Complete is true for the fork of a cluster with real nodes. It has no gaps, and may have unreadable objects.
	Complete bool
}

// LoadBaseline reads the baseline of a fork, or computes it.
func LoadBaseline(ctx context.Context, store *sqlstore.Store) (*Baseline, error) {
	db := store.Reader()
	b := &Baseline{Revision: store.Revision(), addresses: map[string][]corev1.NodeAddress{}, db: db}
	text, err := settings.ReadSetting(ctx, db, baselineSetting)
	if err != nil {
		return nil, err
	}
	if text != "" {
		b.saved = true
		return b, json.Unmarshal([]byte(text), b)
	}
	return b, errors.Join(
		db.SelectContext(ctx, &b.Nodes, `SELECT name FROM live WHERE api_group = '' AND resource = 'nodes'
			UNION SELECT value FROM field WHERE name = 'spec.nodeName' AND key LIKE '/registry/pods/%' ORDER BY 1`),
		db.SelectContext(ctx, &b.MissingOwners, `SELECT uid FROM owner EXCEPT SELECT uid FROM live ORDER BY 1`))
}

// HasNodes reports whether the import names any node. b may be nil.
func (b *Baseline) HasNodes() bool { return b != nil && len(b.Nodes) > 0 }

// Addresses returns those that a node had in the source. b may be nil.
func (b *Baseline) Addresses(node string) []corev1.NodeAddress {
	if b == nil {
		return nil
	}
	return b.addresses[node]
}

// Adopt prepares the imported nodes for the kubelet, and saves a new baseline.
func (b *Baseline) Adopt(ctx context.Context, c Cluster) error {
	nodes, err := c.API.Reader().List(ctx, controllers.Nodes, "", nil)
	if errors.As(err, new(*wire.CorruptError)) { // the list has the other nodes
		err = nil
	}
	for _, obj := range nodes {
		node := obj.(*corev1.Node)
		b.addresses[node.Name] = node.Status.Addresses
		if how := failureOf(node); how != "" && !b.saved {
			c.failNode(ctx, node.Name, how)
		}
	}
	if err != nil || b.saved {
		return err
	}
	if !c.Complete {
		if err := c.fillGaps(ctx); err != nil {
			return err
		}
	}
	text, err := json.Marshal(b)
	if err != nil {
		return err
	}
	if err := c.Pods.SetMode(ctx, settings.SimulateReady); err != nil { // real applications would fail simulated probes
		return err
	}
	rows := []sqlstore.Pair{{Name: baselineSetting, Value: string(text)}}
	return c.Pods.Propose(ctx, &sqlstore.PodData{Settings: rows})
}

// failureOf returns the simulated failure that keeps a node as unhealthy as it was, or "".
func failureOf(node *corev1.Node) (how string) {
	pressures := map[corev1.NodeConditionType]string{
		corev1.NodeMemoryPressure: simulate.MemoryPressure, corev1.NodeDiskPressure: simulate.DiskPressure,
		corev1.NodePIDPressure: simulate.PIDPressure,
	}
	for _, c := range node.Status.Conditions {
		switch {
		case c.Type == corev1.NodeReady && c.Status == corev1.ConditionUnknown:
			return simulate.Silent
		case c.Type == corev1.NodeReady && c.Status == corev1.ConditionFalse:
			return simulate.NotReady
		case c.Status == corev1.ConditionTrue && pressures[c.Type] != "":
			how = pressures[c.Type]
		}
	}
	return how
}

func (c Cluster) failNode(ctx context.Context, name, how string) {
	_, err := c.API.Client().Mutate(ctx, kinds.Write{
		User:  &user.DefaultInfo{Name: user.APIServerUser, Groups: []string{user.SystemPrivilegedGroup}},
		Agent: "fork", Resource: controllers.Nodes, Name: name,
		Mutate: func(obj runtime.Object) error {
			metav1.SetMetaDataAnnotation(&obj.(*corev1.Node).ObjectMeta, simulate.NodeFailure, how)
			return nil
		},
	})
	if err != nil {
		c.Log.Warn("a node that was unhealthy in the source will become healthy", "node", name, "error", err)
	}
}

// Restrain hides keys from the controllers that would otherwise rewrite or delete imported objects.
func (b *Baseline) Restrain(all []controllers.Controller) {
	filters := map[string]func(controllers.View, controllers.Key) bool{
		kubelet.Name: b.isUntouchedPod, "garbage-collector-controller": b.lacksOwner,
	}
	for i, c := range all {
		all[i].Step = func(v controllers.View, keys []controllers.Key) controllers.Outcome {
			if hide := filters[c.Name]; hide != nil {
				keys = slices.DeleteFunc(slices.Clone(keys), func(k controllers.Key) bool { return hide(v, k) })
			}
			return b.holdDeletions(v, c.Step(v, keys))
		}
	}
}

// holdDeletions postpones each key whose plan would delete an object or finish a deletion, until the user changes
// something. A dump can be years old or taken in mid-rollout, so evictions and cleanups are often due at once.
func (b *Baseline) holdDeletions(v controllers.View, out controllers.Outcome) controllers.Outcome {
	if b.touched.Load() {
		return out
	}
	held := map[controllers.Key]bool{}
	for _, w := range out.Writes {
		if w.Verb == controllers.Delete || w.Name != "" && isTerminating(v.Get(w.Resource, w.Namespace, w.Name)) {
			held[w.Key] = true
		}
	}
	if len(held) == 0 || b.isTouched(v.Context()) {
		return out
	}
	for key := range held {
		out.RequeueAt(key, v.Now().Add(heldRetry))
	}
	out.Writes = slices.DeleteFunc(out.Writes, func(w controllers.Write) bool { return held[w.Key] })
	return out
}

func isTerminating(obj runtime.Object) bool {
	m, ok := obj.(metav1.Object)
	return ok && m.GetDeletionTimestamp() != nil
}

// isTouched reports whether anything but the control plane has written to the fork, or has moved its clock.
func (b *Baseline) isTouched(ctx context.Context) (touched bool) {
	// The controllers' views may hold every connection. The caller tries again later.
	ctx, cancel := context.WithTimeout(ctx, time.Second)
	defer cancel()
	err := b.db.GetContext(ctx, &touched, `SELECT EXISTS (SELECT * FROM clock_step) OR EXISTS (
		SELECT * FROM request WHERE revision > ? AND step = 0 AND (
			user NOT LIKE 'system:%' OR user = 'system:admin' OR impersonator <> ''
			OR user LIKE 'system:serviceaccount:%' AND user NOT LIKE 'system:serviceaccount:kube-system:%'))`,
		b.Revision)
	if err == nil && touched {
		b.touched.Store(true)
	}
	return b.touched.Load()
}

func (b *Baseline) isUntouchedPod(v controllers.View, k controllers.Key) bool {
	pod, _ := v.Get(controllers.Pods, k.Namespace, k.Name).(*corev1.Pod)
	return pod != nil && pod.DeletionTimestamp == nil && b.isUnchanged(pod)
}

func (b *Baseline) isUnchanged(pod *corev1.Pod) bool {
	revision, err := wire.ParseRevision(pod.ResourceVersion)
	return err == nil && revision <= b.Revision
}

func (b *Baseline) lacksOwner(v controllers.View, k controllers.Key) bool {
	if len(b.MissingOwners) == 0 || v.Registry().Get(k.Resource) == nil {
		return false
	}
	obj, ok := v.Get(k.Resource, k.Namespace, k.Name).(metav1.Object)
	if !ok || obj.GetDeletionTimestamp() != nil {
		return false
	}
	return slices.ContainsFunc(obj.GetOwnerReferences(), func(owner metav1.OwnerReference) bool {
		_, missing := slices.BinarySearch(b.MissingOwners, owner.UID)
		return missing
	})
}
