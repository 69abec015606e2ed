package gitexport

import (
	"bytes"
	"encoding/json"
	"math/rand/v2"
	"testing"

	"go.yaml.in/yaml/v2"
	utiljson "k8s.io/apimachinery/pkg/util/json"

	"kuberow/walkthrough/inspect/redact"
)

// The reference decodes, searches and encodes each version as a whole.
func TestCachedSectionsChangeNoFile(t *testing.T) {
	var cache sectionCache
	r := rand.New(rand.NewPCG(1, 2))
	parts := []any{nil, "text", map[string]any{}, map[string]any{"password": "hunter-22"},
		map[string]any{"env": []any{map[string]any{"name": "TOKEN", "value": "hunter-23"}}}}
	for range 10 {
		parts = append(parts, randomMap(r, 3))
	}
	parts = append(parts, map[string]any{"db-password-2": "hunter-24"}, []any{"--password", "hunter-25"},
		[]any{"mysql"}, []any{"-phunter-26"}, "ConfigMap", "TOKEN", "hunter-27")
	fields := []string{"data", "items", "labels", "kind", "name", "value", "command", "args", "env", "binaryData", ""}
	for range 300 { // the same parts recur at other depths, and beside the fields that affect the search
		nested := map[string]any{}
		for range 1 + r.IntN(3) {
			nested[fields[r.IntN(len(fields))]] = parts[r.IntN(min(len(parts), 25+r.IntN(100)))]
		}
		parts = append(parts, []any{nested, []any{nested}, []any{[]any{nested}}}[r.IntN(3)])
	}
	for range 3000 {
		stored := map[string]any{"kind": []string{"Pod", "ConfigMap"}[r.IntN(2)]}
		for _, name := range []string{"metadata", "spec", "status", "data"}[r.IntN(2):] {
			stored[name] = parts[r.IntN(len(parts))]
		}
		value, err := json.Marshal(stored)
		var whole map[string]any
		if err != nil || utiljson.Unmarshal(value, &whole) != nil {
			t.Fatalf("%v is not JSON: %v", stored, err)
		}
		wantHides := redact.Credentials(whole, nil, redact.Hide)
		want, wantErr := yaml.Marshal(whole)
		object, hides := cache.decode(value, nil)
		got, err := cache.yaml.marshal(object)
		if err != nil || wantErr != nil || hides != wantHides || !bytes.Equal(got, want) {
			t.Fatalf("got %t, %v:\n%s\nwant %t, %v:\n%s", hides, err, got, wantHides, wantErr, want)
		}
	}
}
