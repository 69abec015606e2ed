package integration

import (
	"bufio"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"kuberow/api/apitest"
	"kuberow/api/kinds/core"
)

const (
	owners   = "/api/v1/namespaces/default/services" // the operator's "custom resource", since it has a status
	children = "/api/v1/namespaces/default/configmaps"
	pods     = "/api/v1/namespaces/default/pods"
)

// client is a program that runs as a user.
type client struct {
	t           testing.TB
	server      *apitest.Server
	user, agent string
}

func startWithClients(t testing.TB) (person, operator client) {
	s := apitest.Start(t, core.Resources(), nil)
	return client{t, s, "admin", "kubectl/v1.37.2"}, client{t, s, "admin", "operator/v1"}
}

func (c client) as(user, agent string) client { return client{c.t, c.server, user, agent} }

// do sends a request, and returns the metadata of the response with the store's revision.
func (c client) do(method, path, body string) (meta metav1.ObjectMeta, revision int64) {
	c.t.Helper()
	media := "application/json"
	if method == http.MethodPatch {
		media = "application/merge-patch+json"
	}
	code, text := c.server.Do(method, path, body,
		"Content-Type", media, "User-Agent", c.agent, "Authorization", "Bearer "+c.user)
	var object struct{ Metadata metav1.ObjectMeta }
	if err := json.Unmarshal([]byte(text), &object); err != nil || code >= 300 {
		c.t.Fatalf("%s %s: %d %s", method, path, code, text)
	}
	return object.Metadata, c.server.Store.Revision()
}

func (c client) write(method, path, body string) int64 {
	c.t.Helper()
	_, revision := c.do(method, path, body)
	return revision
}

// watch opens a watch, and returns a function that waits until it has delivered a revision.
func (c client) watch(path string) func(revision int64) {
	c.t.Helper()
	url := fmt.Sprintf("%s%s?watch=1&resourceVersion=%d", c.server.URL, path, c.server.Store.Revision())
	req, err := http.NewRequestWithContext(c.t.Context(), http.MethodGet, url, nil)
	if err != nil {
		c.t.Fatal(err)
	}
	req.Header.Set("User-Agent", c.agent)
	req.Header.Set("Authorization", "Bearer "+c.user)
	response, err := http.DefaultClient.Do(req)
	if err != nil {
		c.t.Fatal(err)
	}
	c.t.Cleanup(func() { _ = response.Body.Close() })
	events := bufio.NewScanner(response.Body)
	return func(revision int64) {
		c.t.Helper()
		for events.Scan() {
			if strings.Contains(events.Text(), fmt.Sprintf(`"resourceVersion":"%d"`, revision)) {
				return
			}
		}
		c.t.Fatalf("the watch ended before revision %d: %v", revision, events.Err())
	}
}

// expect checks a write's cause, which must be marked as inferred unless it is 0.
func (c client) expect(what string, revision, want int64) {
	c.t.Helper()
	var got int64
	var inferred bool
	err := c.server.Store.Reader().QueryRow(
		`SELECT coalesce(cause_revision, 0), cause_inferred FROM history WHERE revision = ?`, revision).Scan(&got, &inferred)
	if err != nil || got != want || inferred != (want != 0) {
		c.t.Errorf("%s: cause %d, inferred %v, %v; want cause %d", what, got, inferred, err, want)
	}
}

func (c client) createOwner() (metav1.ObjectMeta, int64) {
	return c.do("POST", owners, `{"metadata":{"name":"shop"},"spec":{"type":"ExternalName","externalName":"a.test"}}`)
}

func child(name string, owner metav1.ObjectMeta) string {
	return fmt.Sprintf(`{"metadata":{"name":%q,"ownerReferences":[
		{"apiVersion":"v1","kind":"Service","name":%q,"uid":%q}]}}`, name, owner.Name, owner.UID)
}

func status(n int) string {
	return fmt.Sprintf(`{"status":{"conditions":[{"type":"Seen","status":"True","reason":"R%d","message":"",
		"lastTransitionTime":"2026-01-01T00:00:00Z"}]}}`, n)
}

func TestOperatorReactsToItsOwnerAndDependents(t *testing.T) {
	person, op := startWithClients(t)
	sawOwner := op.watch(owners)
	sawChild := op.watch(children)
	shop, created := person.createOwner()
	sawOwner(created)
	finalizer := op.write("PATCH", owners+"/shop", `{"metadata":{"finalizers":["a.test/clean"]}}`)
	op.expect("finalizer", finalizer, created)
	sawOwner(finalizer)
	page := op.write("POST", children, child("page", shop))
	op.expect("child, after the operator saw its own update", page, created)
	sawChild(page)

	edited := person.write("PATCH", children+"/page", `{"data":{"a":"b"}}`)
	op.expect("kubectl", edited, 0)
	sawChild(edited)
	op.expect("another child", op.write("POST", children, child("other", shop)), created)
	undone := op.write("PATCH", children+"/page", `{"data":null}`)
	op.expect("correction", undone, edited)
	sawChild(undone)
	op.expect("status", op.write("PATCH", owners+"/shop/status", status(0)), edited)

	deleted := person.write("DELETE", children+"/page", "")
	sawChild(deleted)
	replaced := op.write("POST", children, child("page", shop))
	op.expect("replacement", replaced, deleted)
	sawChild(replaced)
	op.expect("event", op.write("POST", "/api/v1/namespaces/default/events", fmt.Sprintf(
		`{"metadata":{"name":"e"},"involvedObject":{"kind":"Service","namespace":"default","uid":%q}}`, shop.UID)), replaced)

	terminating := person.write("DELETE", owners+"/shop", "")
	sawOwner(terminating)
	op.expect("last finalizer", op.write("PATCH", owners+"/shop", `{"metadata":{"finalizers":null}}`), terminating)
}

func TestWritesThatStayRoots(t *testing.T) {
	person, op := startWithClients(t)
	sawOwner := op.watch(owners)
	personSaw := person.watch(owners)
	shop, created := op.createOwner() // under envtest, the test and the operator are one client
	sawOwner(created)
	personSaw(created)
	op.expect("child", op.write("POST", children, child("page", shop)), created)
	op.expect("kubectl with a watch", person.write("POST", children, child("a", shop)), 0)
	op.expect("another program", op.as("admin", "curl/8").write("POST", children, child("b", shop)), 0)
	op.expect("another user", op.as("ben", op.agent).write("POST", children, child("c", shop)), 0)
	op.expect("the test's update", op.write("PATCH", owners+"/shop", `{"spec":{"externalName":"b.test"}}`), 0)
	op.expect("the test's deletion", op.write("DELETE", owners+"/shop", ""), 0)
}

func TestClientsThatGotNoEvent(t *testing.T) {
	person, op := startWithClients(t)
	shop, created := person.createOwner()
	op.do("GET", owners, "")
	op.expect("after a list", op.write("POST", children, child("a", shop)), created)

	const manager = "kube-controller-manager/v1.37.2 (linux/amd64) kubernetes/abc/"
	op.as("system:kube-controller-manager", manager+"shared-informers").watch(owners)
	controller := op.as("system:serviceaccount:kube-system:endpoint-controller", manager+"endpoint-controller")
	op.expect("controller manager", controller.write("POST", children, child("b", shop)), created)

	pod := person.write("POST", pods, `{"metadata":{"name":"p"},"spec":{"containers":[{"name":"c","image":"i"}]}}`)
	kubelet := op.as("system:node:worker", "kubelet/v1.37.2")
	for _, phase := range []string{"Running", "Succeeded"} {
		op.expect(phase, kubelet.write("PATCH", pods+"/p/status", `{"status":{"phase":"`+phase+`"}}`), pod)
	}
}

// Compaction keeps the causes of every live row, so a chain without end would fill the disk.
func TestLoopsHaveShortChains(t *testing.T) {
	for name, wantDepth := range map[string]int{"operator/v1": 1, "rival/v1": 50} {
		person, op := startWithClients(t)
		writers := []client{op, op.as("admin", name)}
		watches := []func(int64){writers[0].watch(owners), writers[1].watch(owners)}
		_, created := person.createOwner()
		for i, last := 0, created; i < 120; i++ {
			watches[i%2](last)
			last = writers[i%2].write("PATCH", owners+"/shop/status", status(i))
		}
		var rows, depth int
		err := op.server.Store.Reader().QueryRow(
			`SELECT count(*), max(step) FROM request WHERE origin = ?`, created).Scan(&rows, &depth)
		if err != nil || rows != 121 || depth != wantDepth {
			t.Errorf("with %s: %d rows in %d steps, %v; want 121 in %d", name, rows, depth, err, wantDepth)
		}
	}
}

// BenchmarkInference compares the median time of a write and its watch event for a client whose causes are inferred
// with that for kubectl, which skips the inference. A write to an owned object also stores a link.
func BenchmarkInference(b *testing.B) {
	b.Run("unowned", func(b *testing.B) {
		benchmark(b, func(metav1.ObjectMeta) string { return `{"metadata":{"name":"page"}}` })
	})
	b.Run("owned", func(b *testing.B) {
		benchmark(b, func(owner metav1.ObjectMeta) string { return child("page", owner) })
	})
}

func benchmark(b *testing.B, object func(owner metav1.ObjectMeta) string) {
	var rounds [2]func(int)
	for i := range rounds {
		person, op := startWithClients(b)
		c := []client{person, op}[i]
		c.watch(owners)
		saw := c.watch(children)
		shop, _ := person.createOwner()
		c.write("POST", children, object(shop))
		rounds[i] = func(n int) { saw(c.write("PATCH", children+"/page", `{"data":{"n":"`+strconv.Itoa(n)+`"}}`)) }
	}
	var times [2][]time.Duration
	for n := 0; b.Loop(); n++ {
		for _, i := range []int{n % 2, 1 - n%2} {
			began := time.Now()
			rounds[i](n)
			times[i] = append(times[i], time.Since(began))
		}
	}
	median := func(all []time.Duration) float64 { slices.Sort(all); return float64(all[len(all)/2]) }
	b.ReportMetric(median(times[1])/median(times[0]), "inferred/plain")
}
