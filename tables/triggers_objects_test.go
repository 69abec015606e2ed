package tables

import (
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

const (
	webKey  = "/registry/deployments/default/web"
	webJSON = `{"kind":"Deployment","apiVersion":"apps/v1","spec":{"replicas":2}}`
	isWeb   = " WHERE name = 'web'"
	podJSON = `'{"apiVersion":"v1","kind":"Pod","metadata":{"name":"p"}}'`
)

func openWithObjects(t *testing.T) *store {
	t.Helper()
	s := openWithTriggers(t, filepath.Join(t.TempDir(), "cluster.db"))
	s.MustExec(`INSERT INTO resource VALUES ('/registry/deployments/', 'apps', 'deployments')`)
	s.put(t, write{key: webKey, value: webJSON})
	s.put(t, write{key: "/registry/secrets/default/db", value: `{"kind":"Secret","apiVersion":"v1","data":"k8s:enc:x"}`})
	s.put(t, write{key: "/registry/namespaces/default", value: `{"kind":"Namespace","apiVersion":"v1"}`})
	s.MustExec(`UPDATE live SET uid = 'uid-' || name`)
	s.MustExec(`INSERT INTO label VALUES ('app', 'web', ?)`, webKey)
	return s
}

// expectWrite runs a statement with the driver and with each stock sqlite3. want is its proposals, or else a part of
// its error, after which there must be none.
func (s *store) expectWrite(t *testing.T, statement, want string) {
	t.Helper()
	installed, _ := exec.LookPath("sqlite3")
	for _, program := range []string{"driver", installed, os.Getenv("SQLITE_337")} {
		var out []byte
		var failure error
		switch program {
		case "":
			continue
		case "driver":
			_, failure = s.Exec(statement)
		default:
			out, failure = exec.CommandContext(t.Context(), program, s.path, statement).CombinedOutput()
		}
		var got []string
		if err := s.Select(&got, `SELECT concat_ws(' ', key, verb, uid, base, value, patch) FROM proposal
			WHERE error IS NULL ORDER BY id`); err != nil {
			t.Fatal(err)
		}
		ok := strings.Join(got, "\n") == want
		if failure != nil {
			ok = want != "" && got == nil && strings.Contains(failure.Error()+string(out), want)
		}
		if !ok {
			t.Errorf("%s: %s\nproposed %q, error %v %s\nwant %s", program, statement, got, failure, out, want)
		}
		s.MustExec(`DELETE FROM proposal`)
	}
}

func TestWritesToAllObjects(t *testing.T) {
	s := openWithObjects(t)
	const set = "UPDATE all_objects SET json = "
	created := `Pod p create ` + strings.Trim(podJSON, "'")
	for _, c := range [][2]string{
		{set + `json_set(json, '$.spec.replicas', 3)` + isWeb,
			webKey + ` update 1 ` + strings.Replace(webJSON, "2", "3", 1)},
		{"DELETE FROM all_objects" + isWeb, webKey + ` delete uid-web`},
		{"INSERT INTO all_objects (json) VALUES (" + podJSON + ")", created},
		{"INSERT INTO all_objects (json) VALUES (CAST(" + podJSON + " AS BLOB))", created},
		{"INSERT INTO all_objects (kind, namespace, name, json) VALUES ('Pod', 'default', 'p', " + podJSON + ")", created},
		{set + `json_set(json, '$.spec.env[0]', 1)` + isWeb, // the manual's way to begin a list
			webKey + ` update 1 ` + strings.Replace(webJSON, "2", `2,"env":[1]`, 1)},
		{set + "json, name = name", ""},

		{set + "(SELECT json FROM all_objects WHERE name = 'typo')" + isWeb, "is NULL"},
		{set + "'{'" + isWeb, "not valid JSON"},
		{set + "'[]'" + isWeb, "whole JSON object"},
		{set + "'null'" + isWeb, "whole JSON object"},
		{set + "5" + isWeb, "whole JSON object"},
		{set + "json_extract(json, '$.spec')" + isWeb, "whole JSON object"},
		{set + "json_set(json, '$.a', 1)", "Secret is encrypted"},
		{set + "json_set(json, '$.a', 1), name = 'other'" + isWeb, "only json can be written"},
		{"INSERT INTO all_objects (json) VALUES (" + podJSON + "), (NULL)", "is NULL"},
		{"INSERT INTO all_objects (json) SELECT json FROM all_objects WHERE name = 'db'", "Secret is encrypted"},
		{"INSERT INTO all_objects (namespace, json) VALUES ('shop', " + podJSON + ")", "only json can be written"},
		{"INSERT INTO all_objects (uid, json) VALUES ('mine', " + podJSON + ")", "only json can be written"},

		{"UPDATE deployments SET replicas = 3, images = 'nginx'", "only replicas and ready can be written"},
		{"UPDATE deployments SET replicas = 3, ready = '0/4'", "set only one of them"},
		{"UPDATE deployments SET replicas = 3, ready = '0/3', age = age", webKey + ` update 1 {"spec":{"replicas":3}}`},
		{"UPDATE labels SET value = 'shop', name = 'other'", "only label and value can be written"},
		{"UPDATE labels SET label = NULL", "cannot be NULL"},
	} {
		s.expectWrite(t, c[0], c[1])
	}
}

func TestEveryOtherColumnIsProtected(t *testing.T) {
	s := openStore(t)
	s.install(t, cronTab)
	views := []string{"all_objects", "labels", "crontabs.stable.example.com"}
	for _, table := range append(slices.Clone(All()), Custom(cronTab)) {
		s.putTwoObjects(t, table)
		views = append(views, table.Name)
	}
	writable := map[string][]string{"all_objects": {"json"}, "labels": {"label", "value"}}
	for view, column := range replicas {
		writable[view] = []string{"replicas", column}
	}
	for _, view := range views {
		var columns, unchanged []string
		if err := s.Select(&columns, `SELECT name FROM pragma_table_info(?)`, view); err != nil {
			t.Fatal(err)
		}
		for _, column := range columns {
			if slices.Contains(writable[view], column) {
				continue
			}
			unchanged = append(unchanged, quote(column)+" = "+quote(column))
			_, err := s.Exec("UPDATE " + quote(view) + " SET " + quote(column) + " = 'other'")
			if err == nil || !strings.Contains(err.Error(), "can be written") {
				t.Errorf("changing %s.%s: %v", view, column, err)
			}
		}
		_, err := s.Exec("UPDATE " + quote(view) + " SET " + strings.Join(unchanged, ", "))
		if (err == nil) != (writable[view] != nil) {
			t.Errorf("setting the columns of %s to their own values: %v", view, err)
		}
	}
	s.expect(t, "SELECT count(*) FROM proposal WHERE error IS NULL", "0")
}

func TestTriggersYieldToThoseOfUsers(t *testing.T) {
	s := openWithObjects(t)
	const body = " BEGIN INSERT INTO proposal (key, verb) VALUES ('mine', 'delete'); END"
	s.MustExec("CREATE TRIGGER all_objects_delete INSTEAD OF DELETE ON all_objects" + body)
	s.install(t)
	s.expectWrite(t, "DELETE FROM all_objects"+isWeb, "mine delete")
	s.expectWrite(t, "INSERT INTO all_objects (json) VALUES (NULL)", "is NULL") // it has no trigger for this event

	s.MustExec("CREATE TRIGGER adds instead\n\tof  insert ON All_Objects" + body)
	s.MustExec("DROP TRIGGER all_objects_edit; CREATE TRIGGER all_objects_edit INSTEAD OF UPDATE ON all_objects" + body)
	s.MustExec("CREATE TRIGGER images INSTEAD OF UPDATE OF images ON deployments" + body)
	s.install(t)
	s.expectWrite(t, "INSERT INTO all_objects (name) VALUES ('a')", "mine delete")
	s.expectWrite(t, "UPDATE all_objects SET name = 'a', json = NULL"+isWeb, "mine delete")
	s.expectWrite(t, "UPDATE deployments SET images = 'nginx'", "mine delete")
}
