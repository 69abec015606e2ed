package integration

import (
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"kuberow/api/rest"
	"kuberow/sqlstore"
)

func startWithFreeField(t *testing.T) server {
	s := startWithCRDs(t)
	s.define(strings.Replace(definition, `"color":{`,
		`"free":{"x-kubernetes-preserve-unknown-fields":true},"color":{`, 1))
	return s
}

// widgetWith returns a widget with a value two levels below its root.
func widgetWith(name, free string) string {
	return `{"apiVersion":"example.com/v1","kind":"Widget","metadata":{"name":"` + name +
		`","namespace":"default"},"spec":{"free":` + free + `}}`
}

func nestedArrays(depth int) string { return strings.Repeat("[", depth) + strings.Repeat("]", depth) }

func (s server) wantTableRow(name string) {
	s.t.Helper()
	code, text := s.Do("GET", widgets, "", "Accept", "application/json;as=Table;g=meta.k8s.io;v=v1")
	if code != 200 || !strings.Contains(text, `"cells":["`+name+`","red"]`) {
		s.t.Errorf("the table has no row for %s: status %d: %.900s", name, code, text)
	}
}

func TestNestingLimit(t *testing.T) {
	s := startWithFreeField(t)
	s.want(201, "POST", widgets, widgetWith("limit", nestedArrays(998)))
	s.want(201, "POST", widgets, widgetWith("text", `"\\\"`+nestedArrays(1500)+`"`))
	deep := nestedArrays(999)
	deepFields := strings.Repeat(`{"a":`, 997) + "1" + strings.Repeat("}", 997) // only its managedFields are too deep
	for _, text := range []string{
		s.want(400, "POST", widgets, widgetWith("deep", deep)),
		s.want(400, "POST", widgets, widgetWith("deep", deepFields)),
		s.want(400, "POST", widgets+"?dryRun=All", widgetWith("deep", deep)),
		s.want(400, "PATCH", widgets+"/text", widgetWith("text", deep)),
		s.want(400, "POST", "/apis/apps/v1/namespaces/default/controllerrevisions",
			`{"metadata":{"name":"deep"},"revision":1,"data":{"a":`+deep+`}}`),
	} {
		if !strings.Contains(text, "nested too deeply: kuberow stores at most 1000 levels") {
			t.Errorf("the error does not name the limit: %.300s", text)
		}
	}
	s.wantTableRow("limit")
	s.wantTableRow("text")
}

// Earlier releases and the etcd API store objects of any depth.
func TestStoredDeepObjectCanBeListedAndDeleted(t *testing.T) {
	s := startWithFreeField(t)
	obj := &unstructured.Unstructured{}
	if err := obj.UnmarshalJSON([]byte(widgetWith("old", nestedArrays(1500)))); err != nil {
		t.Fatal(err)
	}
	obj.SetUID("1")
	obj.SetFinalizers([]string{"example.com/hold"})
	put, err := rest.OpOf(s.registry.Get(schema.GroupResource{Group: "example.com", Resource: "widgets"}), obj)
	if err != nil {
		t.Fatal(err)
	}
	res, err := s.Proposer.Propose(t.Context(), &sqlstore.Command{Txn: &sqlstore.Txn{Then: []sqlstore.Op{put}}})
	if err != nil || res.Err != nil {
		t.Fatal(res, err)
	}
	s.wantTableRow("old")
	s.want(200, "DELETE", widgets+"/old", "")
	s.want(200, "PATCH", widgets+"/old", `{"metadata":{"finalizers":null}}`)
	s.want(404, "GET", widgets+"/old", "")
}
