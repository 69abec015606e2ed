package ripple_test

import (
	"strings"
	"testing"

	"kuberow/walkthrough/inspect/ripple"
)

func TestLabSetupIsNotTheStudent(t *testing.T) {
	w := newWritten(t)
	const (
		configMap = `{"kind":"ConfigMap"}`
		marker    = "/registry/configmaps/kube-public/lab"
	)
	prepared := w.write(a{person, "/registry/configmaps/default/given", configMap})
	w.write(a{person, marker, configMap})
	own := w.write(a{person, "/registry/configmaps/default/own", configMap})
	w.write(a{person, marker, `{"kind":"ConfigMap","data":{}}`}) // only the first version ends the setup

	for origin, want := range map[int64]string{prepared: "●  lab-setup  ConfigMap given", own: "●  you  ConfigMap own"} {
		if got := w.ripple(origin); !strings.Contains(got, want) {
			t.Errorf("the ripple lacks %q:\n%s", want, got)
		}
	}
	for by, want := range map[string]int64{"lab-setup": prepared, "you": own} {
		rows, err := ripple.Changes(t.Context(), w.Reader(), ripple.Filter{By: by})
		if err != nil || len(rows) != 2 || rows[0].Revision != want {
			t.Fatalf("by %s: got %+v, %v; want two rows from revision %d", by, rows, err, want)
		}
		chain, err := ripple.Why(t.Context(), w.Reader(), rows[0].Key)
		if err != nil || len(chain) != 1 || chain[0].Writer() != by {
			t.Errorf("why %s: got %+v, %v; want one row by %s", rows[0].Key, chain, err, by)
		}
	}
}
