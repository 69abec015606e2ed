package test

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"runtime"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/jmoiron/sqlx"

	"kuberow/sqlstore"
	"kuberow/test/e2e"
)

var burstSeed = flag.Uint64("burst-seed", 1, "the seed of the bursts of SQL writes")

// burstRounds is KUBEROW_KILL_ROUNDS, up to a number whose history no compaction shortens.
func burstRounds(usual int) int {
	if n, err := strconv.Atoi(os.Getenv("KUBEROW_KILL_ROUNDS")); err == nil {
		return min(n, 30)
	}
	return usual
}

func TestKillAndLocksRepeatNoSQLWrite(t *testing.T) {
	k := newKilled(t)
	k.start()
	b := newBursts(t, k.dir)
	for range burstRounds(6) {
		b.write()
		b.awaitRandomPoint()
		switch b.random.IntN(4) {
		case 0:
			_ = k.server.Stop(os.Interrupt)
		case 1:
			b.lockUntil(k.kill)
		default:
			k.kill()
		}
		k.start()
	}
	b.write()
	b.awaitRandomPoint()
	b.lockUntil(func() { // a request fails once the server has given up waiting for the lock
		if k.write("blocked", 1) == nil {
			t.Error("a write succeeded under the lock")
		}
	})
	b.compareWithHistory()
}

// The writes go to the file of member 2, which is a follower in some rounds, and the killed leader in others.
func TestKilledLeadersRepeatNoSQLWrite(t *testing.T) {
	if testing.Short() {
		t.Skip("make test-all runs this")
	}
	m := startMembers(t)
	b := newBursts(t, filepath.Join(m.dir, "2"))
	for range burstRounds(3) {
		b.write()
		b.awaitRandomPoint()
		leader := m.killLeader()
		m.await("the end of the leader", func() bool {
			return sqlstore.CheckUnlocked(filepath.Join(m.dir, strconv.Itoa(leader), "cluster.db")) == nil
		})
		m.run("start", filepath.Join(m.dir, strconv.Itoa(leader)))
		m.awaitMember(leader)
		t.Logf("member %d was killed", leader)
	}
	b.compareWithHistory()
}

// bursts inserts, increments and deletes through a connection of its own.
type bursts struct {
	t      *testing.T
	db     *sqlx.DB
	random *rand.Rand
	tokens int // each inserted object has a number of its own
}

const counters = 20

func newBursts(t *testing.T, dir string) *bursts {
	t.Helper()
	db := sqlx.MustConnect("sqlite", filepath.Join(dir, "cluster.db")+"?_pragma=busy_timeout(300000)&_txlock=immediate")
	t.Cleanup(func() { _ = db.Close() })
	db.SetMaxOpenConns(1)
	b := &bursts{t: t, db: db, random: rand.New(rand.NewPCG(*burstSeed, 0))}
	for i := range counters {
		db.MustExec(`INSERT INTO all_objects (json) VALUES (json_set('{"apiVersion":"apps/v1","kind":"Deployment",
			"spec":{"paused":true,"replicas":0,"selector":{"matchLabels":{"a":"b"}},"template":{
				"metadata":{"labels":{"a":"b"}},"spec":{"containers":[{"name":"c","image":"nginx"}]}}}}',
			'$.metadata.name', ?))`, fmt.Sprint("counter-", i))
	}
	b.awaitPending(0)
	return b
}

func (b *bursts) count(query string) (n int) {
	b.t.Helper()
	e2e.Must(b.t, b.db.Get(&n, query))
	return n
}

func (b *bursts) pending() int {
	return b.count(`SELECT count(*) FROM proposal WHERE status = 'pending'`)
}

// awaitPending polls without a pause, because a timer would miss most of the points within a write.
func (b *bursts) awaitPending(most int) {
	b.t.Helper()
	for end := time.Now().Add(patience); b.pending() > most; runtime.Gosched() {
		if time.Now().After(end) {
			b.t.Fatalf("%d proposals are still pending", b.pending())
		}
	}
}

func (b *bursts) awaitRandomPoint() { b.awaitPending(20 + b.random.IntN(30)) }

func (b *bursts) lockUntil(done func()) {
	tx := b.db.MustBegin()
	done()
	e2e.Must(b.t, tx.Rollback())
}

// write commits at least 60 proposals, once the previous ones have finished.
func (b *bursts) write() {
	b.awaitPending(0)
	tx := b.db.MustBegin()
	tx.MustExec(`DELETE FROM configmaps WHERE name IN (SELECT name FROM all_objects
		WHERE name GLOB 'burst-*' AND json ->> '$.data.token' % 4 = ?)`, b.random.IntN(4))
	invalid := b.random.IntN(5) == 0 // refuses the whole burst
	for _, counter := range b.random.Perm(counters) {
		var rows []string
		for range 2 + b.random.IntN(3) {
			b.tokens++
			rows = append(rows, fmt.Sprintf(`('{"apiVersion":"v1","kind":"ConfigMap",
				"metadata":{"generateName":"burst-"},"data":{"token":"%d"}}')`, b.tokens))
		}
		if invalid && counter == 0 {
			rows = append(rows, `('{"apiVersion":"v1","kind":"ConfigMap","metadata":{"name":"In_valid"}}')`)
		}
		tx.MustExec(`INSERT INTO all_objects (json) VALUES ` + strings.Join(rows, ", "))
		increment := `UPDATE deployments SET replicas = replicas + 1 WHERE name = ?`
		if b.random.IntN(2) == 0 {
			increment = `UPDATE all_objects SET json = json_set(json, '$.spec.replicas', json ->> '$.spec.replicas' + 1)
				WHERE resource = 'deployments' AND name = ?`
		}
		tx.MustExec(increment, fmt.Sprint("counter-", counter))
	}
	e2e.Must(b.t, tx.Commit())
}

// compareWithHistory counts in kv what each proposal should have caused.
func (b *bursts) compareWithHistory() {
	b.awaitPending(0)
	for fault, query := range map[string]string{
		"inserts": `SELECT count(*) FROM proposal AS p WHERE value ->> '$.data.token' IS NOT NULL AND (status = 'done') <>
			(SELECT count(*) FROM kv WHERE key GLOB '/registry/configmaps/default/burst-*'
				AND kv.value ->> '$.data.token' = p.value ->> '$.data.token')`,
		"counters": `SELECT count(*) FROM all_objects AS o WHERE name GLOB 'counter-*' AND json ->> '$.spec.replicas' <>
			(SELECT count(*) FROM proposal WHERE key = o.key AND verb = 'update' AND status = 'done')`,
		"deletions": `SELECT count(*) FROM proposal AS p WHERE verb = 'delete' AND
			(SELECT count(*) FROM proposal WHERE key = p.key AND verb = 'delete' AND status = 'done') <>
			(SELECT count(*) FROM kv WHERE key = p.key AND version = 0)`,
		"revisions": `SELECT count(*) FROM proposal AS p
			WHERE (status = 'done') <> EXISTS (SELECT * FROM kv WHERE key = p.key AND mod_revision = p.revision)`,
		"changes": `SELECT abs((SELECT count(*) FROM history WHERE agent = 'proposal') - count(*))
			FROM proposal WHERE status = 'done'`,
		"refusals": `SELECT count(*) FROM proposal WHERE error NOT LIKE '%In_valid%'`,
	} {
		if n := b.count(query); n > 0 {
			b.t.Errorf("%d %s disagree with the history", n, fault)
		}
	}
	b.t.Logf("%d proposals are done, and %d refused",
		b.count(`SELECT count(*) FROM proposal WHERE status = 'done'`),
		b.count(`SELECT count(*) FROM proposal WHERE status = 'refused'`))
}
