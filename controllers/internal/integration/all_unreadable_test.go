package integration

import (
	"errors"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/yaml"

	"kuberow/api/encryption"
	"kuberow/api/encryption/upstreamtest"
	"kuberow/api/kinds"
	"kuberow/controllers/internal/reconcile"
	"kuberow/sqlstore"
)

const (
	podSpec    = `containers: [{name: c, image: nginx}]`
	template   = `selector: {matchLabels: {app: a}}, template: {metadata: {labels: {app: a}}, spec: {` + podSpec + `}}`
	volumeYAML = `metadata: {name: v}
spec: {capacity: {storage: 1Gi}, accessModes: [ReadWriteOnce], hostPath: {path: /tmp/v}, storageClassName: s,
  persistentVolumeReclaimPolicy: Delete}`
	claimYAML = `metadata: {name: c}
spec: {resources: {requests: {storage: 1Gi}}, accessModes: [ReadWriteOnce], storageClassName: s}`
)

type object struct{ resource, text string }

type deletion struct{ resource, namespace, name, propagation string }

// unreadableCases make one row unreadable, and optionally delete an object. Each condition holds while the row is
// unreadable, after it is repaired, or after it is removed.
var unreadableCases = []struct {
	name                      string
	objects                   []object
	resource, key             string
	deletion                  deletion
	during, repaired, removed string
}{
	{
		name: "garbage collector: owner",
		objects: []object{
			{"secrets", `metadata: {name: owner}`}, {"configmaps", `metadata: {name: dep, OWNER(secrets/default/owner)}`},
		},
		resource: "secrets", key: "secrets/default/owner",
		during: `has('configmaps/default/dep')`, repaired: `has('configmaps/default/dep')`,
		removed: `NOT has('configmaps/default/dep')`,
	},
	{
		name: "garbage collector: foreground deletion",
		objects: []object{
			{"secrets", `metadata: {name: owner}`}, {"configmaps", `metadata: {name: dep, OWNER(secrets/default/owner)}`},
		},
		resource: "configmaps", key: "configmaps/default/dep",
		deletion: deletion{"secrets", "default", "owner", "Foreground"},
		during:   `has('secrets/default/owner')`,
		repaired: `NOT has('secrets/default/owner') AND NOT has('configmaps/default/dep')`,
		removed:  `NOT has('secrets/default/owner')`,
	},
	{
		name: "garbage collector: orphaning",
		objects: []object{
			{"secrets", `metadata: {name: owner}`}, {"configmaps", `metadata: {name: dep, OWNER(secrets/default/owner)}`},
		},
		resource: "configmaps", key: "configmaps/default/dep",
		deletion: deletion{"secrets", "default", "owner", "Orphan"},
		during:   `has('secrets/default/owner')`,
		repaired: `NOT has('secrets/default/owner') AND has('configmaps/default/dep')`,
		removed:  `NOT has('secrets/default/owner')`,
	},
	{
		name:     "namespace",
		objects:  []object{{"namespaces", `metadata: {name: n1}`}, {"secrets", `metadata: {name: a, namespace: n1}`}},
		resource: "secrets", key: "secrets/n1/a", deletion: deletion{"namespaces", "", "n1", ""},
		during:   says("namespaces/n1", "ContentDeletionFailed") + ` AND NOT has('configmaps/n1/')`,
		repaired: `NOT has('namespaces/n1') AND NOT has('secrets/n1/')`, removed: `NOT has('namespaces/n1')`,
	},
	{
		name:     "pod garbage collector: node",
		objects:  []object{{"pods", `{metadata: {name: p}, spec: {nodeName: node-1, ` + podSpec + `}}`}},
		resource: "nodes", key: "minions/node-1",
		during:   `has('pods/default/p') AND has('leases/kube-node-lease/node-1')`,
		repaired: says("pods/default/p", `"phase":"Running"`), removed: `NOT has('pods/default/p')`,
	},
	{
		name:     "node lifecycle: lease",
		resource: "leases", key: "leases/kube-node-lease/node-1",
		during: `NOT ` + says("minions/*", "unreachable"), repaired: `NOT ` + says("minions/*", "unreachable"),
		removed: `has('leases/kube-node-lease/node-1')`,
	},
	{
		name:     "DaemonSet: node",
		objects:  []object{{"daemonsets", `{metadata: {name: a}, spec: {` + template + `}}`}},
		resource: "nodes", key: "minions/node-1",
		during: `rows('pods/default/') = 2`, repaired: `rows('pods/default/') = 2`, removed: `rows('pods/default/') = 1`,
	},
	{
		name:     "volume reclaim: claim",
		objects:  []object{{"persistentvolumes", volumeYAML}, {"persistentvolumeclaims", claimYAML}},
		resource: "persistentvolumeclaims", key: "persistentvolumeclaims/default/c",
		during: says("persistentvolumes/v", `"Bound"`), repaired: says("persistentvolumes/v", `"Bound"`),
		removed: `NOT ` + says("persistentvolumes/v", `"Bound"`),
	},
	{
		name:     "volume binder: volume",
		objects:  []object{{"persistentvolumes", volumeYAML}, {"persistentvolumeclaims", claimYAML}},
		resource: "persistentvolumes", key: "persistentvolumes/v",
		during: says("*/default/c", `"Bound"`), repaired: says("*/default/c", `"Bound"`),
		removed: says("*/default/c", `"Lost"`),
	},
	{
		name: "claim protection: pod",
		objects: []object{{"persistentvolumes", volumeYAML}, {"persistentvolumeclaims", claimYAML}, {"pods", `metadata: {name: p}
spec: {volumes: [{name: v, persistentVolumeClaim: {claimName: c}}], ` + podSpec + `}`}},
		resource: "pods", key: "pods/default/p", deletion: deletion{"persistentvolumeclaims", "default", "c", ""},
		during: `has('persistentvolumeclaims/')`, repaired: `has('persistentvolumeclaims/')`,
		removed: `NOT has('persistentvolumeclaims/')`,
	},
	{
		name: "token: service account",
		objects: []object{{"serviceaccounts", `metadata: {name: a}`}, {"secrets", `type: kubernetes.io/service-account-token
metadata: {name: token, annotations: {kubernetes.io/service-account.name: a}}`}},
		resource: "serviceaccounts", key: "serviceaccounts/default/a",
		during: `has('secrets/default/token')`, repaired: `has('secrets/default/token')`,
		removed: `NOT has('secrets/default/token')`,
	},
	{
		name:     "ReplicaSet: pod",
		objects:  []object{{"replicasets", `{metadata: {name: a}, spec: {` + template + `}}`}},
		resource: "pods", key: "pods/default/a-",
		during: `rows('pods/default/') = 1`, repaired: `rows('pods/default/') = 1`, removed: `rows('pods/default/') = 1`,
	},
	{
		name:     "Deployment: ReplicaSet",
		objects:  []object{{"deployments", `{metadata: {name: a}, spec: {` + template + `}}`}},
		resource: "replicasets", key: "replicasets/default/a-",
		during:   `rows('replicasets/default/') = 1 AND rows('pods/default/') = 1`,
		repaired: `rows('replicasets/default/') = 1`, removed: `rows('replicasets/default/') = 1`,
	},
	{
		name:     "StatefulSet: pod",
		objects:  []object{{"statefulsets", `{metadata: {name: a}, spec: {` + template + `}}`}},
		resource: "pods", key: "pods/default/a-0",
		during:   says("statefulsets/*", `"readyReplicas":1`),
		repaired: says("statefulsets/*", `"readyReplicas":1`), removed: says("pods/default/a-0", "Running"),
	},
	{
		name: "Job: pod",
		objects: []object{{"jobs", `{metadata: {name: a}, spec: {ttlSecondsAfterFinished: 0,
  template: {spec: {restartPolicy: OnFailure, ` + podSpec + `}}}}`}},
		resource: "pods", key: "pods/default/a-",
		during:   says("jobs/*", `"active":1`) + ` AND rows('pods/default/') = 1`,
		repaired: `rows('pods/default/') = 1`, removed: says("pods/default/*", "Running"),
	},
	{
		name: "Job: the finalizer of its pod",
		objects: []object{
			{"jobs", `{metadata: {name: a}, spec: {template: {spec: {restartPolicy: OnFailure, ` + podSpec + `}}}}`},
		},
		resource: "jobs", key: "jobs/default/a",
		during: says("pods/*", "job-tracking"), repaired: says("pods/*", "job-tracking"),
		removed: `NOT has('pods/default/')`,
	},
	{
		name: "Endpoints and EndpointSlice: Service",
		objects: []object{
			{"services", `{metadata: {name: a}, spec: {selector: {app: a}, ports: [{port: 80}]}}`},
		},
		resource: "services", key: "services/specs/default/a",
		during:   `has('services/endpoints/default/a') AND has('endpointslices/default/a')`,
		repaired: `has('services/endpoints/default/a') AND has('endpointslices/default/a')`,
		removed:  `NOT has('services/endpoints/default/a') AND NOT has('endpointslices/default/a')`,
	},
	{
		name: "quota",
		objects: []object{
			{"secrets", `metadata: {name: a}`}, {"resourcequotas", `{metadata: {name: q}, spec: {hard: {secrets: 5}}}`},
		},
		resource: "secrets", key: "secrets/default/a",
		during:   says("resourcequotas/*", `"used":{"secrets":"1"}`),
		repaired: says("resourcequotas/*", `"used":{"secrets":"1"}`),
		removed:  says("resourcequotas/*", `"used":{"secrets":"0"}`),
	},
	{
		name: "bootstrap signer",
		objects: []object{
			{"namespaces", `metadata: {name: kube-public}`},
			{"configmaps", `{metadata: {name: cluster-info, namespace: kube-public}, data: {kubeconfig: a}}`},
			{"secrets", `{metadata: {name: bootstrap-token-abcdef, namespace: kube-system}, type: bootstrap.kubernetes.io/token,
  stringData: {token-id: abcdef, token-secret: 0123456789abcdef, usage-bootstrap-signing: "true"}}`},
		},
		resource: "secrets", key: "secrets/kube-system/bootstrap-token-",
		during: says("*/cluster-info", "jws-"), repaired: says("*/cluster-info", "jws-"),
		removed: `NOT ` + says("*/cluster-info", "jws-"),
	},
}

var unreadableValues = []string{
	"garbage", `{}`, `{"metadata":[]}`, "k8s:enc:aescbc:v1:lost:\x00\xff", `{"kind":"Other","metadata":{"name":"x"}}`,
}

func TestUnreadableIsNotAbsent(t *testing.T) {
	for i, c := range unreadableCases {
		for j, ending := range []string{"repaired", "removed"} {
			t.Run(c.name+", "+ending, func(t *testing.T) {
				d := newDamaged(t)
				d.create("namespaces", `metadata: {name: other}`)
				for _, o := range c.objects {
					d.create(o.resource, o.text)
				}
				row := d.row(c.key)
				value := unreadableValues[(i+2*j)%len(unreadableValues)]
				d.write(sqlstore.Op{Type: sqlstore.OpPut, Key: row.Key, Value: []byte(value)})
				if x := c.deletion; x.resource != "" {
					d.Delete(d.resource(x.resource).GroupResource(), x.namespace, x.name, x.propagation)
				}
				d.restart() // so that every controller looks at every object
				d.run(time.Minute + 15*time.Second)
				d.expect("with the value "+value, c.during)
				d.expect("the event", says("events/*", `"reason":"`+reconcile.UnreadableReason))

				d.create("deployments", `{metadata: {name: a, namespace: other}, spec: {`+template+`}}`)
				d.expect("an unrelated object", says("deployments/other/a", `"readyReplicas":1`))

				if ending == "repaired" {
					d.restore(c.resource, row)
					d.run(time.Minute)
					d.expect(ending, c.repaired)
				} else {
					d.write(sqlstore.Op{Type: sqlstore.OpDelete, Key: row.Key})
					d.run(time.Minute)
					d.expect(ending, c.removed)
				}
			})
		}
	}
}

func TestUnreadablePodBlocksOnlyItsOwner(t *testing.T) {
	d := newDamaged(t)
	d.create("replicasets", `{metadata: {name: a}, spec: {`+template+`}}`)
	for _, key := range []string{d.row("pods/default/a-").Key, "/registry/pods/default/stray"} {
		d.write(sqlstore.Op{Type: sqlstore.OpPut, Key: key, Value: []byte("garbage")})
	}
	d.Mutate(reconcile.ReplicaSets, "default", "a", "", func(obj runtime.Object) {
		obj.(metav1.Object).SetLabels(map[string]string{"touched": "yes"})
	})
	d.create("replicasets", `{metadata: {name: b}, spec: {`+strings.ReplaceAll(template, "app: a", "app: b")+`}}`)
	d.expect("after both were planned", `rows('pods/default/a-') = 1 AND `+says("replicasets/*/b", `"readyReplicas":1`))
	d.expect("the event", says("events/default/a.*", reconcile.UnreadableReason))
}

// No controller has waited for the owner, so only the deletion itself can wake the garbage collector.
func TestRemovingAnUnreadableOwnerCollectsItsDependents(t *testing.T) {
	d := newDamaged(t)
	d.create("secrets", `metadata: {name: owner}`)
	d.create("configmaps", `metadata: {name: dep, OWNER(secrets/default/owner)}`)
	d.write(sqlstore.Op{Type: sqlstore.OpPut, Key: "/registry/secrets/default/owner", Value: []byte("garbage")})
	d.run(0)
	d.expect("unreadable", `has('configmaps/default/dep')`)
	d.write(sqlstore.Op{Type: sqlstore.OpDelete, Key: "/registry/secrets/default/owner"})
	d.run(0)
	d.expect("removed", `NOT has('configmaps/default/dep')`)
}

func TestUnreadableNodeBlocksPreemption(t *testing.T) {
	d := newDamaged(t)
	const port = `containers: [{name: c, image: nginx, ports: [{containerPort: 80, hostPort: 80}]}]`
	d.create("priorityclasses", `{metadata: {name: high}, value: 10}`)
	d.create("pods", `{metadata: {name: victim}, spec: {nodeName: node-1, `+port+`}}`)
	node := d.row("minions/node-2")
	d.write(sqlstore.Op{Type: sqlstore.OpPut, Key: node.Key, Value: []byte("garbage")})
	d.create("pods", `{metadata: {name: urgent}, spec: {priorityClassName: high, `+port+`}}`)
	d.expect("unreadable", `has('pods/default/victim') AND `+says("events/default/urgent.*", reconcile.UnreadableReason))
	d.restore("nodes", node)
	d.run(0)
	d.expect("repaired", `has('pods/default/victim') AND `+says("pods/default/urgent", `"nodeName":"node-2"`))
}

// A conversion webhook recovers without any write.
func TestFailedConversionIsNotAbsence(t *testing.T) {
	d := newDamaged(t)
	var converts atomic.Bool
	rays := *d.resource("configmaps")
	rays.Group = "example.com"
	rays.Name = "rays"
	rays.Kind = "Ray"
	rays.Prefix = "/registry/example.com/rays"
	rays.Custom = true
	rays.Hub = &kinds.Version{
		GVK: schema.GroupVersionKind{Group: "example.com", Version: "v1", Kind: "Ray"},
		New: func() runtime.Object { return &unstructured.Unstructured{} },
	}
	rays.Versions = []*kinds.Version{rays.Hub}
	rays.Since = 1 << 40 // every row needs Renew
	rays.Renew = func(obj runtime.Object) (runtime.Object, error) {
		if !converts.Load() {
			return nil, errors.New("the conversion webhook is down")
		}
		reconcile.Meta(obj).SetUID("recreated")
		return obj, nil
	}
	d.Registry.Replace(&rays)
	d.write(sqlstore.Op{Type: sqlstore.OpPut, Key: rays.Key("default", "r"), Value: []byte(
		`{"apiVersion":"example.com/v1","kind":"Ray","metadata":{"name":"r","namespace":"default","uid":"u"}}`)})
	d.create("configmaps",
		`metadata: {name: dep, ownerReferences: [{apiVersion: example.com/v1, kind: Ray, name: r, uid: u}]}`)
	d.run(time.Minute)
	d.expect("webhook down", `has('configmaps/default/dep') AND `+says("events/default/dep.*", "webhook is down"))
	converts.Store(true)
	d.run(15 * time.Second)
	d.expect("webhook up, and the owner turns out to be another", `NOT has('configmaps/default/dep')`)
}

func TestUnreadableCRDKeepsTheNamespaceOfItsObjects(t *testing.T) {
	d := newDamaged(t)
	const ray = "/registry/example.com/rays/a/r"
	d.create("namespaces", `metadata: {name: a}`)
	d.create("namespaces", `metadata: {name: b}`)
	d.write(sqlstore.Op{Type: sqlstore.OpPut, Key: ray, Value: []byte(`{}`)})
	crd := d.resource("customresourcedefinitions").Key("", "rays.example.com")
	d.write(sqlstore.Op{Type: sqlstore.OpPut, Key: crd, Value: []byte("garbage")})
	d.Delete(reconcile.Namespaces, "", "a", "")
	d.Delete(reconcile.Namespaces, "", "b", "")
	d.run(0)
	d.expect("unreadable", says("namespaces/a", "rays.example.com is not served")+` AND NOT has('namespaces/b')`)
	d.write(sqlstore.Op{Type: sqlstore.OpDelete, Key: ray})
	d.run(0)
	d.expect("removed", `NOT has('namespaces/a')`)
}

// Such Secrets have no rows in the index tables, whether they are readable or not.
func TestUnreadableUntilTheKeyOfUpstreamsSecretsReturns(t *testing.T) {
	d := newDamaged(t)
	key := upstreamtest.Key{Provider: "aesgcm", Name: "key1"}
	d.Cluster.Encryption = &encryption.Keys{}
	put := func(name, ownerKey string) {
		secret := &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: "default", Name: name, UID: types.UID(name)}}
		secret.Type = corev1.SecretTypeOpaque
		if ownerKey != "" {
			var owner corev1.ConfigMap
			d.check(yaml.Unmarshal(d.row(ownerKey).Value, &owner))
			secret.OwnerReferences = []metav1.OwnerReference{*metav1.NewControllerRef(&owner, owner.GroupVersionKind())}
		}
		storageKey, value := key.Encrypt(t, secret, runtime.ContentTypeProtobuf)
		d.write(sqlstore.Op{Type: sqlstore.OpPut, Key: storageKey, Value: value})
	}
	put("owner", "")
	d.create("configmaps",
		`metadata: {name: dep, ownerReferences: [{apiVersion: v1, kind: Secret, name: owner, uid: owner}]}`)
	for _, policy := range []string{"Orphan", "Foreground", "Background"} {
		name := strings.ToLower(policy)
		d.create("configmaps", `metadata: {name: `+name+`}`)
		put(name, "configmaps/default/"+name)
		d.Delete(reconcile.ConfigMaps, "default", name, policy)
	}
	d.run(time.Minute)
	d.expect("without the key", `rows('secrets/') = 4 AND has('configmaps/default/dep')
		AND has('configmaps/default/orphan') AND has('configmaps/default/foreground') AND `+
		says("events/default/dep.*", `aesgcm key \"key1\"`))

	d.Cluster.Encryption.Set(upstreamtest.Config(t, upstreamtest.Key{Provider: "identity"}, key))
	d.run(15 * time.Second)
	d.expect("with the key", `rows('secrets/') = 2 AND has('secrets/default/orphan') AND has('configmaps/default/dep')
		AND NOT has('configmaps/default/orphan') AND NOT has('configmaps/default/foreground')`)

	d.Delete(reconcile.Secrets, "default", "owner", "")
	d.run(0)
	d.expect("after the owner's deletion", `NOT has('configmaps/default/dep')`)
}
