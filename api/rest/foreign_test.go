package rest_test

// These tests cover rows that an etcd client or an earlier release wrote.

import (
	"fmt"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"kuberow/api/rest"
	"kuberow/sqlstore"
)

func (s *rawServer) play(exchanges ...exchange) {
	s.t.Helper()
	(&frozenServer{Server: s.Server}).play(s.t, exchanges)
}

func TestListOfMoreThanOneRead(t *testing.T) {
	const prefix = "/registry/configmaps/default/"
	s := startRaw(t)
	txn := &sqlstore.Txn{}
	for i := range 502 {
		object := &corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Namespace: "default", Name: fmt.Sprint(100 + i)}}
		txn.Then = append(txn.Then, must(rest.OpOf(s.Registry.Get(configmapsGR), object)))
	}
	must(s.proposer.Propose(t.Context(), &sqlstore.Command{Txn: txn}))
	s.play(
		exchange{"GET configmaps", "", 200, "!continue"},
		exchange{"GET configmaps?limit=500", "", 200, "remainingItemCount:2"},
		exchange{"GET configmaps?limit=501", "", 200, "remainingItemCount:1"},
	)
	for _, value := range []string{`{"metadata":{},"data":1}`, "garbage"} {
		s.put(prefix+"600", []byte(value))
		if all, err := s.Reader().List(t.Context(), configmapsGR, "", nil); len(all) != 501 || err == nil {
			t.Errorf("%s: got %d objects and the error %v", value, len(all), err)
		}
	}
	token := wantOK(t, s.Server, configmaps+"?limit=499").text("metadata", "continue")
	s.play(exchange{"GET configmaps?continue=" + token, "", 500, prefix + "600"}) // a new list would fail too
}

func TestWritesToUnusualRows(t *testing.T) {
	s := startRaw(t)
	put := func(kind, name, fields string) {
		s.put("/registry/"+strings.ToLower(kind)+"s/default/"+name, fmt.Appendf(nil,
			`{"kind":%q,"apiVersion":"v1","metadata":{"name":%q,"namespace":"default",%s}`, kind, name, fields))
	}
	put("Pod", "uncounted", `"uid":"a"},"spec":{"nodeName":"a"}`)
	put("ConfigMap", "future", `"uid":"b","finalizers":["a.io/b"],"deletionTimestamp":"2999-01-01T00:00:00Z"}`)
	s.play(
		exchange{"DELETE pods/uncounted", "gracePeriodSeconds: 9", 200, "!generation"},
		exchange{"DELETE configmaps/future", "", 200, "!2999-01-01"},
	)
	s.put("/registry/controllerrevisions/default/deep", []byte(`{"kind":"ControllerRevision","apiVersion":"apps/v1",`+
		`"metadata":{"name":"deep","namespace":"default","uid":"c","finalizers":["a.io/b"]},`+
		`"data":`+strings.Repeat(`{"a":`, 1001)+"1"+strings.Repeat("}", 1002)))
	s.play(
		exchange{"DELETE" + appsInDefault + "controllerrevisions/deep", "", 200, "deletionTimestamp"},
		exchange{"MERGE" + appsInDefault + "controllerrevisions/deep", "metadata: {finalizers: []}", 200, ""},
	)

	s.play(exchange{"POST secrets", "metadata: {name: a}", 201, ""})
	before := s.Store.Revision()
	s.put("/registry/secrets/default/a", []byte("k8s:enc:kms:v2:vault:\x00a"))
	s.expect(watchFrom("secrets", before), "", 200, `"code":410`, "the kms key")
}
