package importer

import (
	"encoding/base64"
	"fmt"
	"io"
	"testing"
)

func TestPrivateKeysKeepTheirNumbersAcrossAStop(t *testing.T) {
	const (
		key    = "-----BEGIN PRIVATE KEY-----\nQuinceQuinceQuinceQuince\n-----END PRIVATE KEY-----"
		values = `SELECT concat_ws(' ', value ->> '$.binaryData.a', value ->> '$.data.b', value ->> '$.data.password')
			FROM kv WHERE key GLOB '/registry/configmaps/default/?' ORDER BY id`
		first = "aGlkZGVuLTE= hidden-2 hidden-3"
	)
	source := serve(t, t.TempDir())
	put := func(name, fields string) {
		source.do("PATCH", "/api/v1/namespaces/default/configmaps/"+name,
			fmt.Sprintf(`{apiVersion: v1, kind: ConfigMap, metadata: {name: %s}, %s}`, name, fields))
	}
	put("m", fmt.Sprintf(`binaryData: {a: %q}, data: {b: %q, password: medlar}`,
		base64.StdEncoding.EncodeToString([]byte(key)), key))
	imported, _ := runImport(t, Options{Source: source.source()})
	c := serve(t, imported.options.DataDir)
	if got := c.query(values); got != first {
		t.Fatalf("got %q", got)
	}
	resumed, err := Reopen(t.Context(), Options{Source: source.source(), DataDir: c.DataDir(), Log: io.Discard})
	must(t, err)
	defer record(t, resumed, c)()
	c.await(`SELECT ended IS NULL FROM import_gaps WHERE resource = '*'`, "0")
	put("p", `data: {password: damson}`)
	c.await(values, first+",hidden-4")
}
