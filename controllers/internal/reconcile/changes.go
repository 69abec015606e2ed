package reconcile

import (
	"context"
	"encoding/json"
	"fmt"
	"sort"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"kuberow/sqlstore"
)

// From changes to keys: what the loop does first. At the first pass, and when
// the changes that it has not read were compacted away, every living object is taken for a change.

// changesAtOnce is how many changes one read of the store may give.
const changesAtOnce = 1000

// readChanges maps what happened since the last pass to keys.
func (l *loop) readChanges(ctx context.Context) (bool, error) {
	if err := l.recheck(ctx); err != nil {
		return false, err
	}
	if !l.listed {
		return true, l.list(ctx)
	}
	read, err := l.mapChanges(ctx)
	if err != nil || !l.blocked.resync {
		return read, err
	}
	_, err = l.markAll(ctx) // the position stays: a deletion after it must still be mapped
	return true, err
}

// mapChanges reads the changes after the loop's position.
func (l *loop) mapChanges(ctx context.Context) (bool, error) {
	read := false
	var v *storeView
	defer func() {
		if v != nil {
			l.watch(v.met...)
			v.close()
		}
	}()
	for l.after < l.r.cfg.Store.Revision() {
		changes, err := l.r.cfg.Store.Changes(ctx, l.after, changesAtOnce)
		if sqlstore.CodeOf(err) == sqlstore.CodeCompacted {
			return true, l.list(ctx)
		}
		if err != nil {
			return read, fmt.Errorf("read changes after %d: %w", l.after, err)
		}
		if len(changes) == 0 {
			break
		}
		for _, c := range changes {
			if l.blocked.rows[c.Key] != nil {
				l.blocked.resync = true
			}
			gr := l.resourceOf(c)
			keysOf := l.keysOf(gr)
			own := l.own[c.ModRevision]
			if keysOf == nil {
				continue
			}
			if v == nil {
				if v, err = l.r.view(ctx, nil); err != nil {
					return read, err
				}
			}
			if obj, ok := l.object(v, gr, c); ok {
				l.noteHeartbeat(obj)
				keys := l.ask(keysOf, v, obj)
				if c.ModRevision > l.readAheadTo {
					l.noteTriggers(keys, obj, own)
				}
				l.mark(keys, obj, own)
			}
		}
		if v != nil && v.err != nil { // keys may be missing, so these changes are read again
			return read, v.err
		}
		l.after = changes[len(changes)-1].ModRevision
		read = true
	}
	for rev := range l.own {
		if rev <= l.after {
			delete(l.own, rev)
		}
	}
	return read, nil
}

// keysOf is the function that maps changes of a resource, nil when they do not matter.
func (l *loop) keysOf(gr schema.GroupResource) KeysFunc {
	if f := l.c.Keys[gr]; f != nil {
		return f
	}
	if gr.Resource == "" { // a key that holds no object
		return nil
	}
	return l.c.Any
}

// ask calls a function of Keys. A panic of it costs this one change, not the server.
func (l *loop) ask(keysOf KeysFunc, v View, o Object) (keys []Key) {
	defer func() {
		if p := recover(); p != nil {
			l.r.cfg.Logger.Error("controller panicked while mapping a change to keys", "controller", l.c.Name, "resource", o.Resource, "revision", o.Cause.Revision, "panic", p, "stack", stack())
		}
	}()
	return keysOf(v, o)
}

// object decodes a change. One that makes a row unreadable has no object: the row is not gone. When the row is repaired
// or deleted, Prev is its last readable version, as if the unreadable ones had not been written.
func (l *loop) object(v *storeView, gr schema.GroupResource, c *sqlstore.Change) (Object, bool) {
	o := Object{Resource: gr, Cause: c.Cause(), User: c.User}
	var err error
	if c.Version != 0 {
		if o.Now, err = l.decodeChange(gr, &c.KV); err != nil {
			l.watch(l.r.unreadable(gr, position{c.Key, c.ID}, err))
		}
		if o.Now == nil {
			return o, false
		}
	}
	if c.Prev != nil && c.Prev.Version != 0 {
		o.prevID = c.Prev.ID
		if o.Prev, err = l.decodeChange(gr, c.Prev); err != nil {
			l.blocked.resync = true
		}
		if o.Prev == nil {
			o.Prev = l.lastReadable(v, gr, position{c.Key, c.Prev.ID})
		}
	}
	return o, o.Current() != nil
}

// lastReadable returns the newest readable version of a row up to a position, or nil.
func (l *loop) lastReadable(v *storeView, gr schema.GroupResource, p position) runtime.Object {
	for _, row := range v.versions(p) {
		if row.ID == p.ID {
			continue
		}
		if obj, err := l.decodeChange(gr, &row); err == nil {
			return obj
		}
	}
	return nil
}

// decodeChange decodes one side of a change. If its CRD has been deleted since, controllers still get the metadata,
// because the garbage collector must see an owner's deletion, and the Gateway controller a parent's.
func (l *loop) decodeChange(gr schema.GroupResource, row *sqlstore.KV) (runtime.Object, error) {
	obj, err := l.r.decode(gr, row)
	if err != nil && l.r.cfg.Registry.Get(gr) == nil {
		obj = &metav1.PartialObjectMetadata{}
		if err = json.Unmarshal(row.Value, obj); err != nil {
			return nil, err
		}
	}
	return obj, err
}

// list starts over at the current revision.
func (l *loop) list(ctx context.Context) error {
	revision, err := l.markAll(ctx)
	if err != nil {
		return err
	}
	l.listed, l.after = true, revision
	l.own = map[int64]bool{}
	return nil
}

// markAll takes every living object as a change.
func (l *loop) markAll(ctx context.Context) (revision int64, err error) {
	v, err := l.r.view(ctx, nil)
	if err != nil {
		return 0, err
	}
	defer v.close()
	l.markAllIn(v)
	return v.rev, v.err
}

func (l *loop) markAllIn(v *storeView) {
	l.forgetBlocked()
	clear(l.triggered) // a newer trigger may have been compacted or unreadable
	l.listedAt = v.rev
	newest := map[Key]sqlstore.Cause{}
	grs := make([]schema.GroupResource, 0, len(l.c.Keys))
	for gr := range l.c.Keys {
		grs = append(grs, gr)
	}
	sort.Slice(grs, func(i, j int) bool { return grs[i].String() < grs[j].String() })
	l.heartbeats = map[Key]heartbeat{}
	for _, gr := range grs {
		for _, o := range v.all(gr) {
			l.noteHeartbeat(o)
			for _, k := range l.ask(l.c.Keys[gr], v, o) {
				l.markListed(v, k, o, newest)
			}
		}
	}
	if l.c.Any != nil {
		for _, o := range v.collectable() {
			if l.c.Keys[o.Resource] != nil {
				continue
			}
			for _, k := range l.ask(l.c.Any, v, o) {
				l.markListed(v, k, o, newest)
			}
		}
	}
	l.watch(v.met...)
	l.blocked.resync = v.err != nil
}
