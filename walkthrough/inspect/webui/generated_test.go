package webui_test

import (
	"context"
	"fmt"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/jmoiron/sqlx"

	"kuberow/sqlstore"
	"kuberow/sqlstore/storetest"
	"kuberow/tables"
)

// generatedKinds has the kind and the key prefix of each resource that historian writes. Pods are the most frequent.
var generatedKinds = [][2]string{
	{"Pod", "pods/default/"}, {"Pod", "pods/default/"}, {"Pod", "pods/default/"}, {"Pod", "pods/kube-system/"},
	{"Deployment", "deployments/default/"}, {"ReplicaSet", "replicasets/shop/"}, {"Job", "jobs/default/"},
	{"Service", "services/specs/default/"}, {"ConfigMap", "configmaps/default/"}, {"Event", "events/default/"},
	{"Node", "minions/"}, {"Secret", "secrets/default/"}, {"PersistentVolumeClaim", "persistentvolumeclaims/default/"},
}

// historian writes a random history directly to a store, which is much faster than running a cluster.
type historian struct {
	random *rand.Rand
	tx     *sqlstore.Tx
	now    time.Time
	causes []sqlstore.Cause
	phases map[string]int // by key: 0 is absent, 1 exists, 2 is terminating
}

// generateHistory returns a store with commands, long and branching chains of causes, held deletions, recreated and
// unreadable objects, transactions of two objects, and log entries that have no revision.
func generateHistory(t testing.TB, seed uint64, requests int) *sqlstore.Store {
	t.Helper()
	store := storetest.Open(t)
	install := func(ctx context.Context, db *sqlx.Conn) error { return tables.Install(ctx, db) }
	if err := store.WithWriter(t.Context(), install); err != nil {
		t.Fatal(err)
	}
	tx, err := store.Begin(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	h := &historian{random: rand.New(rand.NewPCG(seed, 0)), tx: tx, now: time.Unix(1e9, 0), phases: map[string]int{}}
	for i := range requests {
		h.request(t, i%(requests/4) == 0, 2+requests/50)
	}
	if err := tx.Commit(); err != nil {
		t.Fatal(err)
	}
	return store
}

func (h *historian) request(t testing.TB, isCommand bool, names int) {
	h.now = h.now.Add(time.Duration(h.random.IntN(8000)) * time.Millisecond)
	request := sqlstore.Request{At: h.now.UnixNano(), User: "admin", Agent: "kubectl", Command: "kubectl apply"}
	if !isCommand {
		writer := [][2]string{{"system:node:n0", "kubelet"}, {"system:kube-scheduler", "default-scheduler"},
			{"system:serviceaccount:kube-system:job-controller", "job-controller"}}[h.random.IntN(3)]
		request = sqlstore.Request{At: request.At, User: writer[0], Agent: writer[1]}
		request.Cause = h.causes[len(h.causes)-1-h.random.IntN(min(len(h.causes), 6))]
		request.Cause.Inferred = h.random.IntN(8) == 0
	}
	kind := generatedKinds[h.random.IntN(len(generatedKinds))]
	name := h.random.IntN(names)
	var op sqlstore.Op
	op, request.Verb = h.change(kind, name)
	txn := &sqlstore.Txn{Then: []sqlstore.Op{op}}
	if h.random.IntN(6) == 0 {
		op, _ = h.change(kind, name+1)
		txn.Then = append(txn.Then, op)
	}
	if h.random.IntN(5) == 0 {
		h.tx.Apply(h.tx.Applied()+1, &sqlstore.Command{Request: request, Txn: &sqlstore.Txn{}})
	}
	result := h.tx.Apply(h.tx.Applied()+1, &sqlstore.Command{Request: request, Txn: txn})
	if result.Err != nil {
		t.Fatal(result.Err)
	}
	h.causes = append(h.causes, sqlstore.Cause{Revision: result.Revision, ID: result.Rows[0].ID})
}

// change returns the next write in the life of an object, and its verb.
func (h *historian) change(kind [2]string, name int) (op sqlstore.Op, verb string) {
	op = sqlstore.Op{Type: sqlstore.OpPut, Key: fmt.Sprintf("/registry/%sn%d", kind[1], name)}
	verb = "update"
	deletion := ""
	switch phase := h.phases[op.Key]; {
	case phase == 0:
		h.phases[op.Key] = 1
		verb = "create"
	case h.random.IntN(2*phase+1) > 1 && (phase == 2 || h.random.IntN(3) == 0):
		h.phases[op.Key] = 0
		return sqlstore.Op{Type: sqlstore.OpDelete, Key: op.Key}, "delete"
	case phase == 2 || h.random.IntN(2) == 0:
		if phase == 1 {
			verb = "delete"
		}
		h.phases[op.Key] = 2
		deletion = `,"deletionTimestamp":"2001-09-09T01:46:40Z","finalizers":["example.com/hold"]`
	}
	const object = `{"kind":%q,"metadata":{"name":"n%d","creationTimestamp":%q%s},
		"spec":{"nodeName":%q,"replicas":%d,"containers":[{"name":"c"}]},
		"status":{"phase":%q,"conditions":[{"type":"Ready","status":%q,"lastTransitionTime":%[3]q}]}}`
	op.Value = fmt.Appendf(nil, object, kind[0], name, h.now.UTC().Format(time.RFC3339), deletion,
		h.pick("", "n0", "n1"), h.random.IntN(5), h.pick("Pending", "Running", "Failed"), h.pick("True", "False"))
	if h.random.IntN(25) == 0 {
		op.Value = []byte("garbage")
	}
	return op, verb
}

func (h *historian) pick(choices ...string) string { return choices[h.random.IntN(len(choices))] }

// compact deletes the history before a revision.
func compact(t *testing.T, store *sqlstore.Store, revision int64) {
	t.Helper()
	applyCompaction(t, store, &sqlstore.Compact{Revision: revision})
}

func applyCompaction(t *testing.T, store *sqlstore.Store, c *sqlstore.Compact) {
	t.Helper()
	tx, err := store.Begin(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	command := &sqlstore.Command{Compact: c}
	if result := tx.Apply(tx.Applied()+1, command); result.Err != nil {
		t.Error(result.Err)
	}
	err = tx.Commit()
	for swept := 1; err == nil && swept != sqlstore.SweepDone; {
		swept, err = store.StepCompaction(t.Context(), 1000)
	}
	if err != nil {
		t.Fatal(err)
	}
}

// historyWithHeartbeats returns a generated history, followed by a Node's heartbeats and one more command.
func historyWithHeartbeats(t *testing.T, thin bool) *sqlstore.Store {
	store := generateHistory(t, 4, 60)
	tx, err := store.Begin(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	for i := range 30 {
		request := sqlstore.Request{At: 2e18, User: "system:node:idle", Verb: "patch", Path: "/nodes/idle/status"}
		if i == 29 {
			request = sqlstore.Request{At: 2e18, User: "admin", Agent: "kubectl", Command: "kubectl label"}
		}
		value := fmt.Appendf(nil, `{"kind":"Node","metadata":{"name":"idle","labels":{"beat":"%d"}}}`, i)
		op := sqlstore.Op{Type: sqlstore.OpPut, Key: "/registry/minions/idle", Value: value}
		tx.Apply(tx.Applied()+1, &sqlstore.Command{Request: request, Txn: &sqlstore.Txn{Then: []sqlstore.Op{op}}})
	}
	if err := tx.Commit(); err != nil {
		t.Fatal(err)
	}
	if thin {
		applyCompaction(t, store, &sqlstore.Compact{Revision: store.Revision() - 1, History: new(int64(0))})
	}
	return store
}
