package test

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/jmoiron/sqlx"

	"kuberow/internal/base/fielddiff"
	"kuberow/test/e2e"
)

var editsPerKind = flag.Int("edits", 8, "the number of edits per kind in TestEditsAgreeWithKubectlReplace")

// Each edit goes to kubectl replace as a dry run, and then to all_objects, so both start from the same object.
func TestEditsAgreeWithKubectlReplace(t *testing.T) {
	needBinary(t)
	r := newReader(t)
	r.serve("--deterministic", docsSeed, "--controllers=*,-deployment,-scheduler")
	testdata, err := filepath.Abs("testdata")
	if err != nil {
		t.Fatal(err)
	}
	r.mustRun(`kuberow kubectl create -f "$1/edits-crd.yaml"; kuberow kubectl create -f "$1/edits.yaml"`, testdata)
	db := sqlx.MustConnect("sqlite", filepath.Join(r.dataDir(), "cluster.db")+"?_pragma=busy_timeout(300000)")
	defer func() { _ = db.Close() }()
	get := func(query string, args ...any) (value string) {
		t.Helper()
		if err := db.Get(&value, query, args...); err != nil {
			t.Fatalf("%s: %v", query, err)
		}
		return value
	}
	outcomes := map[string]int{}
	for seed, kind := range []string{"Deployment", "Service", "ConfigMap", "Pod", "ClusterRole", "Widget"} {
		random := rand.New(rand.NewPCG(uint64(seed), 0))
		row := " WHERE name = 'edited' AND kind = '" + kind + "'"
		for range *editsPerKind {
			edit := randomEdit(t, random, db, get("SELECT json FROM all_objects"+row))
			edited := get("SELECT " + edit + " FROM all_objects" + row)
			if err := os.WriteFile(filepath.Join(r.dir, "edited.json"), []byte(edited), 0o600); err != nil {
				t.Fatal(err)
			}
			want, accepted := r.run("kuberow kubectl replace -f edited.json --dry-run=server -o json 2>stderr")

			_, err := db.Exec("DELETE FROM proposal; UPDATE all_objects SET json = " + edit + row)
			if strings.HasSuffix(edit, "NULL)") && err != nil && strings.Contains(err.Error(), "is NULL") {
				continue // kubectl would remove the field
			}
			e2e.Must(t, err)
			for get("SELECT count(*) FROM proposal WHERE status = 'pending'") != "0" {
				r.mustRun("kuberow kubectl get --raw /version") // a deterministic server first takes the proposals
			}
			reason := get("SELECT coalesce(max(error), '') FROM proposal")
			if accepted && strings.Contains(reason, "would put its value back") { // kubectl does not notice
				continue
			}
			if accepted != (reason == "") {
				t.Fatalf("%s, %s: SQL reports %q, and kubectl %q", kind, edit, reason, r.mustRun("cat stderr"))
			}
			if accepted {
				outcomes["applied"]++
				want = get("SELECT json_remove(?, '$.metadata.resourceVersion')", want)
				got := get("SELECT json FROM all_objects" + row)
				if diff := cmp.Diff(fielddiff.Decode([]byte(want)), fielddiff.Decode([]byte(got))); diff != "" {
					t.Errorf("%s, %s (-kubectl +SQL):\n%s", kind, edit, diff)
				}
				continue
			}
			outcomes["refused"]++
			printed := r.mustRun("cat stderr")
			reason, _, _ = strings.Cut(reason, "; hint: ")
			wasSent := !strings.HasPrefix(printed, "error: ") // kubectl's own checks have their own wording
			if wasSent && !strings.Contains(withoutLayout(printed), withoutLayout(reason)) {
				t.Errorf("%s, %s: SQL reports %q, and kubectl %q", kind, edit, reason, printed)
			}
		}
	}
	t.Log(outcomes)
	if len(outcomes) != 2 {
		t.Error("the edits must include accepted and refused ones")
	}
}

// withoutLayout drops what kubectl changes in a validation error: it omits the API group, and lists the causes.
func withoutLayout(message string) string {
	if _, causes, found := strings.Cut(message, " is invalid: "); found {
		message = causes
	}
	return strings.NewReplacer("[", "", "]", "", ",", "", "*", "", " ", "", "\n", "").Replace(message)
}

// randomEdit returns an SQL expression that changes one of the fields that a client may write.
func randomEdit(t *testing.T, random *rand.Rand, db *sqlx.DB, object string) string {
	t.Helper()
	var fields []struct{ Path, Type string }
	err := db.Select(&fields, `SELECT fullkey AS path, type FROM json_tree(json_remove(?, '$.kind', '$.apiVersion',
		'$.status', '$.metadata.name', '$.metadata.namespace', '$.metadata.uid', '$.metadata.generation',
		'$.metadata.creationTimestamp')) WHERE fullkey NOT IN ('$', '$.metadata')
		UNION ALL SELECT '$.metadata.labels', 'object'`, object)
	if err != nil {
		t.Fatal(err)
	}
	field := fields[random.IntN(len(fields))]
	value := fmt.Sprintf("'v%d'", random.IntN(100))
	switch choice := random.IntN(8); {
	case choice == 0:
		return fmt.Sprintf("json_remove(json, '%s')", field.Path)
	case choice == 1:
		value = []string{"NULL", "-1", "json('true')", "'Not Valid'"}[random.IntN(4)]
	case field.Type == "integer":
		value = fmt.Sprint(random.IntN(100))
	case field.Type == "object":
		field.Path += ".added"
	case field.Type == "array":
		value = fmt.Sprintf("json_extract(json, '%s[0]')", field.Path)
		field.Path += "[#]"
	}
	return fmt.Sprintf("json_set(json, '%s', %s)", field.Path, value)
}
