package rest_test

import (
	"encoding/json"
	"slices"
	"testing"

	"kuberow/api/apitest"
	"kuberow/api/kinds/builtin"
)

// A write can arrive while a list is served. An exact resourceVersion makes that repeatable.
func TestLaterWritesDoNotChangeATable(t *testing.T) {
	const classes = "/apis/storage.k8s.io/v1/storageclasses"
	const schemas = "/apis/flowcontrol.apiserver.k8s.io/v1/flowschemas"
	s := apitest.Start(t, builtin.Resources(), nil)
	create := func(path, name, annotations, fields string) string {
		metadata := `{"name":"` + name + `","labels":{"test":"yes"},"annotations":{` + annotations + `}}`
		return want(t, s, 201, "POST", path, `{"metadata":`+metadata+`,`+fields+`}`).version()
	}
	create(classes, "a", `"storageclass.kubernetes.io/is-default-class":"true"`, `"provisioner":"first"`)
	create(classes, "b", "", `"provisioner":"second"`)
	create(schemas, "a", "", `"spec":{"matchingPrecedence":20,"priorityLevelConfiguration":{"name":"low"}}`)
	version := create(schemas, "b", "", `"spec":{"matchingPrecedence":10,"priorityLevelConfiguration":{"name":"high"}}`)
	want(t, s, 200, "DELETE", classes+"/b", "")

	query := "?labelSelector=test&resourceVersionMatch=Exact&resourceVersion=" + version
	for path, expected := range map[string][][2]string{
		classes: {{"a (default)", "first"}, {"b", "second"}},
		schemas: {{"b", "high"}, {"a", "low"}},
	} {
		if got := firstTwoColumns(t, s, path+query); !slices.Equal(got, expected) {
			t.Errorf("%s: got %q, want %q", path, got, expected)
		}
	}
}

func firstTwoColumns(t *testing.T, s *apitest.Server, path string) [][2]string {
	t.Helper()
	_, text := s.Do("GET", path, "", "Accept", asTable)
	var table struct{ Rows []struct{ Cells [2]string } }
	if err := json.Unmarshal([]byte(text), &table); err != nil {
		t.Fatalf("%v in %s", err, text)
	}
	rows := make([][2]string, len(table.Rows))
	for i, row := range table.Rows {
		rows[i] = row.Cells
	}
	return rows
}
