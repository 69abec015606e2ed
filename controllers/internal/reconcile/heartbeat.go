package reconcile

import (
	"time"

	"k8s.io/apimachinery/pkg/runtime"
)

// Heartbeats names, by resource, the timestamp that an object's owner keeps changing while it is alive. The owner's
// clock may be wrong, so the runner notes when it saw each change, and LastHeartbeat returns that time.
//
// Nothing is stored. After a restart or a change of leader, every object counts as just seen, because no heartbeat
// could be delivered while the server was down.
type Heartbeats map[Resource]func(runtime.Object) time.Time

// heartbeat is the last value of an object's timestamp, and when the runner first saw it.
type heartbeat struct{ reported, seen time.Time }

func heartbeatKey(resource Resource, obj runtime.Object) Key {
	m := Meta(obj)
	return Key{Resource: resource, Namespace: m.GetNamespace(), Name: m.GetName()}
}

func (l *loop) noteHeartbeat(o Object) {
	timestamp := l.c.Heartbeats[o.Resource]
	if timestamp == nil || o.Current() == nil {
		return
	}
	k := heartbeatKey(o.Resource, o.Current())
	if o.Now == nil {
		delete(l.heartbeats, k)
	} else if old, known := l.heartbeats[k]; !known || !old.reported.Equal(timestamp(o.Now)) {
		l.heartbeats[k] = heartbeat{reported: timestamp(o.Now), seen: l.r.cfg.Clock.Now()}
	}
}

// LastHeartbeat returns when the timestamp that h names last changed in obj, by the cluster's clock. A View that does
// not come from a Runner has seen no changes, so it gets the timestamp itself.
func (h Heartbeats) LastHeartbeat(v View, resource Resource, obj runtime.Object) time.Time {
	reported := h[resource](obj)
	view, ok := v.(*storeView)
	if !ok {
		return reported
	}
	if last, known := view.heartbeats[heartbeatKey(resource, obj)]; known && last.reported.Equal(reported) {
		return last.seen
	}
	return v.Now() // the view is ahead of the changes that the runner has read
}

// BlockedWrites returns a counter that grows while another program's lock keeps heartbeats from being stored.
func BlockedWrites(v View) int64 {
	view, ok := v.(*storeView)
	if !ok {
		return 0
	}
	return view.runner.cfg.Store.BlockedWrites()
}
