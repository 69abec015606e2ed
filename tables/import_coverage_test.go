package tables

import (
	"strconv"
	"testing"

	"kuberow/internal/base/dbfile"
)

// putKey writes a key that holds no object.
func (s *store) putKey(key, value string) {
	s.nextID++
	s.MustExec(`INSERT INTO kv VALUES (?1, ?1, 0, ?2, ?1, 1, 0, ?3, NULL, 0, 0)`, s.nextID, key, value)
	s.MustExec(`INSERT INTO live VALUES (?, ?, '', '', '', '', '', 0, 0)`, key, s.nextID)
}

func (s *store) expectMacros(t *testing.T, want map[string]int) {
	t.Helper()
	for macro, result := range want {
		query, err := expand("SELECT " + macro + ` FROM (SELECT '{"kind":"Node","apiVersion":"v1"}' AS node,
			'{"kind":"Job","apiVersion":"batch/v1"}' AS job)`)
		if err != nil {
			t.Fatal(err)
		}
		s.expect(t, query, strconv.Itoa(result))
	}
}

func TestKnownScopes(t *testing.T) {
	s := openStore(t)
	s.put(t, write{key: "/registry/pods/shop/imported", value: `{"kind":"Pod"}`})
	s.put(t, write{key: "/registry/minions/imported", value: `{"kind":"Node"}`})
	everything := map[string]int{"{{known 'Secret'; 'shop'}}": 1, "{{known NULL; NULL}}": 1}
	s.expectMacros(t, everything)
	s.MustExec(`INSERT INTO setting VALUES ('imported-from', ?)`, dbfile.RealNodesSource)
	s.expectMacros(t, everything)

	// An import that recorded nothing, and a fork's write to it.
	s.MustExec(`UPDATE setting SET value = 'dump.yaml'; UPDATE request SET agent = 'unknown (inferred)'`)
	s.putKey("/kuberow/import/completed", "{}")
	s.put(t, write{key: "/registry/secrets/shop/new", value: `{"kind":"Secret"}`})
	s.expectMacros(t, map[string]int{
		"{{known 'Pod'; 'shop'}}": 0, "{{known 'Pod'; '*'}}": 0, "{{known 'Pod'; NULL}}": 0,
		"{{known 'Secret'; 'shop'}}": 0, "{{knownowner node; 'shop'}}": 0,
	})
	s.expect(t, `SELECT change FROM history WHERE key GLOB '/registry/*' ORDER BY id`, "imported", "imported", "created")

	s.putKey("/kuberow/import/coverage", `[
		{"kind":"Job","group":"batch","resource":"jobs","state":"read","namespaces":["a","b"]},
		{"kind":"Job","group":"batch","resource":"jobs","state":"forbidden","namespaces":["*"]},
		{"kind":"Secret","group":"","resource":"secrets","state":"read","namespaces":["*"]}]`)
	s.expectMacros(t, map[string]int{
		"{{known 'Job.batch'; 'b'}}": 1, "{{known 'Job.batch'; 'c'}}": 0, "{{known 'Job.batch'; '*'}}": 0,
		"{{knownowner job; 'a'}}": 1, "{{knownowner job; 'c'}}": 0,
		"{{known 'Secret'; 'any'}}": 1, "{{known 'Secret'; '*'}}": 1, "{{known 'Pod'; 'shop'}}": 0,
	})
}

func TestImportGaps(t *testing.T) {
	s := openStore(t)
	s.putKey("/kuberow/import/gaps/pods/1", `{"resource":"pods","from":"2026-01-02T03:04:05.123456789Z","lost":true}`)
	s.expect(t, `SELECT resource || started || lost FROM import_gaps WHERE ended IS NULL`,
		"pods2026-01-02T03:04:05.123Z1")
	for recording, want := range map[string]string{
		`{"until":"2026-01-09T23:59:50Z","stopped":false}`: "0",
		`{"until":"2026-01-09T23:59:50Z","stopped":true}`:  "1",
		`{"until":"2026-01-09T23:58:00Z","stopped":false}`: "1",
	} {
		s.MustExec(`REPLACE INTO setting VALUES ('import-recording', ?)`, recording)
		s.expect(t, `SELECT count(*) FROM import_gaps WHERE resource = '*' AND lost AND ended IS NULL`, want)
	}
}
