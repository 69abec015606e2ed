package integration

import (
	"fmt"
	"regexp"
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	clocktesting "k8s.io/utils/clock/testing"
	"sigs.k8s.io/yaml"

	"kuberow/api/kinds"
	"kuberow/api/rest"
	"kuberow/api/wire"
	"kuberow/controllers"
	"kuberow/controllers/controllertest"
	"kuberow/controllers/internal/fixture"
	"kuberow/controllers/internal/join"
	"kuberow/controllers/internal/reconcile"
	"kuberow/sqlstore"
)

// damaged is a cluster with all controllers, in which a test makes rows unreadable. Keys omit /registry/.
type damaged struct {
	*controllertest.Env
	t      *testing.T
	clock  *clocktesting.FakeClock
	runner *controllers.Runner
}

func newDamaged(t *testing.T) *damaged {
	d := &damaged{Env: controllertest.New(t), t: t, clock: clocktesting.NewFakeClock(time.Now())}
	d.restart()
	return d
}

func (d *damaged) check(err error) {
	d.t.Helper()
	if err != nil {
		d.t.Fatal(err)
	}
}

func (d *damaged) restart() {
	var err error
	d.runner, err = controllers.NewRunner(controllers.Config{
		Store: d.Store, Client: d.REST.Client(), Registry: d.Registry, Cluster: d.Cluster, Objects: d.REST.Objects(),
		Clock: d.clock, Logger: controllertest.Quiet(), Parallel: 1,
		Controllers: append(fixture.Controllers(2), join.Signer(), join.TokenCleaner()),
	})
	d.check(err)
	d.run(0)
}

// run lets time pass, in steps that are short enough for nodes to renew their leases.
func (d *damaged) run(duration time.Duration) {
	fixture.Run(d.t, d.runner)
	for ; duration > 0; duration -= 15 * time.Second {
		d.clock.Step(15 * time.Second)
		fixture.Run(d.t, d.runner)
	}
}

// create takes a resource and the YAML of an object without its kind. OWNER(key) stands for a blocking reference.
func (d *damaged) create(resource, text string) {
	d.t.Helper()
	if before, tail, found := strings.Cut(text, "OWNER("); found {
		key, after, _ := strings.Cut(tail, ")")
		var owner metav1.PartialObjectMetadata
		d.check(yaml.Unmarshal(d.row(key).Value, &owner))
		text = fmt.Sprintf("%sownerReferences: [{apiVersion: %s, kind: %s, name: %s, uid: %s, blockOwnerDeletion: true}]%s",
			before, owner.APIVersion, owner.Kind, owner.Name, owner.UID, after)
	}
	res := d.resource(resource)
	obj := res.Hub.New()
	d.check(yaml.UnmarshalStrict([]byte(text), obj))
	obj.GetObjectKind().SetGroupVersionKind(res.Hub.GVK)
	if m := reconcile.Meta(obj); res.Namespaced && m.GetNamespace() == "" {
		m.SetNamespace("default")
	}
	d.Create(res.GroupResource(), obj)
	d.run(0)
}

func (d *damaged) resource(name string) *kinds.Resource {
	for _, res := range d.Registry.All() {
		if res.Name == name || res.Prefix == "/registry/"+name {
			return res
		}
	}
	d.t.Fatalf("no resource %s", name)
	return nil
}

// row returns the first row whose key has a prefix.
func (d *damaged) row(prefix string) sqlstore.KV {
	d.t.Helper()
	from := "/registry/" + prefix
	page, err := d.Store.Range(d.t.Context(), sqlstore.Query{From: from, To: sqlstore.PrefixEnd(from), Limit: 1})
	d.check(err)
	if len(page.Rows) == 0 {
		d.t.Fatalf("no key starts with %s", from)
	}
	return page.Rows[0]
}

// write bypasses the API, as an etcd client does.
func (d *damaged) write(op sqlstore.Op) {
	d.t.Helper()
	res, err := d.REST.Proposer.Propose(d.t.Context(), &sqlstore.Command{
		Request: sqlstore.Request{At: time.Now().UnixNano()}, Txn: &sqlstore.Txn{Then: []sqlstore.Op{op}},
	})
	d.check(err)
	d.check(res.Err)
}

func (d *damaged) restore(resource string, row sqlstore.KV) {
	obj, err := wire.Decoded(&row, d.resource(resource))
	d.check(err)
	op, err := rest.OpOf(d.resource(resource), obj)
	d.check(err)
	d.write(op)
}

// rowsMacro matches rows('x'), the number of live keys that start with /registry/x, and has('x'), its synonym.
var rowsMacro = regexp.MustCompile(`(?:has|rows)\('([^']*)'\)`)

// expect evaluates an SQL condition, which may use rowsMacro and says.
func (d *damaged) expect(when, condition string) {
	d.t.Helper()
	query := rowsMacro.ReplaceAllString(condition, `(SELECT count(*) FROM o WHERE key GLOB '/registry/$1*')`)
	var holds bool
	d.check(d.Store.Reader().Get(&holds,
		`WITH o AS (SELECT live.key, CAST(value AS TEXT) AS value FROM live JOIN kv USING (id)) SELECT (`+query+`) > 0`))
	if !holds {
		d.t.Errorf("%s: not true: %s", when, condition)
	}
}

// says is the condition that an object's JSON contains a text.
func says(key, text string) string {
	return fmt.Sprintf(`EXISTS (SELECT 1 FROM o WHERE key GLOB '/registry/%s' AND instr(value, '%s'))`, key, text)
}
