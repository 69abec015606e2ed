package importer

import (
	"os"
	"regexp"
	"strings"
	"testing"
)

func TestRedactedUIDs(t *testing.T) {
	dump, err := os.ReadFile("testdata/owners.yaml")
	must(t, err)
	const zero = "00000000-0000-0000-0000-000000000000"
	const owners = `SELECT printf('%s %s %d', name, top_name, owner_exists) FROM object_owners
		WHERE kind = 'Pod' ORDER BY 1`
	const references = `SELECT f.kind || ' ' || target.name FROM object_fields AS f
		JOIN all_objects AS target ON target.uid = f.value
		WHERE field GLOB '*uid*' AND field <> 'metadata.uid' AND field NOT GLOB '*ownerRef*' ORDER BY 1`
	for name, c := range map[string]struct{ pattern, replacement string }{
		"zero":               {`uid: \w+`, "uid: " + zero},
		"equal":              {`uid: \w+`, "uid: abc"},
		"removed":            {` uid: \w+`, ` uid: ""`},
		"only of objects":    {`(metadata: \{name: [\w-]+), uid: \w+`, "$1"},
		"only in references": {`(kind: \w+, name: [\w-]+), uid: \w+`, "$1, uid: REDACTED"},
	} {
		t.Run(name, func(t *testing.T) {
			redacted := regexp.MustCompile(c.pattern).ReplaceAllString(string(dump), c.replacement)
			imported, log := runImport(t, Options{Files: saved(t, redacted)})
			contains(t, log, "resolved by name")
			expectRows(t, imported, `SELECT count(*) - count(DISTINCT uid) FROM live WHERE namespace <> ''`, "0")
			expectRows(t, imported, owners, "db-1-a db 1,orphan gone 0,static node 1,web-1-a web 1")
			expectRows(t, imported, references, "EndpointSlice web-1-a,Event db-1-a,PersistentVolume data,Secret robot")
			expectRows(t, imported, `SELECT cause.key FROM request AS r
				JOIN request AS cause ON cause.revision = r.cause_revision WHERE r.key GLOB '*/db-1-a'`,
				"/registry/replicasets/shop/db-1")
		})
	}

	t.Run("intact, with a recreated owner", func(t *testing.T) {
		imported, log := runImport(t, Options{Files: saved(t, strings.Replace(string(dump), "uid: r2", "uid: new", 1))})
		expectRows(t, imported, owners, "db-1-a db-1 0,orphan gone 0,static node 1,web-1-a web 1")
		expectRows(t, imported, `SELECT uid FROM all_objects WHERE name = 'shop'`, "ns,ns")
		if strings.Contains(log, "UID") {
			t.Errorf("the report mentions UIDs:\n%s", log)
		}
	})
}
