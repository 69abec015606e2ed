package scenarios

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/rand"
	"k8s.io/apimachinery/pkg/util/wait"
)

// A world is one run's part of a cluster, with a copy of its objects that the cluster's watches keep current.
type world struct {
	scenario
	cluster     *cluster
	provisioned map[types.UID]bool // claims

	mu        sync.Mutex
	objects   map[string]*object // by resource and name
	hashes    []string           // of pod templates, in order of appearance
	changes   int
	lastRound int64     // of the last change or command
	lastTime  time.Time // likewise
}

// An object is one version of an API object.
type object struct {
	*unstructured.Unstructured
	resource string
	arrival  int      // orders objects that look alike
	lines    []string // its part of the state; list sets it
}

// field returns the value at a dotted path, or "" if there is none.
func (o *object) field(path string) string {
	if value, _, _ := unstructured.NestedFieldNoCopy(o.Object, strings.Split(path, ".")...); value != nil {
		return fmt.Sprint(value)
	}
	return ""
}

func newNamespace() string { return "s" + rand.String(8) }

func (c *cluster) newWorld(namespace string) (*world, error) {
	w := &world{
		scenario:    scenario{ctx: c.ctx, client: c.client, namespace: namespace},
		cluster:     c,
		provisioned: map[types.UID]bool{},
		objects:     map[string]*object{},
	}
	c.worlds.Store(namespace, w)
	return w, w.setUp()
}

// close deletes the objects, which would only slow later runs down. Deleting the namespace costs much more.
func (w *world) close() {
	w.cluster.worlds.Delete(w.namespace)
	options := metav1.NewDeleteOptions(0)
	options.PropagationPolicy = new(metav1.DeletePropagationBackground)
	for _, resource := range compared {
		for _, o := range w.list(resource) {
			_ = w.api(resource).Delete(w.ctx, o.GetName(), *options)
		}
	}
}

func (w *world) observe(resource string, obj *unstructured.Unstructured, exists bool) {
	if obj.GetName() == "kube-root-ca.crt" {
		return
	}
	if !exists || resource != "pods" || !w.stillUnschedulable(obj) {
		w.touch()
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	w.changes++
	key := resource + "/" + obj.GetName()
	if !exists {
		delete(w.objects, key)
		return
	}
	o := &object{Unstructured: obj, resource: resource, arrival: w.changes}
	if old := w.objects[key]; old != nil {
		o.arrival = old.arrival
	}
	w.objects[key] = o
	if resource == "replicasets" || resource == "controllerrevisions" {
		hash := obj.GetName()[strings.LastIndex(obj.GetName(), "-")+1:]
		if !slices.Contains(w.hashes, hash) {
			w.hashes = append(w.hashes, hash)
			for key, old := range w.objects { // another watch may have delivered the hash earlier
				w.objects[key] = &object{Unstructured: old.Unstructured, resource: old.resource, arrival: old.arrival}
			}
		}
	}
}

// stillUnschedulable reports whether an update leaves a pod without a node, and its description unchanged. The
// scheduler's message changes with the nodes of other worlds, so this world would otherwise never be quiet.
func (w *world) stillUnschedulable(pod *unstructured.Unstructured) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	old := w.objects["pods/"+pod.GetName()]
	now := &object{Unstructured: pod, resource: "pods"}
	return old != nil && now.field("spec.nodeName") == "" &&
		slices.Equal(describe(old, w.namespace, w.hashes), describe(now, w.namespace, w.hashes))
}

func (w *world) touch() {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.lastRound = w.cluster.rounds.Load()
	w.lastTime = time.Now()
}

// quiet reports whether nothing has changed for both a number of rounds and a time.
func (w *world) quiet(rounds int64, least time.Duration) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.cluster.rounds.Load()-w.lastRound >= rounds && time.Since(w.lastTime) >= least
}

// list returns objects in an order that is the same in all worlds with the same state.
func (w *world) list(resources ...string) (found []*object) {
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, o := range w.objects {
		if slices.Contains(resources, o.resource) {
			if o.lines == nil {
				o.lines = describe(o, w.namespace, w.hashes)
			}
			found = append(found, o)
		}
	}
	slices.SortFunc(found, func(a, b *object) int {
		return cmp.Or(slices.Compare(a.lines, b.lines), a.arrival-b.arrival)
	})
	return found
}

// state returns the sorted lines that describe all objects and the response to the last command.
func (w *world) state(response string) (lines []string) {
	if response != "" {
		lines = append(lines, responsePrefix+response)
	}
	for _, o := range w.list(compared...) {
		lines = append(lines, o.lines...)
	}
	for _, mask := range masks {
		lines = mask.filter(lines, lines)
	}
	slices.Sort(lines)
	return lines
}

// until polls a condition on the local copy. A timeout is an error, never a difference.
func (w *world) until(what string, done func() bool) error {
	check := func(context.Context) (bool, error) { return done(), nil }
	if err := wait.PollUntilContextTimeout(w.ctx, 100*time.Millisecond, *timeout, true, check); err != nil {
		return fmt.Errorf("wait for %s in namespace %s: %w", what, w.namespace, err)
	}
	return nil
}

// settle waits until the worlds are quiet and as expected, or have been quiet for so long that they will stay as they
// are. Even the short wait exceeds a second: upstream's Job controller batches changes for that long, and controllers
// order objects by timestamps in whole seconds.
func settle(expected func() bool, worlds ...*world) error {
	var failure error
	var round int64
	err := worlds[0].until("the controllers to settle", func() bool {
		// One check per round is enough, and saves CPU time when the machine is busy.
		previous := round
		round = worlds[0].cluster.rounds.Load()
		if round == previous {
			return false
		}
		final := true
		for _, w := range worlds {
			if !w.quiet(1, 0) {
				return false
			}
			if failure = w.provision(); failure != nil {
				return true
			}
		}
		for _, w := range worlds {
			if !w.quiet(3, 1100*time.Millisecond) {
				return false
			}
			final = final && w.quiet(20, *patience)
		}
		return expected() || final
	})
	return cmp.Or(failure, err)
}
