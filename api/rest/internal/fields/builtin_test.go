package fields

import (
	"bytes"
	"encoding/json"
	"flag"
	"os"
	"testing"

	"go.yaml.in/yaml/v2"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/applyconfigurations"
	clientscheme "k8s.io/client-go/kubernetes/scheme"
	"sigs.k8s.io/structured-merge-diff/v7/schema"
)

var update = flag.Bool("update", false, "write builtin.jsonl")

func TestBuiltinSchemaIsClientGos(t *testing.T) {
	pod := &corev1.Pod{TypeMeta: metav1.TypeMeta{APIVersion: "v1", Kind: "Pod"}}
	value, err := applyconfigurations.NewTypeConverter(clientscheme.Scheme).ObjectToTyped(pod)
	if err != nil {
		t.Fatal(err)
	}
	want := value.Schema().Types
	if *update {
		writeBuiltinSchema(t, want)
	}
	got := builtinParser().Schema.Types
	if len(got) != len(want) {
		t.Fatalf("builtin.jsonl has %d types, want %d; run make generate", len(got), len(want))
	}
	for i := range want {
		if asYAML(t, got[i]) != asYAML(t, want[i]) { // TypeDef.Equals compares some pointers by address
			t.Errorf("%s differs from client-go's; run make generate", want[i].Name)
		}
	}
}

func writeBuiltinSchema(t *testing.T, types []schema.TypeDef) {
	t.Helper()
	var lines bytes.Buffer
	for _, def := range types {
		if err := json.NewEncoder(&lines).Encode(toJSONType(def.Name, schema.TypeRef{Inlined: def.Atom})); err != nil {
			t.Fatal(err)
		}
	}
	builtinSchema = lines.Bytes()
	if err := os.WriteFile("builtin.jsonl", builtinSchema, 0o644); err != nil {
		t.Fatal(err)
	}
}

func toJSONType(name string, ref schema.TypeRef) jsonType {
	t := jsonType{Name: name, Ref: ref.NamedType, Relationship: ref.ElementRelationship, Scalar: ref.Inlined.Scalar}
	if l := ref.Inlined.List; l != nil {
		t.List = &jsonCollection{Element: toJSONType("", l.ElementType), Relationship: l.ElementRelationship, Keys: l.Keys}
	}
	if m := ref.Inlined.Map; m != nil {
		t.Map = &jsonCollection{Element: toJSONType("", m.ElementType), Relationship: m.ElementRelationship, Unions: m.Unions}
		for _, f := range m.Fields {
			field := toJSONType(f.Name, f.Type)
			field.Default = withStringKeys(f.Default)
			t.Map.Fields = append(t.Map.Fields, field)
		}
	}
	return t
}

func withStringKeys(value any) any {
	fields, ok := value.(map[any]any)
	if !ok {
		return value
	}
	converted := map[string]any{}
	for name, field := range fields {
		converted[name.(string)] = withStringKeys(field)
	}
	return converted
}

func asYAML(t *testing.T, def schema.TypeDef) string {
	t.Helper()
	text, err := yaml.Marshal(def)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}
