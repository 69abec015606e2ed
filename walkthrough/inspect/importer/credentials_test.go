package importer

import (
	"fmt"
	"io"
	"testing"
)

func TestCredentialsKeepTheirNumbersAcrossAStop(t *testing.T) {
	const values = `SELECT value ->> '$.data.password' FROM kv WHERE key GLOB '/registry/configmaps/default/?'`
	source := serve(t, t.TempDir())
	put := func(name, password string) {
		source.do("PATCH", "/api/v1/namespaces/default/configmaps/"+name, fmt.Sprintf(
			`{apiVersion: v1, kind: ConfigMap, metadata: {name: %s}, data: {password: %s}}`, name, password))
	}
	put("m", "quince")
	put("o", "quince")
	imported, report := runImport(t, Options{Source: source.source()})
	contains(t, report, "other passwords may remain", "ConfigMap default/m")
	c := serve(t, imported.options.DataDir)
	c.await(values, "hidden-1,hidden-1")

	put("a", "medlar") // it is listed first
	resumed, err := Reopen(t.Context(), Options{Source: source.source(), DataDir: c.DataDir(), Log: io.Discard})
	must(t, err)
	defer record(t, resumed, c)()
	c.await(`SELECT ended IS NULL FROM import_gaps WHERE resource = '*'`, "0")
	put("p", "quince")
	c.await(values+` ORDER BY key`, "hidden-2,hidden-1,hidden-1,hidden-1")
}

func TestCredentialsInLogsAreHidden(t *testing.T) {
	got := withoutCredentials([]byte("dial postgres://app:quince@db\nlogin password=quince failed\n"))
	if string(got) != "dial postgres://app:(hidden)@db\nlogin password=(hidden) failed\n" {
		t.Errorf("got %q", got)
	}
}
