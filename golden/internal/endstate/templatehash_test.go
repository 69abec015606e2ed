package endstate

import (
	"strings"
	"testing"
)

// rolloutWith has an operator that labels the pods of two ReplicaSets, and copies a pod's name and a constant.
func rolloutWith(t *testing.T, first, second, constant string) *Reference {
	t.Helper()
	fill := strings.NewReplacer("H1", first, "H2", second, "CONSTANT", constant).Replace
	var writes []string
	for _, write := range []string{
		`operator deployments/default/web {"spec": {"image": "shop:CONSTANT"}}`,
		`server replicasets/default/web-H1 {}`,
		`server replicasets/default/web-H2 {}`,
		`server pods/default/web-H1-xxxxx {"metadata": {"generateName": "web-H1-"}}`,
		`server pods/default/web-H2-zzzzz {"metadata": {"generateName": "web-H2-"}}`,
		`operator pods/default/web-H1-xxxxx {"metadata": {"generateName": "web-H1-"}, "role": "old"}`,
		`operator pods/default/web-H2-zzzzz {"metadata": {"generateName": "web-H2-"}, "role": "new"}`,
		`server deployments/default/web {"spec": {"image": "shop:CONSTANT"}, "message": "ReplicaSet \"web-H2\" is up"}`,
		`operator sites/default/a {"pods": {"web-H2-zzzzz": "H2"}}`,
	} {
		writes = append(writes, fill(write))
	}
	return referenceOf(t, writes...)
}

func TestTemplateHashNeverDecidesAVerdict(t *testing.T) {
	before := rolloutWith(t, "9754f8d88", "5b6c7d8f9", "4455667")
	text, err := goldenOf(before).Marshal()
	must(t, err)
	if strings.Contains(string(text), "9754f8d88") || strings.Contains(string(text), "5b6c7d8f9") {
		t.Errorf("the file has a hash:\n%s", text)
	}
	earlier, err := ParseGolden([]byte(`format: 4
deployments/default/web: {spec.image: "shop:4455667", message: ReplicaSet "web-5b6c7d8f9" is up}
pods/default/web-9754f8d88-*: {metadata.generateName: web-9754f8d88-, role: old}
pods/default/web-5b6c7d8f9-*: {metadata.generateName: web-5b6c7d8f9-, role: new}
sites/default/a: {pods.web-5b6c7d8f9-*: 5b6c7d8f9}`))
	must(t, err)
	for _, file := range []*Golden{savedGolden(t, before), earlier} {
		wantLines(t, file.Compare(goldenOf(rolloutWith(t, "44d8b9c7f", "6bbcc55dd4", "4455667"))))
		differences := file.Compare(goldenOf(rolloutWith(t, "44d8b9c7f", "6bbcc55dd4", "4455668")))
		if len(differences) != 1 || differences[0].Field != "spec.image" {
			t.Errorf("another constant gives %q", lines(differences))
		}
	}
}
