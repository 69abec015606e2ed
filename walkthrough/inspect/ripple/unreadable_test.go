package ripple_test

import (
	"strings"
	"testing"

	"kuberow/walkthrough/inspect/ripple"
)

func TestUnreadableValueIsNotAnEdit(t *testing.T) {
	const key = "/registry/deployments/default/web"
	const object = `{"kind":"Deployment","metadata":{"name":"web"},"spec":{"replicas":2}}`
	w := newWritten(t)
	put := func(key, value, want string) {
		t.Helper()
		revision := w.write(a{person, key, value})
		if got, err := ripple.What(t.Context(), w.Reader(), key, revision); err != nil || got != want {
			t.Errorf("history of %q: got %q, error %v; want %q", value, got, err, want)
		}
		if got := w.ripple(revision); strings.Contains(want, "readable") && !strings.Contains(got, "web "+want) {
			t.Errorf("ripple of %q lacks %q: %s", value, want, got)
		}
	}
	put(key, "never an object", "unreadable")
	for _, value := range []string{"garbage", "{}", "[1]", `{"spec":{}}`, object[:30]} {
		put(key, object, "readable again")
		put(key, value, "unreadable")
		if got := ripple.Compare([]byte(object), []byte(value)); len(got) != 1 || got[0].Now != "unreadable" {
			t.Errorf("fields of %q: got %+v", value, got)
		}
	}
	put("/config", "any", "created")
	put("/config", "text", "changed")
}
