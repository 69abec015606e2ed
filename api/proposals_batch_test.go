package api_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
)

// insertOf returns a statement that inserts objects of the core group, each given as its kind, metadata and other fields.
func insertOf(objects ...[3]string) string {
	var rows []string
	for _, o := range objects {
		rows = append(rows, fmt.Sprintf(`('{"apiVersion":"v1","kind":"%s","metadata":{%s}%s}')`, o[0], o[1], o[2]))
	}
	return "INSERT INTO all_objects (json) VALUES " + strings.Join(rows, ", ") + ";"
}

func TestRowsThatArePendingTogether(t *testing.T) {
	const (
		removeNotes = "DELETE FROM configmaps WHERE name = 'notes';"
		removePod   = "DELETE FROM pods WHERE name = 'p';"
		ports       = `,"spec":{"type":"NodePort","clusterIP":"10.96.0.50","ports":[{"port":80,"nodePort":30001}]}`
		containers  = `,"spec":{"nodeName":"n","serviceAccountName":"robot","containers":[{"name":"c","image":"nginx"}]}`
		untouched   = "notes=1 p= robot= s="
	)
	configMap := func(name string) [3]string {
		return [3]string{"ConfigMap", `"name":"` + name + `"`, `,"data":{"a":"2"}`}
	}
	shop := [3]string{"Namespace", `"name":"shop"`}
	inShop := func(name string) [3]string {
		return [3]string{"ConfigMap", `"namespace":"shop","name":"` + name + `"`}
	}
	account := [3]string{"ServiceAccount", `"name":"robot"`}
	pod := [3]string{"Pod", `"name":"p"`, containers}
	service := func(name string) [3]string { return [3]string{"Service", `"name":"` + name + `"`, ports} }
	e := newEditor(t)
	for _, c := range []struct{ name, statements, statuses, objects string }{
		{"rename", removeNotes + insertOf(configMap("new")), "done done", "new=2 p= robot= s="},
		{"refused rename", removeNotes + insertOf(configMap("Bad")), "refused refused", untouched},
		{"one refused row", insertOf(configMap("a"), configMap("Bad"), configMap("b")), "refused refused refused", untouched},
		{"another statement", insertOf(configMap("Bad")) + "UPDATE deployments SET replicas = 2;", "refused refused", untouched},
		{"replace", removeNotes + insertOf(configMap("notes")), "done done", "notes=2 p= robot= s="},
		{"refused replace", removeNotes + insertOf([3]string{"ConfigMap", `"name":"notes"`, `,"data":{"?":""}`}),
			"refused refused", untouched},
		{"replace of what terminates", removePod + insertOf(pod), "refused refused", untouched},
		{"rename that needs a port", "DELETE FROM services;" + insertOf(service("t")), "done done", "notes=1 p= robot= t="},
		{"refused rename that needs a port", "DELETE FROM services;" + insertOf(service("T")), "refused refused", untouched},
		{"namespace and object", insertOf(shop, inShop("a")), "done done", "a= " + untouched},
		{"put and patch", `INSERT INTO proposal (key, value, patch) VALUES ('/registry/configmaps/default/z', '{}', NULL),
			('/registry/configmaps/default/z', NULL, '{"data":{"a":"3"}}');`, "done done", untouched + " z=3"},
	} {
		e.db.MustExec(insertOf([3]string{"ConfigMap", `"name":"notes"`, `,"data":{"a":"1"}`}, account, pod, service("s")))
		e.apply()
		e.db.MustExec("DELETE FROM proposal; BEGIN;" + c.statements + "COMMIT")
		e.apply()
		statuses := e.query(`SELECT group_concat(status, ' ' ORDER BY id) FROM proposal`)
		objects := e.query(`SELECT group_concat(name || '=' || coalesce(json ->> '$.data.a', ''), ' ' ORDER BY name)
			FROM all_objects WHERE api_group = '' AND kind <> 'Namespace' AND json ->> '$.metadata.deletionTimestamp' IS NULL`)
		if statuses != c.statuses || objects != c.objects {
			t.Errorf("%s: the rows are %q, and the objects %q; want %q and %q\n%s", c.name, statuses, objects,
				c.statuses, c.objects, e.query(`SELECT coalesce(group_concat(error, char(10)), '') FROM proposal`))
		}
		e.request(http.MethodDelete, "/api/v1/namespaces/default/pods/p?gracePeriodSeconds=0", "")
		e.db.MustExec(`DELETE FROM all_objects WHERE kind IN ('ConfigMap', 'Service', 'ServiceAccount')`)
		e.apply()
	}
}

func TestAnEarlierVersionIsRestored(t *testing.T) {
	e := newEditor(t)
	const web = editedDeployments + "/web"
	e.request(http.MethodPatch, web+"/status", `{"status":{"replicas":1}}`)
	e.request(http.MethodPatch, web, `{"spec":{"replicas":4,"minReadySeconds":5}}`)
	e.request(http.MethodPatch, web+"/status", `{"status":{"replicas":4}}`)
	e.db.MustExec(updateWeb(`(SELECT value FROM kv WHERE key = all_objects.key AND version = 2)`))
	e.expect("done", "[1,null,4]")
}

func TestAnEditThatTheServerWouldUndoIsRefused(t *testing.T) {
	e := newEditor(t)
	const spec = "'$.spec.template.spec."
	const memory = spec + "containers[0].resources.requests.memory'"
	for _, c := range [][2]string{
		{"json_set(json, " + spec + "serviceAccountName', 'robot', " + memory + ", '1Gi')", "done"},
		{"json_set(json, " + memory + ", '1024Mi')", "done"},
		{"json_remove(json, '$.spec.replicas')", "done"},
		{"json_remove(json_set(json, '$.spec.replicas', 2), " + spec + "serviceAccountName')", "put its value back"},
		{"json_set(json, " + spec + "serviceAccount', 'other')", "put its value back"},
		{"json_remove(json, " + spec + "serviceAccountName', " + spec + "serviceAccount')", "done"},
	} {
		e.db.MustExec(updateWeb(c[0]))
		e.expect(c[1], "[1,null,null]")
	}
	if got := e.query(`SELECT group_concat(revision IS NOT NULL, '' ORDER BY id) FROM proposal`); got != "100001" {
		t.Errorf("the proposals that have a revision are %s, want the first and the last", got)
	}
}

func TestDeletingWhatHasGoneChangesNothing(t *testing.T) {
	e := newEditor(t)
	e.db.MustExec("DELETE FROM deployments")
	e.request(http.MethodDelete, editedDeployments+"/web", "")
	if got := e.apply(); !strings.HasPrefix(got, "done") || e.query(`SELECT count(revision) FROM proposal`) != "0" {
		t.Errorf("the result is %q, want done without a revision", got)
	}
}

func TestAFailedStatementRefusesTheDeletionsOfItsTransaction(t *testing.T) {
	e := newEditor(t)
	e.db.SetMaxOpenConns(1)
	e.db.MustExec("BEGIN; DELETE FROM deployments")
	if _, err := e.db.Exec(insertOf([3]string{"ConfigMap", `"name":"a","namespace":"missing"`})); err == nil {
		t.Fatal("a missing namespace was accepted")
	}
	e.db.MustExec("COMMIT")
	e.expect("namespace does not exist", "[1,null,null]")
	e.db.MustExec("DELETE FROM deployments")
	e.apply()
	if got := e.query(`SELECT group_concat(status, ' ' ORDER BY id) FROM proposal`); got != "refused refused done" {
		t.Errorf("the rows are %s, want only the second deletion done", got)
	}
}
