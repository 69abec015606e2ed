package webui_test

import (
	"context"
	"fmt"
	"net/http/httptest"
	"strconv"
	"testing"

	"github.com/chromedp/chromedp"
	"github.com/jmoiron/sqlx"

	"kuberow/sqlstore"
	"kuberow/sqlstore/storetest"
	"kuberow/tables"
	"kuberow/walkthrough/inspect/webui"
)

// Ten thousand pods cost a browser no more than some hundred: what it gets, what it draws and what a step in time changes are
// counted here, as a machine's speed says nothing about the page.
func TestACrowdIsDrawnAsWhatCanBeSeen(t *testing.T) {
	if testing.Short() {
		t.Skip("make test-all runs this")
	}
	const pods, nodes = 10_000, 100
	store := storetest.Open(t)
	if err := store.WithWriter(t.Context(), func(ctx context.Context, db *sqlx.Conn) error { return tables.Install(ctx, db) }); err != nil {
		t.Fatal(err)
	}
	tx, err := store.Begin(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	defer tx.Rollback()
	write := func(request sqlstore.Request, key, value string) int64 {
		request.At, request.Verb = int64(tx.Applied()+1)*1e6, "create"
		res := tx.Apply(tx.Applied()+1, &sqlstore.Command{Request: request, Txn: &sqlstore.Txn{Then: []sqlstore.Op{{Type: sqlstore.OpPut, Key: key, Value: []byte(value)}}}})
		if res.Err != nil {
			t.Fatal(res.Err)
		}
		return res.Revision
	}
	origin := write(sqlstore.Request{User: "admin", Agent: "kubectl", Command: "kubectl apply"}, "/registry/replicasets/default/web", `{"kind":"ReplicaSet","metadata":{"name":"web","namespace":"default"}}`)
	controller := sqlstore.Request{User: "system:serviceaccount:kube-system:replicaset-controller", Agent: "replicaset-controller", Cause: sqlstore.Cause{Revision: origin}}
	for i := range pods {
		write(controller, fmt.Sprintf("/registry/pods/default/web-%05d", i),
			fmt.Sprintf(`{"kind":"Pod","metadata":{"name":"web-%05d","namespace":"default"},"spec":{"nodeName":"node-%d","containers":[{"name":"web"}]},"status":{"phase":"Running"}}`, i, i%nodes))
	}
	if err := tx.Commit(); err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(t.Context())
	server := httptest.NewServer(webui.New(ctx, webui.Config{Store: store}).Handler())
	t.Cleanup(func() { cancel(); server.Close() })

	b := open(t, server.URL+"/")
	b.until(`document.title === 'One kubectl apply, 10,001 rows.' && !playing && state?.revision === feed.last`)
	if got := b.ask(`document.querySelector('#nodes h2').textContent`); got != "100 nodes 10,000 pods" {
		t.Errorf("the shelf says %q", got)
	}
	atMost := func(what, expression string, most int) {
		t.Helper()
		if n, err := strconv.Atoi(b.ask(expression)); err != nil || n > most {
			t.Errorf("%s: %d, want at most %d (%v)", what, n, most, err)
		}
	}
	b.do(chromedp.Evaluate[chromedp.Void](`window.changed = 0; new MutationObserver(all => all.forEach(m => changed += m.addedNodes.length + (m.type === 'attributes')))
		.observe(document, { subtree: true, childList: true, attributes: true })`))
	for _, back := range []int{1, 2, 5000} {
		at := origin + int64(pods-back)
		b.do(chromedp.Evaluate[chromedp.Void](fmt.Sprintf(`changed = 0; go({ at: %d })`, at)))
		b.until(fmt.Sprintf(`state.revision === %d`, at))
		atMost(fmt.Sprintf("%d steps back change so many elements", back), `changed`, 200)
	}
	atMost("elements of the page", `document.querySelectorAll('*').length`, 1000)
	atMost("bytes of a state", `Math.max(...performance.getEntriesByType('resource').filter(e => e.name.includes('/state')).map(e => e.decodedBodySize))`, 100_000)
}
