package rest

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"

	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime"

	"kuberow/api/encryption"
	"kuberow/api/kinds"
	"kuberow/api/wire"
	"kuberow/sqlstore"
)

// A request that needs an unreadable row fails with 500, and never with 404. History is different: a row there cannot
// be repaired, so a request for it gets 410, and the client starts over in the present.

// isUnreadable reports whether err is about a row's value, so that repeating the request cannot help.
func isUnreadable(err error) bool {
	return errors.As(err, new(*encryption.Error)) || errors.As(err, new(*wire.CorruptError))
}

// errUnreadableHistory marks the error of a list that reached an unreadable row which has since been replaced.
var errUnreadableHistory = errors.New("the list needs a version that can no longer be read")

// rowError returns the error of a list that cannot read a row.
func (l *lister) rowError(ctx context.Context, kv *sqlstore.KV, cause error) error {
	if !isUnreadable(cause) {
		return cause
	}
	current, exists, err := l.rest.Store.Get(ctx, kv.Key, 0)
	if err != nil || exists && current.ID == kv.ID {
		return cause
	}
	return fmt.Errorf("%w: %w", expired(errUnreadableHistory.Error()+": "+cause.Error()), errUnreadableHistory)
}

// hasUnindexed reports whether the rest of the list's range has Secrets in upstream's form, which the tables label
// and field do not describe. It is called after a read, so that a row which was put just before the read is noticed.
func (l *lister) hasUnindexed(ctx context.Context) (found bool, err error) {
	if !isSecret(l.res) {
		return false, nil
	}
	to := l.to
	if to == "" {
		to = sqlstore.KeyAfter(l.from)
	}
	err = l.rest.Store.Reader().GetContext(ctx, &found,
		`SELECT EXISTS (SELECT 1 FROM live WHERE key >= ? AND key < ? AND resource = '')`, l.from, to)
	return found, err
}

// listReadable returns the selected objects that can be read, and the error of the first row that cannot.
func (r reader) listReadable(ctx context.Context, res *kinds.Resource, namespace string,
	s labels.Selector) (objs []runtime.Object, unreadable error) {
	from := res.Range(namespace)
	q := sqlstore.Query{From: from, To: sqlstore.PrefixEnd(from), Limit: pageRows, Bytes: pageBytes}
	for {
		page, err := r.rest.Store.Range(ctx, q)
		if err != nil {
			return nil, err
		}
		for _, kv := range page.Rows {
			var obj runtime.Object
			if _, err = r.rest.decrypt(&kv); err == nil {
				obj, err = r.rest.objects.Object(&kv, res)
			}
			if err != nil {
				unreadable = cmp.Or(unreadable, err)
			} else if (selector{labels: s}).matches(res, obj) {
				objs = append(objs, obj)
			}
			q.From = sqlstore.KeyAfter(kv.Key)
		}
		if !page.More {
			return objs, unreadable
		}
		q.Revision = page.Revision
	}
}

// deleteIfUnreadable serves a DELETE with ignoreStoreReadErrorWithClusterBreakingPotential, unless the row is absent
// or readable. As upstream, it needs a verb of its own, and skips admission, preconditions and finalizers.
func (c *call) deleteIfUnreadable() (served bool, err error) {
	kv, exists, err := c.rest.Store.Get(c.Ctx, c.key(), 0)
	if err != nil || !exists {
		return false, err
	}
	if _, err := c.decodeRow(kv); err == nil {
		return false, nil
	}
	if err := c.authorize("unsafe-delete-ignore-read-errors"); err != nil {
		return true, err
	}
	last, err := c.lastKnown(kv)
	if err == nil && !c.DryRun {
		_, err = c.remove(&row{kv: kv, obj: last})
	}
	if errors.Is(err, errRetry) {
		return true, c.modified()
	}
	if err != nil {
		return true, err
	}
	return true, c.response().Status(http.StatusOK, c.success(last))
}

// decodeRow decrypts and decodes a stored row, without the cache.
func (c *call) decodeRow(kv sqlstore.KV) (runtime.Object, error) {
	if _, err := c.rest.decrypt(&kv); err != nil {
		return nil, err
	}
	return wire.Decoded(&kv, c.Resource)
}

// lastKnown returns what is known of the object in an unreadable row. If the version before it is readable, the
// deletion releases what that version reserved, such as a Service's address and ports.
func (c *call) lastKnown(kv sqlstore.KV) (runtime.Object, error) {
	if secret := encryption.ParseRow(kv.Value); secret != nil && isSecret(c.Resource) {
		return secret.Secret(), nil
	}
	before, existed, err := c.rest.Store.Get(c.Ctx, kv.Key, kv.ModRevision-1)
	if err == nil && existed {
		if obj, err := c.decodeRow(before); err == nil {
			return obj, nil
		}
	}
	obj := c.Resource.Hub.New()
	m, err := meta.Accessor(obj)
	if err != nil {
		return nil, err
	}
	m.SetNamespace(c.Namespace)
	m.SetName(c.Name)
	return obj, nil
}
