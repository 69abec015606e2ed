//go:build !race

package importer

// The race detector makes sync.Pool discard values, so regexp would allocate far more than these tests allow.

import (
	"runtime"
	"strings"
	"testing"
)

func TestWideObjectsAreNotDecoded(t *testing.T) {
	const head = `{"apiVersion":"v1","kind":"Pod","metadata":{"name":"wide"},`
	values := "[" + strings.Repeat("{},", 600_000) + "{}]"
	owned := strings.Replace(head, "},", `,"ownerReferences":`+values+"}}", 1)
	files := tree{
		"field.json":  head + `"spec":{"containers":` + values + "}}" + emptyConfigMap("a"),
		"owners.json": listOf("", owned, emptyConfigMap("b")),
		"flow.yaml":   "--- " + head + `"rows":` + values + "}\n--- " + emptyConfigMap("c"),
		"keys.yaml":   "rows:\n" + strings.Repeat("- a: b\n", 600_000),
	}
	dir := files.dir(t)
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	imported, log := runImport(t, Options{Files: []string{dir}})
	runtime.ReadMemStats(&after)
	contains(t, log, "field.json: Pod wide is too large", "owners.json: Pod wide is too large",
		"flow.yaml: the object at line 1 is too large", "keys.yaml: the object at line 1 is too large")
	expectRows(t, imported, `SELECT name FROM configmaps ORDER BY 1`, "a,b,c")
	if allocated := (after.TotalAlloc - before.TotalAlloc) >> 20; allocated > 300 {
		t.Errorf("allocated %d MiB; decoding the containers alone takes over 1,000", allocated)
	}
}
