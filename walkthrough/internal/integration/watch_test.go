package integration

import (
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/jmoiron/sqlx"
	"k8s.io/client-go/kubernetes/scheme"
	"k8s.io/client-go/rest"

	"kuberow/server/datadir"
	"kuberow/sqlstore/storetest"
	"kuberow/tables"
	"kuberow/walkthrough/inspect/watch"
)

// A server ends a watch when it likes. The client goes on where it was, as its last event or bookmark said, until that is too long ago.
func TestAWatchGoesOnWhereItWas(t *testing.T) {
	object := func(kind string, revision int) string {
		return fmt.Sprintf(`{"type":%q,"object":{"kind":"Pod","metadata":{"name":"web-1","namespace":"default","resourceVersion":"%d"}}}`+"\n", kind, revision)
	}
	answers := []string{
		object("ADDED", 7) + object("ADDED", 3) + object("BOOKMARK", 8) + object("MODIFIED", 12),
		object("BOOKMARK", 20) + `{"type":"MODI`, // cut off
		`{"type":"ERROR","object":{"kind":"Status","status":"Failure","message":"too old resource version: 20 (31)","reason":"Expired","code":410}}` + "\n",
	}
	var asked []string
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, req *http.Request) {
		fmt.Fprint(w, answers[len(asked)])
		asked = append(asked, req.URL.Path+" "+req.URL.Query().Get("resourceVersion"))
	}))
	defer server.Close()
	client, err := rest.UnversionedRESTClientFor(&rest.Config{Host: server.URL, ContentConfig: rest.ContentConfig{NegotiatedSerializer: scheme.Codecs.WithoutConversion()}})
	if err != nil {
		t.Fatal(err)
	}
	store := storetest.Open(t)
	if err := store.WithWriter(t.Context(), func(ctx context.Context, db *sqlx.Conn) error { return tables.Install(ctx, db) }); err != nil {
		t.Fatal(err)
	}
	pods, err := datadir.Kind(t.Context(), nil, "po")
	if err != nil {
		t.Fatal(err)
	}
	var out, notes strings.Builder
	w := watch.Watch{Client: client, DB: store.Reader(), Resource: pods, Namespace: "default", Out: &out, Notes: &notes}
	err = w.Run(t.Context())
	if err == nil || !strings.Contains(err.Error(), "410 Gone: too old resource version: 20 (31)") {
		t.Errorf("the end: %v", err)
	}
	const path = "/api/v1/namespaces/default/pods "
	if diff := cmp.Diff([]string{path, path + "12", path + "20"}, asked); diff != "" {
		t.Errorf("asked (-want +got):\n%s", diff)
	}
	const lines = "ADDED         7  web-1  is there\nADDED         3  web-1  is there\nMODIFIED     12  web-1\n"
	if diff := cmp.Diff(lines, out.String()); diff != "" {
		t.Errorf("told (-want +got):\n%s", diff)
	}
	if n := strings.Count(notes.String(), "Resuming"); n != 2 {
		t.Errorf("%d notes, want one each time it goes on:\n%s", n, notes.String())
	}
}
