package ripple_test

import (
	"testing"

	"kuberow/sqlstore"
	"kuberow/walkthrough/inspect/ripple"
)

func TestWhoCountsAsAClient(t *testing.T) {
	for request, want := range map[sqlstore.Request]bool{
		{User: "admin", Agent: "curl/8"}:                 true,
		{User: "system:admin", Agent: "curl/8"}:          true,
		{User: "system:admin", Agent: "proposal"}:        true,
		{User: "system:apiserver", Agent: "kuberow"}:     false,
		{User: "system:node:node-1", Agent: "kubelet/1"}: false,
	} {
		t.Run(request.User+" with "+request.Agent, func(t *testing.T) {
			w := newWritten(t)
			w.write(a{person, "/registry/configmaps/default/first", `{"kind":"ConfigMap"}`})
			last := w.write(a{request, "/registry/configmaps/default/last", `{"kind":"ConfigMap"}`})

			newest, err := ripple.Newest(t.Context(), w.Reader())
			if err != nil || (newest == last) != want {
				t.Errorf("Newest: got %d, %v; the last revision is %d", newest, err, last)
			}
			rows, err := ripple.Changes(t.Context(), w.Reader(), ripple.Filter{By: "you"})
			if err != nil || (len(rows) == 2) != want {
				t.Errorf("by you: got %d rows, %v", len(rows), err)
			}
			if got := (&ripple.Row{User: request.User}).Foreign(); got != want {
				t.Errorf("Foreign: got %t, want %t", got, want)
			}
		})
	}
}
