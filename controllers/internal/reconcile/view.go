package reconcile

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/jmoiron/sqlx"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/selection"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/rand"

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
	endTurn func()
	rev     int64
	compact int64 // every later change can be read
	oldest  int64 // every later change but heartbeats can be a cause
	now     time.Time
	runner  *Runner
	causes  map[Key]sqlstore.Cause
	memo    map[string]reading // lists of this view, by question
	got     map[string]reading // its gets, by storage key
	err     error

	heartbeats map[Key]heartbeat
	listings   map[Resource]listing // see initial.go
	indexes    map[any]any          // the loop's; nil outside a Step
	limitsPlan bool                 // see backlog.go

	known    *unindexedRows // at rev or before
	met      []*Unreadable  // all that were read
	blocker  *Unreadable    // the first on which the current plan depends
	waits    []wait         // see Warn
	firstGet Key            // usually the object that the step's key names

	neverUpdated map[int64]bool       // listed objects, by kv.id; see markListed
	undone       map[string]undoneRow // nil unless this is the view of a trial
}

// view opens a View of now. Close it.
func (r *Runner) view(ctx context.Context, causes map[Key]sqlstore.Cause) (*storeView, error) {
	if err := r.hot.parse(r.cfg.Store.Reader()); err != nil {
		return nil, fmt.Errorf("prepare statements of views: %w", err)
	}
	endTurn := r.awaitTurn()
	known := r.unindexed.Load() // before the transaction begins, so that it is not newer
	tx, err := r.cfg.Store.Reader().BeginTxx(context.Background(), &sql.TxOptions{ReadOnly: true})
	if err != nil {
		endTurn()
		return nil, fmt.Errorf("open view: %w", err)
	}
	v := &storeView{tx: tx, now: r.cfg.Clock.Now(), runner: r, causes: causes, memo: map[string]reading{}, known: known}
	v.got = map[string]reading{}
	v.endTurn = endTurn
	v.ctx = context.WithValue(ctx, storeViewKey{}, v)
	err = v.hot(getRevisions).QueryRow().Scan(&v.rev, &v.compact, &v.oldest)
	if err == nil { // SQL shows a commit a moment before admission knows it, which would reject what the step plans
		err = r.cfg.Store.Wait(ctx, v.rev-1)
	}
	if err != nil {
		v.close()
		return nil, fmt.Errorf("open view: %w", err)
	}
	return v, nil
}

// close ends the read transaction; nothing was written in it.
func (v *storeView) close() {
	_ = v.tx.Rollback()
	v.endTurn()
}

func (v *storeView) Context() context.Context   { return v.ctx }
func (v *storeView) Revision() int64            { return v.rev }
func (v *storeView) Now() time.Time             { return v.now }
func (v *storeView) Cluster() *kinds.Cluster    { return v.runner.cfg.Cluster }
func (v *storeView) Cause(k Key) sqlstore.Cause { return v.causes[k] }
func (v *storeView) Registry() *kinds.Registry  { return v.runner.cfg.Registry }

func (v *storeView) Random(n int) string {
	if v.undone != nil { // a trial must not change the names in a deterministic cluster
		return rand.String(n)
	}
	return v.runner.cfg.Random(n)
}

// fail keeps the first failure.
func (v *storeView) fail(err error) {
	if v.err == nil {
		v.err = err
	}
}

// use returns the objects of a reading, and blocks the plan if any are missing.
func (v *storeView) use(r reading) []runtime.Object {
	v.block(r.unreadable)
	return r.objs
}

func (v *storeView) Get(gr schema.GroupResource, namespace, name string) runtime.Object {
	if v.firstGet.Resource.Empty() {
		v.firstGet = Key{Resource: gr, Namespace: namespace, Name: name}
	}
	found := v.get(gr, namespace, name)
	v.block(found.unreadable)
	return found.first()
}

func (v *storeView) get(gr schema.GroupResource, namespace, name string) reading {
	res := v.runner.cfg.Registry.Get(gr)
	if res == nil || v.err != nil {
		return reading{}
	}
	p := position{Key: res.Key(namespace, name)}
	if found, ok := v.got[p.Key]; ok {
		return found
	}
	err := v.hot(getID).QueryRow(p.Key).Scan(&p.ID)
	if errors.Is(err, sql.ErrNoRows) {
		return reading{}
	}
	if err != nil {
		v.fail(fmt.Errorf("get %s %s/%s: %w", gr, namespace, name, err))
		return reading{}
	}
	v.got[p.Key] = v.read(gr, []position{p})
	return v.got[p.Key]
}

func (v *storeView) List(gr schema.GroupResource, namespace string, selector labels.Selector) []runtime.Object {
	return v.use(v.list(gr, namespace, selector))
}

func (v *storeView) list(gr schema.GroupResource, namespace string, selector labels.Selector) reading {
	if selector == nil {
		selector = labels.Everything()
	}
	question := gr.String() + "\x00" + namespace + "\x00" + selector.String()
	if found, ok := v.memo[question]; ok {
		return found
	}
	found := v.read(gr, v.positions(gr, namespace, selector))
	if !selector.Empty() {
		found = v.filter(found, func(m metav1.Object) bool { return selector.Matches(labels.Set(m.GetLabels())) })
	}
	v.memo[question] = found
	return found
}

func (v *storeView) Strays(gr schema.GroupResource, namespace string, selector labels.Selector) []runtime.Object {
	question := "stray\x00" + gr.String() + "\x00" + namespace + "\x00" + selector.String()
	found, ok := v.memo[question]
	if !ok {
		found = v.filter(v.list(gr, namespace, selector), func(m metav1.Object) bool { return ControllerOf(m) == nil })
		v.memo[question] = found
	}
	return v.use(found)
}

// filter keeps the objects whose metadata matches, and the unreadable rows that may.
func (v *storeView) filter(all reading, matches func(metav1.Object) bool) (kept reading) {
	for _, obj := range all.objs {
		if matches(Meta(obj)) {
			kept.objs = append(kept.objs, obj)
		}
	}
	for _, row := range all.unreadable {
		if m := v.lastMetadata(row); m == nil || matches(m) {
			kept.unreadable = append(kept.unreadable, row)
		}
	}
	return kept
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
		if unindexed := v.unindexed(from); len(unindexed) > 0 {
			found = merge(found, unindexed)
		}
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
	if owned, ok := v.memo[question]; ok {
		return v.use(owned)
	}
	var found []position
	from := res.Range("")
	if err := v.hot(listOwned).Select(&found, uid, from, sqlstore.PrefixEnd(from)); err != nil {
		v.fail(fmt.Errorf("list %s owned by %s: %w", gr, uid, err))
		return nil
	}
	var owned reading
	if unindexed := v.unindexed(from); len(unindexed) > 0 {
		owned = v.ownedBy(uid, v.read(gr, merge(found, unindexed)))
	} else {
		owned = v.read(gr, found)
	}
	v.memo[question] = owned
	return v.use(owned)
}

// ownedBy keeps the objects that name an owner, and the unreadable rows that may.
func (v *storeView) ownedBy(uid types.UID, all reading) reading {
	if len(all.unreadable) > 0 {
		var namespace string // stays empty if the owner is cluster-scoped or gone
		err := v.tx.Get(&namespace, `SELECT namespace FROM live WHERE uid = ? AND uid <> ''`, uid)
		if err != nil && !errors.Is(err, sql.ErrNoRows) {
			v.fail(fmt.Errorf("find the owner %s: %w", uid, err))
		}
		elsewhere := func(row *Unreadable) bool { return namespace != "" && row.Namespace != namespace }
		all.unreadable = slices.DeleteFunc(slices.Clone(all.unreadable), elsewhere)
	}
	return v.filter(all, func(m metav1.Object) bool {
		return slices.ContainsFunc(m.GetOwnerReferences(), func(r metav1.OwnerReference) bool { return r.UID == uid })
	})
}

// Dependents gives every living object that names uid as an owner, of any resource.
func (v *storeView) Dependents(uid types.UID) []Dependent {
	dependents, unreadable := v.dependents(uid)
	v.block(unreadable)
	return dependents
}

func (v *storeView) dependents(uid types.UID) (dependents []Dependent, unreadable []*Unreadable) {
	var found []resourcePosition
	if err := v.hot(listDependents).Select(&found, uid); err != nil {
		v.fail(fmt.Errorf("find dependents of %s: %w", uid, err))
		return nil, nil
	}
	objs, unreadable := v.mixed(found)
	for i, obj := range objs {
		if obj != nil {
			dependents = append(dependents, Dependent{Resource: found[i].resource(), Object: obj})
		}
	}
	if len(v.unindexed("/registry/")) == 0 {
		return dependents, unreadable
	}
	for _, res := range v.Registry().All() {
		gr := res.GroupResource()
		rows := v.unindexed(res.Range(""))
		if res.Prefix == "" || len(rows) == 0 || resourceOfKey(v.Registry(), rows[0].Key) != gr {
			continue
		}
		question := "unindexed\x00" + gr.String()
		if _, ok := v.memo[question]; !ok {
			v.memo[question] = v.read(gr, rows)
		}
		owned := v.ownedBy(uid, v.memo[question])
		for _, obj := range owned.objs {
			dependents = append(dependents, Dependent{Resource: gr, Object: obj})
		}
		unreadable = append(unreadable, owned.unreadable...)
	}
	return dependents, unreadable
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
