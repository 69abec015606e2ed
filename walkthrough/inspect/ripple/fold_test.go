package ripple_test

import (
	"fmt"
	"strings"
	"testing"

	"kuberow/sqlstore"
	"kuberow/walkthrough/inspect/ripple"
)

// A program may call ten thousand requests one command line, and name it as it likes.
func TestTenThousandRequestsOfOneSession(t *testing.T) {
	w := newWritten(t)
	request := sqlstore.Request{User: "admin", Agent: "program/1", Command: "kubectl \u009b2J\u202e" + strings.Repeat("x", 100), Session: "one", Verb: "create"}
	var writes []a
	for i := range 10000 {
		writes = append(writes, a{request, fmt.Sprintf("/registry/configmaps/default/m%d", i), `{"kind":"ConfigMap"}`})
		request.Origin = 2 // the first revision after that of a new store
	}
	w.write(writes...)
	rows, err := ripple.Read(t.Context(), w.Reader(), 2)
	if err != nil {
		t.Fatal(err)
	}
	var text strings.Builder
	if err := ripple.Print(t.Context(), w.Reader(), ripple.Fold(rows), ripple.Options{Width: 60}, &text); err != nil {
		t.Fatal(err)
	}
	compare(t, text.String(), `
One kubectl
\u009b2J\u202e`+strings.Repeat("x", 60-15)+`…
10000 rows.
No controller reacted.

    0 ms  ●  you  ConfigMap ×10000 over 10s
`)
}

// A controller that somebody runs in the cluster begins ripples as people do, and has their column.
func TestTheRippleOfAnOperator(t *testing.T) {
	w := newWritten(t)
	w.write(a{sqlstore.Request{User: "system:serviceaccount:default:robot", Agent: "operator/v1 (linux/amd64)", Verb: "create"}, "/registry/replicasets/default/web", `{"kind":"ReplicaSet"}`},
		a{sqlstore.Request{User: "system:serviceaccount:kube-system:replicaset-controller", Agent: "replicaset-controller", Verb: "create", Cause: sqlstore.Cause{Revision: 2}},
			"/registry/pods/default/web-1", `{"kind":"Pod"}`})
	rows, err := ripple.Read(t.Context(), w.Reader(), 2)
	if err != nil {
		t.Fatal(err)
	}
	var text strings.Builder
	if err := ripple.Print(t.Context(), w.Reader(), ripple.Fold(rows), ripple.Options{}, &text); err != nil {
		t.Fatal(err)
	}
	compare(t, text.String(), `
One create by operator, 2 rows.
operator wrote 1. One component wrote 1 more in 1 ms.

    0 ms  ●    operator               ReplicaSet web
    1 ms  ╰─●  replicaset-controller  Pod web-1
`)
}

// TestTitle: a program may say nothing about itself.
func TestTitle(t *testing.T) {
	for want, row := range map[string]ripple.Row{
		"kubectl apply":      {Command: "kubectl apply", Agent: "kubectl/v1.37", User: "admin", Verb: "create"},
		"create by operator": {Agent: "operator/v1 (linux/amd64)", User: "admin", Verb: "create"},
		"create by admin":    {User: "admin", Verb: "create"},
	} {
		if got := ripple.Title(&row); got != want {
			t.Errorf("%q, want %q", got, want)
		}
	}
}
