package admission

import (
	"errors"
	"sync"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"
)

// A charge is stored before its object. A recount from a snapshot between the two would drop the charge, and let the
// quota admit one object too many. So this member remembers its charges, and rejects such a recount as a conflict.

// charges holds the recent charges of each quota.
type charges struct {
	mu      sync.Mutex
	byQuota map[types.NamespacedName]pendingCharges
}

type pendingCharges struct {
	inFlight int
	written  int64 // the revision of the latest object
}

// begin must precede the charge. A recount that has already passed then conflicts with the charge's own write.
func (c *charges) begin(a *Attributes, quota string) {
	key := types.NamespacedName{Namespace: a.Namespace, Name: quota}
	c.add(key, 1, 0)
	a.AfterWrite = append(a.AfterWrite, func(revision int64) { c.add(key, -1, revision) })
}

func (c *charges) add(key types.NamespacedName, inFlight int, written int64) {
	c.mu.Lock()
	defer c.mu.Unlock()
	old := c.byQuota[key]
	c.byQuota[key] = pendingCharges{inFlight: old.inFlight + inFlight, written: max(old.written, written)}
}

// admit checks a write to a quota.
func (c *charges) admit(a *Attributes) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	key := types.NamespacedName{Namespace: a.Namespace, Name: a.Name}
	pending := c.byQuota[key]
	if a.CountedAt != 0 && (pending.inFlight > 0 || pending.written > a.CountedAt) {
		return apierrors.NewConflict(a.Resource.GroupResource(), a.Name,
			errors.New("its usage was counted before a charged object was stored"))
	}
	if isDeletion := a.Object == nil; isDeletion && !a.DryRun && pending.inFlight == 0 {
		delete(c.byQuota, key)
	}
	return nil
}
