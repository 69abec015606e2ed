package rest

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/runtime"

	"kuberow/api/kinds"
	"kuberow/api/rest/internal/causes"
	"kuberow/api/rest/internal/fields"
	"kuberow/sqlstore"
)

// Storage access for the verbs: reading a row and proposing a transaction.

// row is an object as it stands in the store, or as a dry run would have left it.
type row struct {
	kv  sqlstore.KV    // ID is 0 for a dry run
	obj runtime.Object // shared, without managedFields; in the working version if read, the hub if just written

	stale bool // not encrypted as the configuration now asks, so an update rewrites it even without a change
}

// complete gives a copy of the row's object with its managedFields. The copy
// is as deep as is needed to set them without touching the shared object. A nil row gives nil.
func (r *row) complete() runtime.Object {
	if r == nil {
		return nil
	}
	live := fields.Shallow(r.obj)
	if m, err := meta.Accessor(live); err == nil {
		m.SetManagedFields(fields.Stored(&r.kv))
	}
	return live
}

// errRetry reports that another write invalidated a condition of the transaction. The verb's loop starts over.
var errRetry = errors.New("a concurrent write was applied first")

// maxRounds bounds the attempts of one write under contention.
const maxRounds = 100

// read returns the current row of a key, as it is stored.
func (r *REST) read(ctx context.Context, res *kinds.Resource, key string) (sqlstore.KV, bool, error) {
	defer r.observe("get", res, time.Now())
	return r.Store.Get(ctx, key, 0)
}

// current returns the op's object in the working version, or nil if it does not exist.
func (o *op) current() (*row, error) {
	kv, there, err := o.rest.read(o.Ctx, o.Resource, o.key())
	if err != nil || !there {
		return nil, err
	}
	stale, err := o.rest.decrypt(&kv)
	if err != nil {
		return nil, err
	}
	obj, err := o.fromStorage(&kv)
	if s := o.Resource.Strategy; err == nil && s != nil && s.LacksDefault != nil && s.LacksDefault(obj) {
		obj = obj.DeepCopyObject()
		s.Default(obj)
	}
	return &row{kv: kv, obj: obj, stale: stale}, err
}

// observe tells how long the store took, since start.
func (r *REST) observe(operation string, res *kinds.Resource, start time.Time) {
	if r.Observe != nil {
		r.Observe(operation, res.GroupResource(), time.Since(start))
	}
}

// propose sends a transaction through the log. It replaces old with obj, either of which may be nil.
func (o *op) propose(t *sqlstore.Txn, old, obj runtime.Object) (*sqlstore.Result, error) {
	cmd := &sqlstore.Command{Request: o.request(), Txn: t, Background: o.patient}
	if client, ok := o.outsideClient(); ok {
		cmd.Request.Cause = o.rest.causes.Infer(o.Ctx, client,
			causes.Write{Kind: o.Resource.Kind, Verb: o.Verb, Subresource: o.Subresource, Old: old, New: obj})
	}
	start := time.Now()
	res, err := o.submit(cmd)
	o.rest.observe(storeOperation(t), o.Resource, start)
	if err == nil {
		err = res.Err
	}
	if err == nil && len(res.Rows) > 0 && res.Rows[0].ModRevision != 0 {
		o.wrote(res.Rows[0].ModRevision, cmp.Or(cmd.Request.Cause.Origin, cmd.Request.Origin))
		if cmd.Request.Cause.Revision == 0 {
			o.line.run.wrote(o.rest.Clock(), o.line.user, o.line.agent, res.Rows[0].ModRevision)
		}
	}
	if lease := t.Then[0].Lease; lease != 0 && sqlstore.CodeOf(err) == sqlstore.CodeNotFound {
		o.rest.leases.forget(lease)
		return nil, apierrors.NewServerTimeout(o.groupResource(), o.Verb, 1)
	}
	return res, err
}

// outsideClient identifies the sender of an HTTP request, unless it is a person's command.
func (o *op) outsideClient() (causes.Client, bool) {
	if o.line.user == "" || o.line.command != "" {
		return causes.Client{}, false
	}
	return causes.Identify(o.line.user, o.Agent)
}

// storeOperation names what a transaction does to its first key. Its first condition is that key's revision, which is
// 0 for a key that must not exist yet.
func storeOperation(t *sqlstore.Txn) string {
	switch {
	case t.Then[0].Type == sqlstore.OpDelete:
		return "delete"
	case t.Compare[0].Int == 0:
		return "create"
	}
	return "update"
}

// request is the row of table request that the write will point at.
func (o *op) request() sqlstore.Request {
	name := ""
	if o.User != nil {
		name = o.User.GetName()
	}
	now := o.rest.Clock()
	q := sqlstore.Request{
		At: now.UnixNano(), User: name, Impersonator: o.line.impersonator, Agent: o.Agent, Command: o.line.command, Session: o.line.session,
		Verb: o.Verb, Path: o.path, Cause: o.Cause,
		Origin: cmp.Or(o.rest.origins.of(&o.line), o.line.run.originAt(now, o.line.user, o.line.agent)),
	}
	if o.Cause.Reason != "" {
		q.Session = reasonPrefix + o.Cause.Reason
	}
	return q
}

// written turns the row that a transaction wrote first into the answer.
func (o *op) written(res *sqlstore.Result, obj runtime.Object) row {
	kv := res.Rows[0]
	if m, err := meta.Accessor(obj); err == nil {
		m.SetResourceVersion(fmt.Sprint(kv.ModRevision))
	}
	o.rest.objects.Put(&kv, o.Resource, obj)
	return row{kv: kv, obj: obj}
}

// unwritten is the answer of a dry run.
func unwritten(op sqlstore.Op, revision int64, obj runtime.Object) row {
	if m, err := meta.Accessor(obj); err == nil && revision != 0 {
		m.SetResourceVersion(fmt.Sprint(revision))
	}
	return row{kv: sqlstore.KV{Key: op.Key, Value: op.Value, ManagedFields: op.ManagedFields, ModRevision: revision}, obj: obj}
}

// unchanged tells whether writing op would leave the row as it is.
func unchanged(op *sqlstore.Op, kv *sqlstore.KV) bool {
	return bytes.Equal(op.Value, kv.Value) && bytes.Equal(op.ManagedFields, kv.ManagedFields)
}
