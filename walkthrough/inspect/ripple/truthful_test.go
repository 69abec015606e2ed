package ripple_test

import (
	"strings"
	"testing"

	"kuberow/sqlstore"
	"kuberow/walkthrough/inspect/ripple"
)

func TestHistorySummaryHidesSecretValues(t *testing.T) {
	w := newWritten(t)
	const key, head = "/registry/secrets/default/a", `{"kind":"Secret","apiVersion":"v1","data":{"same":"YQ==",`
	revision := w.write(a{person, key, head + `"old":"Yg=="}}`}, a{person, key, head + `"old":"Yw==","new":"ZA=="}}`})
	if got, err := ripple.What(t.Context(), w.Reader(), key, revision); err != nil || got != "new added, old changed" {
		t.Errorf("got %q, %v", got, err)
	}
}

func reactionTo(revision int64) sqlstore.Request {
	return sqlstore.Request{User: "system:c", Agent: "c", Path: "/status", Cause: sqlstore.Cause{Revision: revision}}
}

func TestLineHasOnlyTheChangesOfItsCause(t *testing.T) {
	w := newWritten(t)
	const budget = "/registry/things/default/budget"
	w.write(a{person, budget, `{"status":{"allowed":0,"expected":3}}`})
	first := w.write(a{person, "/registry/things/default/a", `{"kind":"Thing"}`})
	second := w.write(a{reactionTo(first), "/registry/things/default/b", `{"kind":"Thing"}`})
	w.write(a{reactionTo(first), budget, `{"status":{"allowed":1,"expected":3}}`})
	w.write(a{reactionTo(second), budget, `{"status":{"allowed":1,"expected":2}}`})
	if text := w.ripple(first); !strings.Contains(text, "budget expected 3 → 2") || strings.Contains(text, "allowed") {
		t.Error(text)
	}
}

func TestReplacedAddressesAreCounted(t *testing.T) {
	w := newWritten(t)
	const key = "/registry/endpointslices/default/web"
	const slice = `{"kind":"EndpointSlice","endpoints":[{"addresses":["10.0.0.1"]},{"addresses":["10.0.0.2"]}]}`
	w.write(a{person, key, slice})
	origin := w.write(a{person, "/registry/things/default/a", `{"kind":"Thing"}`})
	w.write(a{reactionTo(origin), key, strings.Replace(slice, ".2", ".3", 1)})
	if text := w.ripple(origin); !strings.Contains(text, "2 addresses, 1 replaced") {
		t.Error(text)
	}
}
