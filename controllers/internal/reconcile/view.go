package reconcile

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"time"

	"github.com/jmoiron/sqlx"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/selection"
	"k8s.io/apimachinery/pkg/types"

	"kuberow/api/kinds"
	"kuberow/sqlstore"
)

// storeView is a View over one read transaction of the store, open for as long
// as a Step runs. SQL finds which rows are meant, through live, label and owner; the
// cache of decoded rows, which the API fills as it writes, turns them into objects: a list of
// a thousand known pods reads their ids only.
//
// Statements run without a context: the driver starts a goroutine for each call that could be cancelled.
// A read that fails is kept in err, and whatever the Step answered is thrown away.
type storeView struct {
	ctx     context.Context
	tx      *sqlx.Tx
	rev     int64
	compact int64
	now     time.Time
	runner  *Runner
	causes  map[Key]sqlstore.Cause
	memo    map[string][]runtime.Object // lists of this view, by question
	err     error

	heartbeats map[Key]heartbeat
}

// view opens a View of now. Close it.
func (r *Runner) view(ctx context.Context, causes map[Key]sqlstore.Cause) (*storeView, error) {
	if err := r.hot.parse(r.cfg.Store.Reader()); err != nil {
		return nil, fmt.Errorf("prepare statements of views: %w", err)
	}
	tx, err := r.cfg.Store.Reader().BeginTxx(context.Background(), &sql.TxOptions{ReadOnly: true})
	if err != nil {
		return nil, fmt.Errorf("open view: %w", err)
	}
	v := &storeView{ctx: ctx, tx: tx, now: r.cfg.Clock.Now(), runner: r, causes: causes, memo: map[string][]runtime.Object{}}
	if err := tx.QueryRowx(`SELECT current_revision, compact_revision FROM store`).Scan(&v.rev, &v.compact); err != nil {
		v.close()
		return nil, fmt.Errorf("open view: %w", err)
	}
	return v, nil
}

// close ends the read transaction; nothing was written in it.
func (v *storeView) close() { _ = v.tx.Rollback() }

func (v *storeView) Context() context.Context   { return v.ctx }
func (v *storeView) Revision() int64            { return v.rev }
func (v *storeView) Now() time.Time             { return v.now }
func (v *storeView) Cluster() *kinds.Cluster    { return v.runner.cfg.Cluster }
func (v *storeView) Cause(k Key) sqlstore.Cause { return v.causes[k] }
func (v *storeView) Random(n int) string        { return v.runner.cfg.Random(n) }
func (v *storeView) Registry() *kinds.Registry  { return v.runner.cfg.Registry }

// fail keeps the first failure.
func (v *storeView) fail(err error) {
	if v.err == nil {
		v.err = err
	}
}

func (v *storeView) Get(gr schema.GroupResource, namespace, name string) runtime.Object {
	res := v.runner.cfg.Registry.Get(gr)
	if res == nil || v.err != nil {
		return nil
	}
	var p position
	err := v.hot(getPosition).Get(&p, res.Key(namespace, name))
	if errors.Is(err, sql.ErrNoRows) {
		return nil
	}
	if err != nil {
		v.fail(fmt.Errorf("get %s %s/%s: %w", gr, namespace, name, err))
		return nil
	}
	objs := v.objects(gr, []position{p})
	if len(objs) == 0 {
		return nil
	}
	return objs[0]
}

func (v *storeView) List(gr schema.GroupResource, namespace string, selector labels.Selector) []runtime.Object {
	if selector == nil {
		selector = labels.Everything()
	}
	question := gr.String() + "\x00" + namespace + "\x00" + selector.String()
	if objs, ok := v.memo[question]; ok {
		return objs
	}
	var objs []runtime.Object
	for _, obj := range v.objects(gr, v.positions(gr, namespace, selector)) {
		if selector.Empty() || selector.Matches(labels.Set(Meta(obj).GetLabels())) {
			objs = append(objs, obj)
		}
	}
	v.memo[question] = objs
	return objs
}

func (v *storeView) Strays(gr schema.GroupResource, namespace string, selector labels.Selector) []runtime.Object {
	question := "stray\x00" + gr.String() + "\x00" + namespace + "\x00" + selector.String()
	if objs, ok := v.memo[question]; ok {
		return objs
	}
	var objs []runtime.Object
	for _, obj := range v.List(gr, namespace, selector) {
		if ControllerOf(Meta(obj)) == nil {
			objs = append(objs, obj)
		}
	}
	v.memo[question] = objs
	return objs
}

// positions finds the rows that a selector may mean: exactly those of the rarest "label = value" that it asks for, or
// all of the range. The caller tests the rest.
func (v *storeView) positions(gr schema.GroupResource, namespace string, selector labels.Selector) []position {
	res := v.runner.cfg.Registry.Get(gr)
	requirements, selectable := selector.Requirements()
	if res == nil || res.Prefix == "" || v.err != nil || !selectable {
		return nil
	}
	from := res.Range(namespace)
	to := sqlstore.PrefixEnd(from)
	var found []position
	var err error
	if asked := oneValues(requirements); len(asked) > 0 {
		rarest := v.rarest(asked, from, to)
		err = v.hot(listLabelled).Select(&found, rarest.name, rarest.value, from, to)
	} else {
		err = v.hot(listPositions).Select(&found, from, to)
	}
	if err != nil {
		v.fail(fmt.Errorf("list %s: %w", gr, err))
	}
	return found
}

// labelValue is a label that a selector wants to have one value.
type labelValue struct{ name, value string }

// oneValues finds them.
func oneValues(requirements labels.Requirements) []labelValue {
	var out []labelValue
	for _, q := range requirements {
		switch q.Operator() {
		case selection.Equals, selection.DoubleEquals, selection.In:
			if q.Values().Len() == 1 {
				out = append(out, labelValue{q.Key(), q.Values().UnsortedList()[0]})
			}
		}
	}
	return out
}

// rarest finds the label that the fewest keys of a range have. It counts no further than needed: a thousand sets whose pods
// share a label and differ in another would each read all pods otherwise.
func (v *storeView) rarest(asked []labelValue, from, to string) labelValue {
	if len(asked) == 1 {
		return asked[0]
	}
	for limit := 16; ; limit *= 16 {
		for _, l := range asked {
			var n int
			if err := v.hot(countLabelled).Get(&n, l.name, l.value, from, to, limit); err != nil {
				v.fail(fmt.Errorf("count keys with label %s=%s: %w", l.name, l.value, err))
				return l
			}
			if n < limit {
				return l
			}
		}
	}
}

func (v *storeView) Owned(gr schema.GroupResource, uid types.UID) []runtime.Object {
	res := v.runner.cfg.Registry.Get(gr)
	if res == nil || uid == "" || v.err != nil {
		return nil
	}
	question := "owner\x00" + gr.String() + "\x00" + string(uid)
	if objs, ok := v.memo[question]; ok {
		return objs
	}
	var found []position
	from := res.Range("")
	if err := v.hot(listOwned).Select(&found, uid, from, sqlstore.PrefixEnd(from)); err != nil {
		v.fail(fmt.Errorf("list %s owned by %s: %w", gr, uid, err))
		return nil
	}
	objs := v.objects(gr, found)
	v.memo[question] = objs
	return objs
}

// Dependents gives every living object that names uid as an owner, of any resource.
func (v *storeView) Dependents(uid types.UID) []Dependent {
	var found []resourcePosition
	if err := v.hot(listDependents).Select(&found, uid); err != nil {
		v.fail(fmt.Errorf("find dependents of %s: %w", uid, err))
		return nil
	}
	var out []Dependent
	for i, obj := range v.mixed(found) {
		if obj != nil {
			out = append(out, Dependent{Resource: found[i].resource(), Object: obj})
		}
	}
	return out
}

// all gives every object of a resource.
func (v *storeView) all(gr schema.GroupResource) []Object {
	res := v.runner.cfg.Registry.Get(gr)
	if res == nil || res.Prefix == "" || v.err != nil {
		return nil
	}
	var found []madeRow
	from := res.Range("")
	if err := v.tx.Select(&found, `
		SELECT l.key, l.id, l.api_group, l.resource, q.revision, q.origin
		FROM live l JOIN kv ON kv.id = l.id JOIN request q ON q.id = kv.request_id
		WHERE l.key >= ? AND l.key < ? ORDER BY l.key`, from, sqlstore.PrefixEnd(from)); err != nil {
		v.fail(fmt.Errorf("list %s: %w", gr, err))
	}
	return v.asChanges(found)
}

// ownedOrEnding gives every object that has an owner or is being deleted.
func (v *storeView) ownedOrEnding() []Object {
	var found []madeRow
	if err := v.tx.Select(&found, `
		SELECT l.key, l.id, l.api_group, l.resource, q.revision, q.origin
		FROM live l JOIN kv ON kv.id = l.id JOIN request q ON q.id = kv.request_id
		WHERE l.uid <> '' AND (l.key IN (SELECT key FROM owner) OR kv.value LIKE '%"deletionTimestamp"%')
		ORDER BY l.key`); err != nil {
		v.fail(fmt.Errorf("find owned objects: %w", err))
		return nil
	}
	return v.asChanges(found)
}

// creation is the request that created an object, as a cause. Compaction keeps it as long as the object lives.
func (v *storeView) creation(gr schema.GroupResource, k Key) (c sqlstore.Cause) {
	res := v.runner.cfg.Registry.Get(gr)
	if res == nil || v.err != nil {
		return c
	}
	err := v.tx.QueryRowx(`
		SELECT q.revision, coalesce((SELECT id FROM kv WHERE key = l.key AND mod_revision = q.revision), 0), q.origin
		FROM live l JOIN request q ON q.id = l.create_request_id WHERE l.key = ?`, res.Key(k.Namespace, k.Name)).Scan(&c.Revision, &c.ID, &c.Origin)
	if err != nil && !errors.Is(err, sql.ErrNoRows) {
		v.fail(fmt.Errorf("find the creation of %s %s/%s: %w", gr, k.Namespace, k.Name, err))
	}
	return c
}
