package crossings

import (
	"fmt"
	"slices"
	"strconv"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
)

type kind struct {
	apiVersion, name, resource string
}

var (
	namespaces  = kind{"v1", "Namespace", "namespaces"}
	nodes       = kind{"v1", "Node", "nodes"}
	configMaps  = kind{"v1", "ConfigMap", "configmaps"}
	secrets     = kind{"v1", "Secret", "secrets"}
	pods        = kind{"v1", "Pod", "pods"}
	jobs        = kind{"batch/v1", "Job", "jobs"}
	deployments = kind{"apps/v1", "Deployment", "deployments"}
	replicaSets = kind{"apps/v1", "ReplicaSet", "replicasets"}
)

// path returns the URL path of the kind's objects in a namespace, or of all if that is empty.
func (k kind) path(namespace string) string {
	prefix := "/apis/" + k.apiVersion
	if k.apiVersion == "v1" {
		prefix = "/api/v1"
	}
	if namespace != "" {
		prefix += "/namespaces/" + namespace
	}
	return prefix + "/" + k.resource
}

// An object is what the cluster has acknowledged about one object. Names are never used twice.
type object struct {
	kind      kind
	namespace string
	name      string
	uid       types.UID
	value     string // of a ConfigMap or Secret, as it appears in JSON
	owners    []types.UID
	inputs    []types.UID // the ConfigMap and Secret that a Job uses
	deleted   bool
	offLimits bool // the workload leaves it alone, because a controller created it or timing decided that it exists
}

func (o object) path() string { return o.kind.path(o.namespace) + "/" + o.name }

func (o object) String() string { return fmt.Sprintf("%s %s/%s", o.kind.name, o.namespace, o.name) }

// A model lists the objects in the order of their creation. A clone of it is a snapshot.
type model []object

func (m model) find(uid types.UID) *object {
	if i := slices.IndexFunc(m, func(o object) bool { return o.uid == uid }); i >= 0 {
		return &m[i]
	}
	return nil
}

// live reports whether an object must exist. One that is neither live nor deleted awaits a controller's deletion.
func (m model) live(uid types.UID) bool {
	o := m.find(uid)
	if o == nil || o.deleted {
		return false
	}
	endsNamespace := func(other object) bool {
		return other.kind == namespaces && other.name == o.namespace && other.deleted
	}
	if slices.ContainsFunc(m, endsNamespace) {
		return false
	}
	return len(o.owners) == 0 || slices.ContainsFunc(o.owners, m.live)
}

// liveOf returns the live objects of some kinds that the workload created.
func (m model) liveOf(kinds ...kind) (found []object) {
	for _, o := range m {
		if slices.Contains(kinds, o.kind) && !o.offLimits && m.live(o.uid) {
			found = append(found, o)
		}
	}
	return found
}

// A change is an acknowledged write to a ConfigMap or Secret, which a watch must deliver.
type change struct {
	object
	eventType string
	revision  int64 // 0 for a deletion, whose response has none
}

// stored holds the fields of a response that the model compares.
type stored struct {
	metav1.ObjectMeta `json:"metadata"`
	Data              struct{ Value string }
}

func (s stored) revision() int64 {
	revision, _ := strconv.ParseInt(s.ResourceVersion, 10, 64)
	return revision
}
