package raftlog

import (
	"errors"
	"os"
	"path/filepath"
	"testing"

	"github.com/vmihailenco/msgpack/v5"

	"kuberow/sqlstore"
	"kuberow/sqlstore/storetest"
)

// Members are replaced one by one by those of a newer kuberow.

// older takes away from a file that nobody has open what the newest schema brought.
func older(t *testing.T, path string) {
	t.Helper()
	s, err := sqlstore.Open(t.Context(), sqlstore.Options{Path: path})
	must(t, err)
	must(t, s.Write(t.Context(), func(db sqlstore.Execer) error {
		_, err := db.ExecContext(t.Context(), `
			DROP TABLE client_compaction; DROP TABLE raft_overwritten; DROP TABLE raft_progress; DROP TABLE raft_lab;
			DROP TABLE volume_file; DROP TABLE container_log; DROP TABLE setting; DROP TABLE api_request; DROP TABLE fault_rule; DROP TABLE refused_write;
			ALTER TABLE request DROP COLUMN cause_inferred;
			DROP TABLE proposal; CREATE TABLE proposal (id INTEGER PRIMARY KEY, key, value, patch, status, error);
			DROP INDEX kv_ended; UPDATE kv SET create_revision = 0 WHERE version = 0;
			UPDATE store SET schema_version = 2; PRAGMA user_version = 2`)
		return err
	}))
	must(t, s.Close())
}

// The file of a member that was stopped is brought up to date, and so is the copy that it gets from one which was not yet.
func TestAMemberWithANewSchemaGoesOnWithOlderOnes(t *testing.T) {
	t.Parallel()
	ms := startMembers(t, 3, Options{RetainLog: 20})
	l := ms.crowd(1)
	for id := uint64(1); id <= 3; id++ {
		ms.stop(id)
		must(t, ms.stores[id].Close())
		older(t, ms.stores[id].Path())
		ms.stores[id] = storetest.OpenWith(t, sqlstore.Options{Path: ms.stores[id].Path()})
		ms.start(id)
		ms.leader()
	}
	l.end(ms)
	ms.agree()

	old, done, err := ms.nodes[ms.leader()].TakeSnapshot(t.Context())
	must(t, err)
	defer done()
	path := old.File.(*os.File).Name()
	older(t, path)
	must(t, sqlstore.PrepareCopy(t.Context(), path))
	left, err := filepath.Glob(path + "*")
	if err != nil || len(left) != 1 {
		t.Errorf("beside the copy there are %q, %v", left, err)
	}
}

// What an old member does not know it must not leave out: it ends, and has the entry for the newer kuberow that is started in its place.
func TestAnEntryOfANewerKuberowEndsTheMember(t *testing.T) {
	why := make(chan error, 1)
	s, err := sqlstore.Open(t.Context(), sqlstore.Options{Path: filepath.Join(t.TempDir(), "cluster.db"), NoSync: true, OnFailure: func(err error) { why <- err }})
	must(t, err)
	defer s.Close()
	n := start(t, s, Options{})
	_, err = n.Propose(t.Context(), put("a", "1"))
	must(t, err)
	must(t, n.Stop())
	known, err := encode(put("b", "1"))
	must(t, err)
	var fields map[string]any
	must(t, msgpack.Unmarshal(known, &fields))
	fields["tomorrow"] = 1
	data, err := msgpack.Marshal(fields)
	must(t, err)
	must(t, s.Write(t.Context(), func(db sqlstore.Execer) error {
		_, err := db.ExecContext(t.Context(), `INSERT INTO raft_log SELECT max(idx) + 1, max(term), 'normal', 'put', 'b', ?1 FROM raft_log;
			UPDATE raft_state SET log_bytes = (SELECT sum(length(data)) FROM raft_log)`, data)
		return err
	}))
	_, err = Start(t.Context(), s, Options{HouseInterval: -1})
	wantCode(t, err, sqlstore.CodeClosed)
	if said := <-why; !errors.Is(err, said) {
		t.Errorf("the owner hears %v, and who starts it %v", said, err)
	}
}
