package importer

import (
	"fmt"
	"strings"
	"testing"
)

func TestEmbeddedSecrets(t *testing.T) {
	const (
		secret    = "kind: Secret\nmetadata:\n  name: {{ .Name }}\nstringData:\n  password: swordfish\n"
		reference = "---\nkind: Gateway\nmetadata: {}\nrefs:\n- kind: Secret\n  name: tls\n"
	)
	configMap := func(value string) string { return fmt.Sprintf(`{"data":{"a":%q}}`, value) }
	for value, want := range map[string]string{
		secret + reference:                      "\n" + reference,
		reference:                               reference,
		configMap(secret):                       configMap("\n"),
		`{kind: "Secret", data: {a: YQ==}}`:     "data:\n  a: \"\"\nkind: Secret\n",
		`{"kind":"Secret","data":{"a":"YQ=="}}`: `{"kind":"Secret","data":{"a":""}}`,
	} {
		var log strings.Builder
		c := &Copy{report: newReport(&log)}
		o := &object{name: "addons", json: []byte(configMap(value))}
		must(t, c.removeSecretValues(o))
		c.report.flush()
		if string(o.json) != configMap(want) || strings.Contains(log.String(), "addons") != (value != want) {
			t.Errorf("%q became %s, with the report %q", value, o.json, &log)
		}
	}
}
