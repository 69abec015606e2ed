package tables

import (
	"strings"
	"testing"
)

func backups(group string) Definition {
	return Definition{Group: group, Resource: "backups", Prefix: "/registry/" + group + "/backups/", Namespaced: true}
}

func (s *store) install(t testing.TB, definitions ...Definition) {
	t.Helper()
	if err := Install(t.Context(), s); err != nil {
		t.Fatal(err)
	}
	if _, err := InstallCustom(t.Context(), s, definitions); err != nil {
		t.Fatal(err)
	}
}

func TestSharedPlural(t *testing.T) {
	s := openStore(t)
	zulu := backups("zulu.io")
	alpha := backups("alpha.io")
	putCustom(t, s, zulu, zulu.Group, "{}")
	putCustom(t, s, alpha, alpha.Group, "{}")
	for _, definitions := range [][]Definition{{zulu}, {zulu, alpha}, {zulu}} {
		s.install(t, definitions...)
		preferred := definitions[len(definitions)-1]
		s.expect(t, "SELECT name FROM backups", preferred.Group)
		s.expect(t, `SELECT name FROM "backups.zulu.io"`, zulu.Group)
		s.MustExec(`DELETE FROM proposal; DELETE FROM backups; DELETE FROM "backups.zulu.io"`)
		s.expect(t, "SELECT key FROM proposal ORDER BY id",
			preferred.Prefix+"default/"+preferred.Group, zulu.Prefix+"default/zulu.io")
	}
}

func TestUserObjectsSurvive(t *testing.T) {
	s := openStore(t)
	s.MustExec(`DROP VIEW labels; CREATE VIEW labels AS SELECT 'mine';
		DROP VIEW changes; CREATE TABLE Changes AS SELECT 'mine';
		CREATE TABLE Backups AS SELECT 'mine';
		CREATE VIEW "backups.b.io" AS SELECT 'mine';
		CREATE VIEW crontabs_row AS SELECT 'mine'`)
	s.MustExec("CREATE VIEW \"copy\" AS\n" + customMark + "backups.a.io\nSELECT 'mine'")
	s.MustExec("DROP VIEW pods; CREATE VIEW pods AS\n" + builtinMark + `SELECT 'outdated' AS name;
		CREATE TRIGGER mine INSTEAD OF INSERT ON pods BEGIN SELECT 1; END`)

	s.install(t, backups("a.io"), backups("b.io"), cronTab)
	s.expect(t, `SELECT count(*) FROM "backups.a.io", "crontabs.stable.example.com"`, "0")
	s.install(t)
	for _, name := range []string{"labels", "changes", "backups", "backups.b.io", "crontabs_row", "copy"} {
		s.expect(t, "SELECT * FROM "+quote(name), "mine")
	}
	s.expect(t, "SELECT name FROM sqlite_schema WHERE tbl_name = 'pods' ORDER BY 1",
		"mine", "pods", "pods_delete", "pods_no_insert", "pods_read_only")

	s.MustExec("CREATE VIEW pods_row AS SELECT 'mine'; DROP VIEW clock; CREATE VIEW clock AS SELECT 'mine'")
	if err := Install(t.Context(), s); err == nil || !strings.Contains(err.Error(), "clock is reserved") {
		t.Errorf("Install: %v", err)
	}
	s.MustExec("DROP VIEW clock")
	s.install(t)
	s.expect(t, "SELECT * FROM pods_row", "mine")
}

func TestUnmarkedViewsAreUpgraded(t *testing.T) {
	s := openStore(t)
	s.MustExec("DROP VIEW pods; CREATE VIEW pods_row AS\nSELECT o.id\nFROM object AS o;" +
		"CREATE VIEW pods AS\nSELECT l.name\nFROM live AS l JOIN pods_row AS r USING (id)\nWHERE 1")
	s.install(t)
	s.expect(t, "SELECT count(*) FROM sqlite_schema WHERE type = 'view' AND NOT instr(sql, 'managed by')", "0")
}
