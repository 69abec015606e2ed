package tables

import (
	"strings"
	"testing"
)

// sqlite3 shows no later refusal, so these must be SQL errors, in each version of it.
func TestCertainRefusalsAreSQLErrors(t *testing.T) {
	s := openWithObjects(t)
	const crds = "/registry/apiextensions.k8s.io/customresourcedefinitions/"
	s.put(t, write{key: crds + "backups.example.com", value: `{"metadata":{"name":"backups.example.com"},
		"spec":{"group":"example.com","scope":"Namespaced","names":{"kind":"Backup"},"versions":[{"name":"v1"}]}}`})
	s.put(t, write{key: crds + "notes.free.io", value: `{"spec":{"group":"free.io","names":{"kind":"Note"},
		"versions":[{"schema":{"openAPIV3Schema":{"x-kubernetes-preserve-unknown-fields":true}}}]}}`})
	s.put(t, write{key: "/registry/endpointslices/default/a", value: `{"kind":"EndpointSlice","spec":{"ports":null}}`})
	insertSpec := func(version, kind, spec string) string {
		return `INSERT INTO all_objects (json) VALUES ('{"apiVersion":"` + version + `","kind":"` + kind +
			`","metadata":{"name":"new"},"spec":` + spec + `}');`
	}
	set := func(arguments string) string {
		return "UPDATE all_objects SET json = json_set(json, " + arguments + ")" + isWeb + ";"
	}
	insert := func(version, kind, metadata string) string {
		return `INSERT INTO all_objects (json) VALUES ('{"apiVersion":"` + version + `","kind":"` + kind +
			`","metadata":{` + metadata + `}}');`
	}
	const (
		direct    = "INSERT INTO proposal (key, value) VALUES ('" + webKey + "', "
		increment = "UPDATE deployments SET replicas = replicas + 1;"
		remove    = "DELETE FROM deployments;"
		elsewhere = `"name":"a","namespace":"shop"`
	)
	for _, c := range [][2]string{
		{direct + "(SELECT 1 WHERE 0))", "both NULL"},
		{"INSERT OR IGNORE INTO proposal (key) VALUES ('/registry/namespaces/default')", "both NULL"},
		{direct + "'null')", "JSON object"},
		{direct + "'{')", "JSON object"},
		{direct + `'{"spec":{"replicas":null}}')`, "a value is NULL"},
		{set("'$.spec.replicas', NULL"), "a value is NULL"},
		{set("'$.spec', NULL"), "a value is NULL"},
		{set(`'$.metadata.labels."a.b/c"', NULL`), "a value is NULL"},
		{set("'$.stringData.password', NULL"), "a value is NULL"},
		{set("'$.spec.minReadySeconds', (SELECT 5 WHERE 0)"), "a value is NULL"},
		{set("'$.spec.env', json_array(json_object('name', 'L', 'value', NULL))"), "a value is NULL"},
		{set("'$.spec.args', json_array('a', NULL)"), "a value is NULL"},
		{set("'$.data.creationTimestamp', NULL"), "a value is NULL"},
		{insert("v1", "Pod", `"name":"p","namespace":null`), "a value is NULL"},
		{insertSpec("v1", "Service", `{"selector":{"app":null}}`), "a value is NULL"},
		{insertSpec("v1", "Service", `{"ports":null}`), "a value is NULL"},
		{insertSpec("example.com/v1", "Backup", `{"a":null}`), "a value is NULL"},
		{insert("free.io/v1", "Note", `"name":"n","namespace":null`), "a value is NULL"},
		{"INSERT INTO proposal (key, value) VALUES (NULL, '{}')", "key is NULL"},
		{"UPDATE labels SET value = NULL", "cannot be NULL"},

		{set("'$.spec.a', hex(zeroblob(800000))"), "too large"},
		{insert("apps/v1", "Deployment", `"name":"web"`), "already exists"},
		{insert("v1", "Pod", `"name":"p"`) + insert("v1", "Pod", `"name":"p","namespace":"default"`), "already exists"},
		{insert("v1", "Pod", elsewhere), "namespace does not exist"},
		{insert("v1", "Endpoints", elsewhere), "namespace does not exist"},
		{insert("networking.k8s.io/v1", "Ingress", elsewhere), "namespace does not exist"},
		{insert("networking.k8s.io/v1", "NetworkPolicy", elsewhere), "namespace does not exist"},
		{insert("example.com/v1", "Backup", elsewhere), "namespace does not exist"},
		{"DELETE FROM namespaces;" + insert("v1", "Pod", ""), "is being deleted"},
		{"INSERT INTO proposal (key, value) VALUES ('/registry/deployments/shop/a', '{}')", "namespace does not exist"},

		{increment + increment, "conflict"},
		{increment + "UPDATE deployments SET replicas = 2", "conflict"},
		{increment + set("'$.spec.replicas', 2"), "conflict"},
		{increment + set("'$.spec.replicas', 5"), "conflict"},
		{set("'$.spec.replicas', 5") + increment, "conflict"},
		{set("'$.spec.replicas', 5") + set("'$.spec.replicas', 5"), "conflict"},
		{"DELETE FROM labels; UPDATE labels SET value = 'shop'", "conflict"},
		{remove + increment, "deletes this object"},
		{remove + remove, "deletes this object"},
	} {
		s.expectFailure(t, c[0], c[1])
	}
	for statements, proposals := range map[string]string{
		"INSERT INTO proposal (key, patch) VALUES ('" + webKey + `', '{"spec":{"replicas":null}}')`: "1",
		set("'$.spec.template.metadata.creationTimestamp', NULL"):                                   "1",
		set("'$.spec.a', hex(zeroblob(700000))"):                                                    "1",
		insert("v1", "PersistentVolume", elsewhere):                                                 "1",
		insert("v1", "ConfigMap", `"name":"web","uid":null,"creationTimestamp":null`):               "1",
		insertSpec("free.io/v1", "Note", `{"a":[null]}`):                                            "1",
		insertSpec("discovery.k8s.io/v1", "EndpointSlice", `{"ports":null}`):                        "1",
		insertSpec("v1", "ClusterRole", `{},"aggregationRule":{},"rules":null`):                     "1",
		insert("v1", "Pod", `"generateName":"p"`) + insert("v1", "Pod", `"generateName":"p"`):       "2",
		insert("v1", "Namespace", `"name":"shop"`) + insert("v1", "Pod", elsewhere):                 "2",
		remove + insert("apps/v1", "Deployment", `"name":"web"`):                                    "2",
	} {
		s.MustExec(statements)
		s.expect(t, "SELECT count(*) FROM proposal", proposals)
		s.MustExec("DELETE FROM proposal")
	}
}

func TestNoStatementDestroysWhatItChoseFromStaleRows(t *testing.T) {
	s := openWithObjects(t)
	const (
		scale   = "UPDATE deployments SET replicas = 7;"
		relabel = "UPDATE labels SET value = 'keep';"
		insert  = "INSERT INTO all_objects (json) VALUES (" + podJSON + ");"
		patch   = "INSERT INTO proposal (key, patch) VALUES ('" + webKey + "', '{}');"
		remove  = "DELETE FROM deployments;"
		other   = "DELETE FROM all_objects WHERE name = 'db';"
	)
	for _, c := range [][3]string{
		{relabel, remove, "a DELETE cannot see"},
		{scale, other, "a DELETE cannot see"},
		{insert, other, "a DELETE cannot see"},
		{patch, other, "a DELETE cannot see"},
		{scale, "DELETE FROM labels", "a DELETE cannot see"},
		{scale, relabel, "an UPDATE cannot see"},
		{patch, scale, "an UPDATE cannot see"},
		{remove, scale, "an UPDATE cannot see"},
		{remove, other, ""},
		{other, scale, ""},
		{insert, scale, ""},
		{scale, insert, ""},
	} {
		s.MustExec("BEGIN;" + c[0])
		_, err := s.Exec(c[1])
		s.MustExec("COMMIT")
		if (err == nil) != (c[2] == "") || err != nil && !strings.Contains(err.Error(), c[2]) {
			t.Errorf("%s %s: got %v, want %q", c[0], c[1], err, c[2])
		}
		s.expect(t, "SELECT count(*) FROM proposal WHERE error IS NOT NULL", "0") // the earlier statement can commit
		s.MustExec("DELETE FROM proposal")
	}

	s.MustExec("CREATE TABLE button (n); CREATE TRIGGER button AFTER INSERT ON button BEGIN " + scale + relabel + other + "END")
	s.MustExec("INSERT INTO button VALUES (1)")
	s.expect(t, "SELECT verb FROM proposal ORDER BY id", "update", "update", "delete")
}

// expectFailure runs statements in a trigger, so that an error leaves no proposal of an earlier one.
func (s *store) expectFailure(t *testing.T, statements, message string) {
	t.Helper()
	s.MustExec("CREATE TABLE button (n); CREATE TRIGGER button AFTER INSERT ON button BEGIN " +
		strings.TrimSuffix(statements, ";") + "; END")
	s.expectWrite(t, "INSERT INTO button VALUES (1)", message)
	s.MustExec("DROP TABLE button")
}

func TestJSONBIsAccepted(t *testing.T) {
	s := openWithObjects(t)
	s.MustExec("UPDATE all_objects SET json = jsonb_set(json, '$.spec.replicas', 3)" + isWeb)
	s.MustExec("INSERT INTO all_objects (json) VALUES (jsonb(" + podJSON + "))")
	s.expect(t, "SELECT value FROM proposal ORDER BY id", strings.Replace(webJSON, "2", "3", 1), strings.Trim(podJSON, "'"))
}

func TestAnEarlierVersionKeepsItsNulls(t *testing.T) {
	s := openWithObjects(t)
	earlier := strings.Replace(webJSON, "2", "null", 1)
	s.put(t, write{key: webKey, value: earlier})
	s.put(t, write{key: webKey, value: webJSON})
	s.MustExec("UPDATE all_objects SET json = ?"+isWeb, earlier)
	s.expect(t, "SELECT value FROM proposal", earlier)
}
