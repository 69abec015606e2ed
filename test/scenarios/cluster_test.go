package scenarios

import (
	"cmp"
	"context"
	"fmt"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/client-go/dynamic"
	"k8s.io/client-go/tools/cache"

	"kuberow/test/e2e"
)

// compared lists the resources that make up a state, with owners before their dependents.
var compared = strings.Fields(`resourcequotas poddisruptionbudgets services endpoints endpointslices cronjobs jobs
	deployments replicasets statefulsets daemonsets controllerrevisions configmaps pods persistentvolumeclaims
	persistentvolumes nodes`)

// minRound is the least time that a round takes.
const minRound = 400 * time.Millisecond

// A cluster is a control plane that many worlds share. One watch per resource serves them all.
type cluster struct {
	ctx    context.Context
	client dynamic.Interface
	worlds sync.Map // by namespace

	isUpstream bool // only upstream gets another placement or sync if it differs

	// rounds counts round trips through the API server, controllers and watches. Waits are measured in rounds, so
	// they grow with the machine's load, and a stalled cluster never looks settled.
	rounds atomic.Int64
}

func watchCluster(t *testing.T, kubeconfig string) *cluster {
	c := &cluster{ctx: t.Context(), client: connect(t, kubeconfig, 0)}
	w, err := c.newWorld(newNamespace())
	e2e.Must(t, err)
	for _, resource := range compared {
		c.watch(resource, w.templates[resource])
	}
	for rank := 1; rank <= 5; rank++ {
		_, err := w.post("priorityclasses", fmt.Sprint("rank-", rank), fmt.Sprint("value: ", rank))
		if !apierrors.IsAlreadyExists(err) {
			e2e.Must(t, err)
		}
	}
	_, err = w.post("replicasets", "rounds", "spec: {replicas: 0}")
	e2e.Must(t, err)
	_, err = w.post("persistentvolumeclaims", "rounds", "")
	e2e.Must(t, err)
	go wait.UntilWithContext(c.ctx, func(context.Context) { c.round(w) }, minRound)
	return c
}

func (c *cluster) watch(resource string, template *unstructured.Unstructured) {
	api := c.client.Resource(template.GroupVersionKind().GroupVersion().WithResource(resource))
	route := func(item any, exists bool) {
		if missed, ok := item.(cache.DeletedFinalStateUnknown); ok {
			item = missed.Obj
		}
		obj := item.(*unstructured.Unstructured)
		if w, ok := c.worlds.Load(cmp.Or(obj.GetNamespace(), obj.GetLabels()["scenario"])); ok {
			w.(*world).observe(resource, obj, exists)
		}
	}
	_, informer := cache.NewInformerWithOptions(cache.InformerOptions{
		ObjectType: &unstructured.Unstructured{},
		ListerWatcher: &cache.ListWatch{
			WatchFuncWithContext: api.Watch,
			ListWithContextFunc: func(ctx context.Context, options metav1.ListOptions) (runtime.Object, error) {
				return api.List(ctx, options)
			},
		},
		Handler: cache.ResourceEventHandlerFuncs{
			AddFunc:    func(item any) { route(item, true) },
			UpdateFunc: func(_, item any) { route(item, true) },
			DeleteFunc: func(item any) { route(item, false) },
		},
	})
	go informer.RunWithContext(c.ctx)
}

// round changes a ReplicaSet and a claim, and waits for their controllers. Upstream protects claims with a single
// worker, which is the first to fall behind. A failed round does not count, so the worlds time out.
func (c *cluster) round(w *world) {
	set, err := w.patch("replicasets", "rounds", fmt.Sprintf("spec: {minReadySeconds: %d}", c.rounds.Load()))
	if err != nil {
		return
	}
	mark := fmt.Sprint("r", c.rounds.Load())
	_, err = w.patch("persistentvolumeclaims", "rounds", "metadata: {finalizers: null, labels: {round: "+mark+"}}")
	if err != nil {
		return
	}
	err = w.until("a round", func() bool {
		claims := w.list("persistentvolumeclaims")
		if len(claims) != 1 || claims[0].GetLabels()["round"] != mark || len(claims[0].GetFinalizers()) == 0 {
			return false
		}
		sets := w.list("replicasets")
		return len(sets) == 1 && sets[0].field("status.observedGeneration") == fmt.Sprint(set.GetGeneration())
	})
	if err == nil {
		c.rounds.Add(1)
	}
}
