package ripple_test

import (
	"fmt"
	"strings"
	"testing"

	"kuberow/sqlstore"
	"kuberow/walkthrough/inspect/ripple"
)

func TestCompareShowsEveryChange(t *testing.T) {
	for _, c := range []struct{ was, now, want string }{
		{`{"a":1}`, `{"a":1,"b/c":""}`, `x[b/c]: >""`},
		{`{"a":1,"ingress":[{}]}`, `{"a":1}`, `x.ingress[0]: {}>`},
		{`{"a":null}`, `{"b":null}`, `x.a: null>; x.b: >null`},
		{`{"a":1}`, `{}`, `x: {...}>{}; x.a: 1>`},
		{`null`, `[]`, `x: null>[]`},
		{`80`, `"80"`, `x: 80>"80"`},
		{`9007199254740992`, `9007199254740993`, `x: 9007199254740992>9007199254740993`},
		{`["a","b"]`, `["c","a","b"]`, `x[0]: >c`},
		{`["--port=1"]`, `["--fast","--port=2"]`, `x[0]: >--fast; x[1]: --port=1>--port=2`},
		{`["a","b","c"]`, `["b","c","a"]`, `x[2]: (position 0)>(position 2)`},
		{`["a","b","c"]`, `["c","b","a"]`, `x[0]: (position 2)>(position 0); x[2]: (position 0)>(position 2)`},
		{`[{"name":"a"}]`, `[{"name":"b"}]`, `x[a].name: a>; x[b].name: >b`},
		{`[{"name":"a","v":1}]`, `[{"name":"b"},{"name":"a","v":2}]`, `x[a].v: 1>2; x[b].name: >b`},
		{`[{"type":"R","v":1},{"type":"R"}]`, `[{"type":"R","v":2},{"type":"R"}]`, `x[R#0].v: 1>2`},
		{`[{"name":"a","v":1}]`, `[{"name":"a","v":1},{"name":"a","v":2}]`, `x[a#1].name: >a; x[a#1].v: >2`},
		{`{"finalizers":["a"]}`, `{"finalizers":["b"]}`, `x.finalizers[a]: a>; x.finalizers[b]: >b`},
		{`no`, `JSON`, `(value): 8 bytes>10 other bytes`},
	} {
		var lines []string
		for _, f := range ripple.Compare([]byte(`{"x":`+c.was+`}`), []byte(`{"x":`+c.now+`}`)) {
			lines = append(lines, fmt.Sprintf("%s: %s>%s", f.Path, f.Was, f.Now))
		}
		if got := strings.Join(lines, "; "); got != c.want {
			t.Errorf("%s to %s: got %s, want %s", c.was, c.now, got, c.want)
		}
	}
}

func TestSummariesSayWhatTheyLeaveOut(t *testing.T) {
	w := newWritten(t)
	const key = "/registry/things/default/a"
	w.write(a{person, key, `{"spec":{"a":1,"b":1,"c":1}}`}, a{person, key, `{"spec":{"a":2,"b":2,"c":2}}`})
	rows, err := ripple.Changes(t.Context(), w.Reader(), ripple.Filter{Key: key, Limit: 1})
	if err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{"a 1 → 2, b 1 → 2, 1 more", "changed (earlier version compacted)"} {
		if got, _, err := ripple.Change(t.Context(), w.Reader(), &rows[0]); err != nil || got != want {
			t.Errorf("why has %q, %v; want %q", got, err, want)
		}
		var history strings.Builder
		err := ripple.PrintChanges(t.Context(), w.Reader(), rows, ripple.Form{Fields: true}, &history)
		if err != nil || !strings.Contains(history.String(), want) || strings.Contains(history.String(), "(none)") {
			t.Errorf("history has %q, %v; want %q", &history, err, want)
		}
		rows[0].PrevID = 1000 // a row that does not exist
	}
}

func TestLineNamesItsObjectAndWhatWasWritten(t *testing.T) {
	w := newWritten(t)
	const pod, claim = "/registry/pods/default/needy", "/registry/persistentvolumeclaims/default/data"
	const bound = `{"kind":"PersistentVolumeClaim","status":{"phase":"Bound"`
	w.write(a{person, pod, `{"kind":"Pod"}`}, a{person, claim, bound + `}}`})
	origin := w.write(a{person, "/registry/configmaps/default/cfg", `{"kind":"ConfigMap"}`})
	reaction := sqlstore.Request{User: "system:c", Agent: "c", Path: "/binding", Cause: sqlstore.Cause{Revision: origin}}
	w.write(a{reaction, pod, `{"kind":"Pod","spec":{"nodeName":"n"}}`})
	reaction.Path = "/status"
	w.write(a{reaction, claim, bound + `,"conditions":[{"type":"Unused","status":"False"}]}}`})
	if text := w.ripple(origin); !strings.Contains(text, "needy on n") || !strings.Contains(text, "Unused False") {
		t.Error(text)
	}
}

func TestHistoryStaysTrueWhenItIsBrief(t *testing.T) {
	const url = "https://payments.internal.example.com/api/"
	for _, c := range []struct{ was, now, want string }{
		{`"automount":true`, `"automount":false`, "automount true → false"},
		{`"automount":true,"b":1`, `"b":1`, "automount removed"},
		{`"paused":true,"b":1`, `"b":1`, "no longer paused"},
		{`"data":"k8s:enc:aescbc:v1:k:YQ=="`, `"data":"k8s:enc:aescbc:v1:k:Yg=="`, "not compared"},
		{`"url":"` + url + `v1"`, `"url":"` + url + `v2"`, "/api/v1 → …"},
	} {
		w := newWritten(t)
		const key = "/registry/things/default/a"
		w.write(a{person, key, `{"spec":{` + c.was + `}}`}, a{person, key, `{"spec":{` + c.now + `}}`})
		rows, err := ripple.Changes(t.Context(), w.Reader(), ripple.Filter{Key: key, Limit: 1})
		if err != nil {
			t.Fatal(err)
		}
		var history strings.Builder
		err = ripple.PrintChanges(t.Context(), w.Reader(), rows, ripple.Form{Fields: true, One: true, Width: 80}, &history)
		if err != nil || !strings.Contains(history.String(), c.want) {
			t.Errorf("history has %q, %v; want %q", &history, err, c.want)
		}
	}
}
