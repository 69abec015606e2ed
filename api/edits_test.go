package api_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/jmoiron/sqlx"

	"kuberow/api/apitest"
	"kuberow/api/kinds/builtin"
)

const (
	editedDeployments = "/apis/apps/v1/namespaces/default/deployments"
	editedManifest    = `{"apiVersion":"apps/v1","kind":"Deployment","metadata":{"name":"web"},"status":{},"spec":{
		"selector":{"matchLabels":{"a":"b"}},
		"template":{"metadata":{"labels":{"a":"b"}},"spec":{"containers":[{"name":"c","image":"nginx"}]}}}}`
)

// An editor writes with SQL, and decides when the server takes its proposals.
type editor struct {
	*apitest.Server
	t  *testing.T
	db *sqlx.DB
}

func newEditor(t *testing.T) editor {
	t.Helper()
	s := apitest.Start(t, builtin.Resources(), nil)
	db := sqlx.MustConnect("sqlite", "file:"+s.Store.Path()+"?_pragma=busy_timeout(300000)")
	t.Cleanup(func() { _ = db.Close() })
	e := editor{s, t, db}
	e.request(http.MethodPost, "/api/v1/namespaces", `{"metadata":{"name":"default"}}`)
	e.request(http.MethodPost, editedDeployments, editedManifest)
	return e
}

func (e editor) request(method, path, body string) {
	e.t.Helper()
	contentType := "application/json"
	if method == http.MethodPatch {
		contentType = "application/merge-patch+json"
	}
	if code, response := e.Do(method, path, body, "Content-Type", contentType); code >= http.StatusBadRequest {
		e.t.Fatalf("%s %s: %s", method, path, response)
	}
}

func (e editor) query(query string) (value string) {
	e.t.Helper()
	if err := e.db.Get(&value, query); err != nil {
		e.t.Fatalf("%s: %v", query, err)
	}
	return value
}

// apply returns the result of the last proposal: its error, or else done and its key.
func (e editor) apply() string {
	e.t.Helper()
	if err := e.TakePendingProposals(e.t.Context()); err != nil {
		e.t.Fatal(err)
	}
	return e.query(`SELECT coalesce(error, status || ' ' || key) FROM proposal ORDER BY id DESC LIMIT 1`)
}

func (e editor) expect(result, fields string) {
	e.t.Helper()
	if got := e.apply(); !strings.Contains(got, result) {
		e.t.Errorf("the result is %q, want %q", got, result)
	}
	got := e.query(`SELECT json_extract(json, '$.spec.replicas', '$.spec.minReadySeconds', '$.status.replicas')
		FROM all_objects WHERE name = 'web'`)
	if got != fields {
		e.t.Errorf("replicas, minReadySeconds and status.replicas are %s, want %s", got, fields)
	}
}

func updateWeb(value string) string {
	return "UPDATE all_objects SET json = " + value + " WHERE name = 'web';"
}

func scaleWeb(n int) string {
	return updateWeb(fmt.Sprintf("json_set(json, '$.spec.replicas', %d)", n))
}

func TestEditsThatAreAppliedOrRefused(t *testing.T) {
	e := newEditor(t)
	const insert = "INSERT INTO all_objects (json) "
	const manifest = "'" + editedManifest + "'"
	const patch = "INSERT INTO proposal (key, patch) VALUES ('/registry/deployments/default/web', "
	for _, c := range [][2]string{
		{updateWeb(`json_set(json, '$.spec.replcas', 2)`), `strict decoding error: unknown field "spec.replcas"`},
		{updateWeb(`json_set(json, '$.spec.paused', true)`), "json: cannot unmarshal number into Go struct field " +
			"DeploymentSpec.spec.paused of type bool; hint: write json('true')"},
		{insert + `VALUES ('{"apiVersion":"v1","kind":"Secret","metadata":{"name":"s"},"data":{"a":"hello!"}}')`,
			"BadRequest (the message is not kept, because it could quote a secret); hint: a Secret's data is base64"},
		{patch + `'{"spec":{"replcas":2}}')`, `strict decoding error: unknown field "spec.replcas"`},
		{patch + `'{"spec":{"replicas":2},"status":{"replicas":2}}')`, "status cannot be changed"},
		{`INSERT INTO proposal (key, value) VALUES ('/registry/deployments/default/web', json_set(` + manifest +
			`, '$.status.replicas', 2))`, "status cannot be set"},
		{patch + `'{"spec":{"paused":1}}')`, "json: cannot unmarshal number"},
		{updateWeb(`json_set(json, '$.status.replicas', 2, '$.spec.replicas', 2)`), "status cannot be changed"},
		{updateWeb(`json_set(` + manifest + `, '$.status.replicas', 2)`), "status cannot be changed"},
		{updateWeb(`json_remove(json, '$.metadata.uid')`), "metadata.uid cannot be changed"},
		{updateWeb(`json_set(json, '$.metadata.generation', 7)`), "metadata.generation cannot be changed"},
		{updateWeb(`json_set(json, '$.metadata.name', 'other')`), "metadata.name cannot be changed"},
		{updateWeb(`json_set(json, '$.metadata.resourceVersion', '1')`), "conflict: "},
		{`UPDATE all_objects SET json = json_remove(json, '$.spec.finalizers') WHERE kind = 'Namespace'`,
			"spec.finalizers cannot be changed"},
		{updateWeb(manifest), "done /registry/deployments/default/web"},
		{`UPDATE labels SET value = 'other' WHERE resource = 'namespaces'`,
			"metadata.labels[kubernetes.io/metadata.name] cannot be changed this way"},
		{`DELETE FROM labels WHERE resource = 'namespaces'`,
			"metadata.labels[kubernetes.io/metadata.name] cannot be changed this way"},

		{insert + "VALUES (json_set(" + manifest + ", '$.metadata.name', 'new', '$.status.replicas', 2))",
			"status cannot be set"},
		{insert + `VALUES ('{"apiVersion":"v1","kind":"Deployment"}')`, `no matches for kind "Deployment" in version "v1"`},
		{`INSERT INTO proposal (verb, key, value)
			VALUES ('create', 'Pod', '{"apiVersion":"v1","kind":"Pod","metadata":{"namespace":"a/b"}}')`, "invalid namespace"},
		{insert + `VALUES ('{"apiVersion":"v1","kind":"Secret","metadata":{"generateName":"s-"}}')`,
			"done /registry/secrets/default/s-"},
		{insert + `VALUES ('{"apiVersion":"v1","kind":"Node","metadata":{"name":"n"},"status":{"phase":"Running"}}')`,
			"done /registry/minions/n"},
		{insert + `SELECT json_set(json, '$.metadata.name', 'copy') FROM all_objects WHERE kind = 'Namespace'`,
			"done /registry/namespaces/copy"},
		{"DELETE FROM all_objects WHERE kind = 'Secret'", "done /registry/secrets/default/s-"},
	} {
		e.db.MustExec(c[0])
		if got := e.apply(); !strings.HasPrefix(got, c[1]) {
			t.Errorf("%s\n got %s\nwant %s", c[0], got, c[1])
		}
	}
	const state = `SELECT group_concat(name || ' ' || version) FROM live JOIN kv USING (id)
		WHERE resource IN ('deployments', 'secrets')`
	if got := e.query(state); got != "web 1" {
		t.Errorf("the objects and their versions are %s, want only the unchanged Deployment", got)
	}
}

func TestWritesBetweenAnEditAndItsApplication(t *testing.T) {
	e := newEditor(t)
	const web = editedDeployments + "/web"
	e.db.MustExec(scaleWeb(2))
	e.request(http.MethodPatch, web, `{"spec":{"minReadySeconds":5}}`)
	e.request(http.MethodPatch, web+"/status", `{"status":{"replicas":1}}`)
	e.expect("done", "[2,5,1]")

	e.db.MustExec(scaleWeb(3))
	e.request(http.MethodPatch, web, `{"spec":{"replicas":4}}`)
	e.expect("also changed spec.replicas", "[4,5,1]")

	e.db.MustExec("UPDATE deployments SET replicas = replicas + 1")
	e.request(http.MethodPatch, web, `{"spec":{"replicas":5}}`)
	e.expect("also changed spec.replicas", "[5,5,1]")

	e.db.MustExec(updateWeb("'" + editedManifest + "'"))
	e.request(http.MethodPatch, web+"/status", `{"status":{"replicas":5}}`)
	e.expect("done", "[1,null,5]")

	for _, statement := range []string{
		scaleWeb(2), "DELETE FROM all_objects WHERE name = 'web'",
		"UPDATE deployments SET replicas = 2", "DELETE FROM deployments",
	} {
		e.db.MustExec(statement)
		e.request(http.MethodDelete, web, "")
		e.request(http.MethodPost, editedDeployments, editedManifest)
		e.expect("conflict", "[1,null,null]")
	}

	e.db.MustExec(scaleWeb(2))
	e.request(http.MethodDelete, web, "")
	if got := e.apply(); got != `deployments.apps "web" not found` {
		t.Errorf("an edit of a deleted object: %s", got)
	}
}

// Each write adds an annotation of its own, and every second one also increments a shared counter.
func TestNoAcknowledgedWriteIsLost(t *testing.T) {
	const rounds = 60
	e := newEditor(t)
	var overHTTP, overSQL []int
	t.Run("writers", func(t *testing.T) {
		t.Run("http", func(t *testing.T) {
			t.Parallel()
			e := editor{e.Server, t, e.db}
			for i := range rounds {
				body := e.query(`SELECT json_set(` + concurrentChange("http", i) + `, '$.metadata.resourceVersion',
					'' || mod_revision) FROM all_objects JOIN kv USING (id) WHERE name = 'web'`)
				if code, response := e.Do(http.MethodPut, editedDeployments+"/web", body); code == http.StatusOK {
					overHTTP = append(overHTTP, i)
				} else if code != http.StatusConflict {
					t.Error(response)
				}
			}
		})
		t.Run("sql", func(t *testing.T) {
			t.Parallel()
			e := editor{e.Server, t, e.db}
			for i := range rounds {
				e.db.MustExec(updateWeb(concurrentChange("sql", i)))
				if result := e.apply(); strings.HasPrefix(result, "done") {
					overSQL = append(overSQL, i)
				} else if !strings.HasPrefix(result, "conflict: ") {
					t.Error(result)
				}
			}
		})
	})
	replicas := 1
	for writer, numbers := range map[string][]int{"http": overHTTP, "sql": overSQL} {
		var want []string
		for _, i := range numbers {
			want = append(want, fmt.Sprintf("%s-%02d", writer, i))
			replicas += i % 2
		}
		got := e.query(`SELECT coalesce(group_concat(a.key, ' '), '')
			FROM all_objects AS o, json_each(o.json, '$.metadata.annotations') AS a WHERE a.key GLOB '` + writer + `-*'`)
		if got != strings.Join(want, " ") {
			t.Errorf("the annotations are %s, want %s", got, want)
		}
	}
	if got := e.query(`SELECT replicas FROM deployments`); got != fmt.Sprint(replicas) {
		t.Errorf("the counter is %s, want %d", got, replicas)
	}
	t.Logf("of %d writes each, %d over HTTP and %d over SQL were acknowledged", rounds, len(overHTTP), len(overSQL))
}

// concurrentChange adds an annotation, and in odd rounds also a replica.
func concurrentChange(writer string, round int) string {
	return fmt.Sprintf(`json_set(all_objects.json, '$.metadata.annotations."%s-%02d"', 'x',
		'$.spec.replicas', json_extract(all_objects.json, '$.spec.replicas') + %d)`, writer, round, round%2)
}
