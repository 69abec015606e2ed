package crossings

import (
	"net/http"
	"os"
	"path"
	"slices"
	"time"

	"kuberow/server/feature"
)

// An event is something that happens to a cluster. Every member runs before and after it.
type event struct {
	name     string
	weight   int // relative to the other possible events
	possible func(*run) bool
	happen   func(*run)
}

var events = []event{
	restart, crashDuringWrites, crashDuringStart,
	keyGoesMissing, keyReturns, keyRotation, engineGoesMissing, engineReturns,
	snapshotAndRestore, restoreOnNode, fork, copyDirectory,
	memberRestart, memberReplacement, partition,
	compaction, clockMove, putBack, lostResponse,
}

func (r *run) chooseEvent() event {
	var lots []event
	for _, e := range events {
		if e.possible(r) {
			lots = append(lots, slices.Repeat([]event{e}, e.weight)...)
		}
	}
	return pick(r, lots...)
}

// apply lets an event happen, continues the workload and checks the invariants.
func (r *run) apply(e event) {
	r.step("%s", e.name)
	e.happen(r)
	// Whatever the event has not yet made durable is lost now.
	if r.oneIn(3) && r.canRestart() {
		r.step("kill -9 directly afterward")
		if r.isWritable() {
			r.createValue(configMaps, "default")
		}
		r.restartAll(os.Kill, r.anyStart())
	}
	r.work()
	if r.oneIn(2) {
		r.passTime(2 * time.Second)
	}
	r.checkInvariants()
}

func (r *run) canRestart() bool { return !r.has(feature.Ephemeral) }

func (r *run) isWritable() bool { return !r.has(feature.Import) }

var compaction = event{
	name: "compaction", weight: 2, possible: (*run).isWritable,
	happen: func(r *run) { r.kuberow("compact", "--data-dir", r.anyMember().dir) },
}

// The longer moves outlast the grace period of a node's heartbeat, and then a pod's toleration of a lost node.
var clockMove = event{
	name: "the clock moves", weight: 1, possible: (*run).hasOwnClock,
	happen: func(r *run) { r.passTime(pick(r, 10*time.Second, time.Minute, 7*time.Minute)) },
}

// The etcd API returns an object as kube-apiserver would have stored it, so this imitates that server's writes.
var putBack = event{
	name: "values are read and put back through the etcd API", weight: 5,
	possible: func(r *run) bool { return r.allHave(feature.EtcdAPI) },
	happen: func(r *run) {
		etcd := &member{api: &client{url: r.anyMember().etcdURL, http: r.anyMember().api.http}}
		for _, o := range r.model.liveOf(secrets, configMaps) {
			if r.oneIn(2) {
				continue
			}
			r.note("put back %s", o)
			key := []byte(path.Join("/registry", o.kind.resource, o.namespace, o.name))
			var found struct{ KVs []struct{ Value string } }
			r.decode(r.request(etcd, http.MethodPost, "/v3/kv/range", r.encode(fields{"key": key})), &found)
			for _, kv := range found.KVs {
				put := r.encode(fields{"key": key, "value": kv.Value})
				r.decode(r.request(etcd, http.MethodPost, "/v3/kv/put", put), &struct{}{})
			}
		}
	},
}

var lostResponse = event{
	name: "a fault rule loses a response", weight: 2,
	possible: func(r *run) bool { return r.allHave(feature.FaultInjection) && r.isWritable() },
	happen: func(r *run) {
		rule := r.encode(fields{"verb": "create", "resource": "configmaps", "action": "lose"})
		for _, m := range r.members {
			r.decode(r.request(m, http.MethodPost, "/faults", rule), &struct{}{})
		}
		r.createValue(configMaps, "default")
		for _, m := range r.members {
			if answer := r.request(m, http.MethodDelete, "/faults", ""); !answer.ok() {
				r.t.Fatalf("delete the fault rules: %s", answer)
			}
		}
	},
}
