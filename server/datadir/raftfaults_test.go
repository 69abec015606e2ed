package datadir

import (
	"testing"

	"kuberow/internal/base/dbfile"
)

func TestHealBeforeAnUpgrade(t *testing.T) {
	dir := t.TempDir()
	db, err := openFile(t.Context(), unpack(t, "version3", dir), dbfile.Write, "", nil)
	must(t, err)
	_, err = db.Exec(`INSERT INTO raft_lab (member, side) VALUES (1, 1)`)
	must(t, err)
	must(t, db.Close())
	must(t, Heal(t.Context(), dir))
	if side := query(t, dir, `SELECT max(side) FROM raft_lab`); side != "0" {
		t.Errorf("the member is still on side %s", side)
	}
}
