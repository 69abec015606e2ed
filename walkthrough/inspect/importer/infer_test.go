package importer

import (
	"encoding/json"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"kuberow/sqlstore"
)

func TestAuthorOfAnUpdate(t *testing.T) {
	managers := func(installer, person string) string {
		return `[{"manager":"person","fieldsV1":` + person + `},{"manager":"installer","fieldsV1":` + installer + `}]`
	}
	const mode = `{"f:data":{"f:mode":{}}}`
	for _, c := range []struct{ name, before, after, former, present, want string }{
		{
			"a key is removed", `{"data":{"mode":"a","old":"1"}}`, `{"data":{"mode":"a"}}`,
			managers(`{"f:data":{".":{},"f:old":{}}}`, mode), managers(`{"f:data":{}}`, mode), unknownManager,
		},
		{
			"a key is changed", `{"data":{"mode":"a"}}`, `{"data":{"mode":"b"}}`,
			managers(`{"f:data":{}}`, mode), managers(`{"f:data":{}}`, mode), "person",
		},
		{
			"an atomic map is changed", `{"selector":{"a":"1"}}`, `{"selector":{"a":"2"}}`,
			managers(`{"f:selector":{}}`, mode), managers(`{"f:selector":{}}`, mode), "installer",
		},
	} {
		var entries []metav1.ManagedFieldsEntry
		must(t, json.Unmarshal([]byte(c.present), &entries))
		old := sqlstore.KV{Value: []byte(c.before), ManagedFields: []byte(c.former)}
		if got := updater(entries, old, []byte(c.after)); got != c.want {
			t.Errorf("%s: got %s, want %s", c.name, got, c.want)
		}
	}
}
