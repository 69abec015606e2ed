package webui_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"

	"kuberow/sqlstore"
)

const longAgo = `"1969-12-31T23:58:20Z"` // Unix time -100; the writes of storeWith are at 0

// A duration that still grows is sent as the time that it counts from, so the browser treats it like an age.
func TestDurationsFollowTheRevision(t *testing.T) {
	const crd = `{"metadata":{"name":"tasks.example.org"},"spec":{"group":"example.org","scope":"Namespaced",
		"names":{"plural":"tasks","singular":"task","kind":"Task"},"versions":[{"name":"v1","served":true,
		"storage":true,"additionalPrinterColumns":[{"name":"Began","type":"date","jsonPath":".began"}]}]}}`
	const secret = `{"apiVersion":"v1","kind":"Secret","metadata":{"name":"s"},"data":{"a":"aHVzaA=="}}`
	s := newSaver(t, storeWith(t, "kubectl apply",
		"/registry/jobs/default/a", `{"metadata":{"name":"a"},"status":{"startTime":`+longAgo+`}}`,
		"/registry/jobs/default/b", `{"metadata":{"name":"b"},"status":{"startTime":`+longAgo+
			`,"completionTime":"1969-12-31T23:59:07Z"}}`,
		"/registry/cronjobs/default/a", `{"metadata":{"name":"a"},"status":{"lastScheduleTime":`+longAgo+`}}`,
		"/registry/events/default/a", `{"metadata":{"name":"a"},"eventTime":"1960-01-01T00:00:00Z",
			"series":{"lastObservedTime":`+longAgo+`}}`,
		"/registry/apiextensions.k8s.io/customresourcedefinitions/tasks.example.org", crd,
		"/registry/example.org/tasks/default/a", `{"metadata":{"name":"a"},"began":`+longAgo+`}`,
		"/registry/example.org/tasks/default/b", `{"metadata":{"name":"b"},"began":`+longAgo+`,"spec":`+secret+`}`,
		"/registry/example.org/tasks/default/c", `{"metadata":{"name":"c"},"began":"1980-01-01T00:00:00Z"}`))
	for _, c := range [][3]string{
		{"jobs", "DURATION", "[-100 47s]"},
		{"cronjobs", "LAST SCHEDULE", "[-100]"},
		{"events", "LAST SEEN", "[-100]"},
		{"tasks.example.org", "BEGAN", "[-100 -100 <invalid>]"},
	} {
		table := s.table(s.store.Revision(), c[0], "sort=NAME")
		var got []any
		for _, row := range table.Rows {
			got = append(got, row.Cells[slices.Index(table.Heads, c[1])])
		}
		if fmt.Sprint(got) != c[2] {
			t.Errorf("%s of %s: got %v, want %s", c[1], c[0], got, c[2])
		}
	}
}

// writeChain has each controller create an object in reaction to the one before, and the first to a command.
func writeChain(s *saver, controllers ...string) {
	s.t.Helper()
	tx, err := s.store.Begin(s.t.Context())
	s.must(err)
	request := sqlstore.Request{User: "admin", Agent: "kubectl", Command: "kubectl apply", Verb: "create"}
	for i, next := range append(controllers, "") {
		put := sqlstore.Op{
			Type: sqlstore.OpPut, Key: fmt.Sprint("/registry/configmaps/default/c", i),
			Value: fmt.Appendf(nil, `{"kind":"ConfigMap","metadata":{"name":"c%d"}}`, i),
		}
		result := tx.Apply(tx.Applied()+1, &sqlstore.Command{Request: request, Txn: &sqlstore.Txn{Then: []sqlstore.Op{put}}})
		s.must(result.Err)
		request = sqlstore.Request{User: "system:serviceaccount:kube-system:" + next, Agent: next, Verb: "create"}
		request.Cause = sqlstore.Cause{Revision: result.Revision, ID: result.Rows[0].ID}
	}
	s.must(tx.Commit())
}

func TestHeadingsOfManyLanesKeepTheirWords(t *testing.T) {
	s := newSaver(t, storeWith(t, "kubectl create"))
	writeChain(s, "deployment-controller", "replicaset-controller", "statefulset-controller", "daemonset-controller",
		"persistentvolume-binder", "endpointslice-controller", "resourcequota-controller", "disruption-controller",
		"serviceaccount-controller", "attachdetach-controller", "cronjob-controller")
	b := open(t, fmt.Sprint(s.url, "#row=", s.numbers(`SELECT max(id) FROM kv`)[0]))
	for _, width := range []int64{1500, 1150} {
		b.do(chromedp.EmulateViewport(width, 900))
		b.until(`!!$('#row h3') && drawn.width === $('#lanes').clientWidth && $('.heads')?.children.length === 12`)
		if wrong := b.ask(drawnWell); wrong != "" {
			t.Errorf("%d pixels wide:\n%s", width, wrong)
		}
	}
}

func TestLinkOutlivesItsCompactedRow(t *testing.T) {
	const key = "/registry/statefulsets/default/db"
	const set = `{"kind":"StatefulSet","metadata":{"name":"db"},"spec":{"replicas":%d}}`
	s := newSaver(t, storeWith(t, "kubectl apply", key, fmt.Sprintf(set, 1), key, fmt.Sprintf(set, 2), "/a", "1"))
	first := s.numbers(`SELECT min(mod_revision) FROM kv WHERE key = ?`, key)[0]
	b := open(t, fmt.Sprint(s.url, "#kind=statefulsets&tab=yaml&at=", first), "status of 410", "status of 404")
	b.click("#rows [data-row]")
	b.shows("#row .yaml", "replicas: 1")
	link := b.ask(`location.href`)

	compact(t, s.store, s.store.Revision())
	b.do(chromedp.Navigate("about:blank"), chromedp.Navigate(link))
	b.shows("#missing", "has been compacted")
	b.click("#live")
	b.until(`$('#row').innerText !== ''`)
	if text := b.ask(`$('#row').innerText`); !strings.Contains(text, "replicas: 2") {
		t.Errorf("the panel says %q", text)
	}
}

func TestCompactedCommandsAreNotCalledNone(t *testing.T) {
	store := generateHistory(t, 4, 60)
	compact(t, store, 55)
	b := open(t, newSaver(t, store).url)
	b.until(`!!state`)
	if got := b.ask(`$('#title').textContent`); got != "No commands since revision 55." {
		t.Errorf("the title is %q", got)
	}
}
