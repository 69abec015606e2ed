package rest_test

import (
	"testing"

	"kuberow/sqlstore"
)

// A request that loses the race to create an object is retried as an update, and must be reported as one.
func TestLostCreateReturns200(t *testing.T) {
	const endpoints = "/api/v1/namespaces/default/endpoints" // a PUT can create this kind
	const body = `{"apiVersion":"v1","kind":"Endpoints","metadata":{"name":"a","labels":{"from":"loser"}}}`
	s, proposer := racing(t, nil)
	for method, contentType := range map[string]string{
		"PATCH": "application/apply-patch+yaml",
		"PUT":   "application/json",
	} {
		proposer.act = func(*sqlstore.Command) {
			proposer.act = nil
			if code, text := s.Do("POST", endpoints, `{"metadata":{"name":"a"}}`); code != 201 {
				t.Errorf("competing create: status %d: %s", code, text)
			}
		}
		got := want(t, s, 200, method, endpoints+"/a?fieldManager=m", body, "Content-Type", contentType)
		if got.text("metadata", "labels", "from") != "loser" {
			t.Errorf("%s was not applied to the winner's object: %v", method, got)
		}
		want(t, s, 200, "DELETE", endpoints+"/a", "")
	}
}
