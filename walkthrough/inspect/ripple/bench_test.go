package ripple_test

import (
	"fmt"
	"io"
	"testing"

	"kuberow/sqlstore"
	"kuberow/walkthrough/inspect/ripple"
)

// BenchmarkRipple finds, reads and draws the last ripple, of 101 rows, in a file of 101,000 revisions. It should stay under 20 ms.
func BenchmarkRipple(b *testing.B) {
	w := newWritten(b)
	var writes []a
	origin := int64(1) // the revision of a new store
	for group := range 1000 {
		origin++
		writes = append(writes, a{sqlstore.Request{User: "admin", Agent: "kubectl", Command: "kubectl apply", Verb: "create"},
			fmt.Sprintf("/registry/replicasets/default/web-%d", group), `{"kind":"ReplicaSet","metadata":{"name":"web"}}`})
		cause := sqlstore.Cause{Revision: origin}
		for i := range 100 {
			request := sqlstore.Request{User: "system:serviceaccount:kube-system:replicaset-controller", Agent: "replicaset-controller", Verb: "create", Cause: cause}
			phase := "Pending"
			if i >= 50 {
				request.User, request.Agent, request.Verb, phase = "system:node:node-1", "kubelet", "update", "Running"
			}
			writes = append(writes, a{request, fmt.Sprintf("/registry/pods/default/web-%d-%d", group, i%50),
				`{"kind":"Pod","metadata":{"name":"web"},"spec":{"containers":[{"name":"web"}]},"status":{"phase":"` + phase + `"}}`})
		}
		origin += 100
	}
	w.write(writes...)
	for b.Loop() {
		origin, err := ripple.Newest(b.Context(), w.Reader())
		if err != nil {
			b.Fatal(err)
		}
		rows, err := ripple.Read(b.Context(), w.Reader(), origin)
		if err != nil || len(rows) != 101 {
			b.Fatal(len(rows), err)
		}
		if err := ripple.Print(b.Context(), w.Reader(), ripple.Fold(rows), ripple.Options{}, io.Discard); err != nil {
			b.Fatal(err)
		}
	}
}
