package integration

import (
	"strings"
	"testing"
)

func TestApplyCannotCreateWhileCRDTerminates(t *testing.T) {
	s := startWithCRDs(t)
	s.define(definition)
	apply := func(name, query string, want int) string {
		t.Helper()
		code, text := s.Do("PATCH", widgets+"/"+name+"?fieldManager=m"+query,
			`{"apiVersion":"example.com/v1","kind":"Widget","metadata":{"name":"`+name+`"}}`,
			"Content-Type", "application/apply-patch+yaml")
		if code != want {
			t.Fatalf("apply %s%s: status %d, want %d: %s", name, query, code, want, text)
		}
		return text
	}
	apply("existing", "", 201)
	s.want(200, "DELETE", definitions+"/widgets.example.com", "")
	for _, query := range []string{"", "&dryRun=All"} {
		if text := apply("new", query, 403); !strings.Contains(text, "custom resource definition is terminating") {
			t.Errorf("the error does not name the cause: %s", text)
		}
	}
	s.want(404, "GET", widgets+"/new", "")
	apply("existing", "", 200)
}
