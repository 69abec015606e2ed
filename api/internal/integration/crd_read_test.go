package integration

import (
	"testing"

	"kuberow/api/crd"
	"kuberow/sqlstore"
)

func TestReadSkipsValuesThatAreNotCRDs(t *testing.T) {
	s := startWithCRDs(t)
	s.define(definition)
	const key = "/registry/apiextensions.k8s.io/customresourcedefinitions/text"
	put := sqlstore.Op{Type: sqlstore.OpPut, Key: key, Value: []byte("hello")}
	res, err := s.Proposer.Propose(t.Context(), &sqlstore.Command{Txn: &sqlstore.Txn{Then: []sqlstore.Op{put}}})
	if err != nil || res.Err != nil {
		t.Fatal(res, err)
	}
	got, err := crd.Read(t.Context(), s.Store.Reader())
	if err != nil || len(got) != 1 || got[0].Name != "widgets" {
		t.Errorf("got %v, %v; want only widgets", got, err)
	}
}
