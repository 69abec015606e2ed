package kubelet

import (
	"context"
	"io"
	"log/slog"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	authenticationv1 "k8s.io/api/authentication/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"kuberow/api/kinds"
	"kuberow/controllers/internal/reconcile"
)

// This file is the Kubelet itself: what it is made of, how it starts and stops.

// Config is what a Kubelet needs.
type Config struct {
	Runtime Runtime
	Clock   reconcile.Clock
	// Wake makes the controller runner call Step for a key: Runner.Wake with the controller's name.
	Wake    func(reconcile.Key)
	Reader  kinds.Reader
	Tokens  TokenSource // nil: projected service account tokens fail to mount
	Cluster *kinds.Cluster
	// NodeAddresses gives the addresses of a node of this fleet, nil for a node that is not ours; its pods are left alone.
	NodeAddresses func(node string) []corev1.NodeAddress
	// NodesChanged is told when the engine went away or came back (nil: nobody is): the nodes' conditions changed.
	NodesChanged func()
	Logger       *slog.Logger
	// KeySeed makes the keys of pod certificates reproducible, for deterministic mode. nil: they are random.
	KeySeed io.Reader
	// NoProbeDelay ignores the initialDelaySeconds of probes that pass by assumption, so that a test need not wait.
	NoProbeDelay bool
	// EarlyStartupProbes also tries a startup probe as soon as its delay is over, and ignores a failure then. A test
	// whose clock stands still would otherwise wait forever for the first period.
	EarlyStartupProbes bool
	// History, if set, lets a simulated container keep its inputs when the simulator restarts.
	History History
}

// TokenSource makes a service account token, as a kubelet asks the API server
// for it: serviceaccounts/NAME/token, bound to the pod.
type TokenSource func(ctx context.Context, namespace, serviceAccount string, tr *authenticationv1.TokenRequest) (*authenticationv1.TokenRequest, error)

// Kubelet runs the pods of a fleet of nodes on one Runtime.
type Kubelet struct {
	Config
	driver    driver
	started   time.Time
	told      told
	secrets   secretValues
	starts    chan struct{} // a token for each sandbox or container that may be started at once
	canResize bool          // the resources of a running container may change

	ctx    context.Context
	cancel context.CancelFunc

	tasksMu sync.Mutex     // orders spawn before the Wait of Stop
	tasks   sync.WaitGroup // goroutines: the engine loop, busy workers, running probes

	up    atomic.Bool // the engine answers and what it runs has been listed
	asked atomic.Bool // that has been tried once

	networkErr atomic.Pointer[error] // why pods have no network; nil when they do

	lostVolumes   sync.Map // UIDs of the missing PersistentVolumes whose claims have been warned
	boundByClient sync.Map // UIDs of the pods whose Binding did not come from the scheduler

	mu     sync.Mutex
	pods   map[types.UID]*worker
	byName map[reconcile.Key]*worker  // the worker of the pod that has this name now
	refs   map[ref]map[types.UID]bool // which pods read a config map or a secret

	statics map[reconcile.Key]*corev1.Pod // see static.go

	manifestsRead map[string]bool // only Step writes it, and may therefore read it without mu

	changedNodes []string // whose manifests Step has to read; only Step uses it
}

// parallelStarts is how many sandboxes and containers an engine is asked to
// start at the same time.
const parallelStarts = 8

// New makes a Kubelet that does nothing before Start.
func New(c Config) *Kubelet {
	k := &Kubelet{
		Config: c,
		starts: make(chan struct{}, parallelStarts),
		pods:   map[types.UID]*worker{},
		byName: map[reconcile.Key]*worker{},
		refs:   map[ref]map[types.UID]bool{},

		statics: map[reconcile.Key]*corev1.Pod{}, manifestsRead: map[string]bool{},
	}
	switch r := c.Runtime.(type) {
	case programRunner:
		k.driver, k.canResize = &polled{Kubelet: k, sim: r, resumes: true}, true
	case Simulator:
		k.driver, k.canResize = &polled{Kubelet: k, sim: withoutPrograms{r}}, true
	default:
		k.driver = blocking{k}
		_, k.canResize = r.(Resizer)
	}
	return k
}

// Start follows the engine until Stop. What runs is listed first, so that Step
// adopts it; until then Step changes nothing. A real engine is asked in the
// background, since it may take long or not be there, which is no error: the nodes are
// not ready and it is tried again.
func (k *Kubelet) Start(ctx context.Context) error {
	k.ctx, k.cancel = context.WithCancel(context.WithoutCancel(ctx))
	k.started = k.Clock.Now()
	return k.driver.start(ctx)
}

// Stop ends all work. Containers keep running.
func (k *Kubelet) Stop() {
	k.tasksMu.Lock()
	if k.cancel != nil {
		k.cancel()
	}
	k.tasksMu.Unlock()
	k.tasks.Wait()
}

// spawn runs f in a goroutine that Stop waits for; false after Stop.
func (k *Kubelet) spawn(f func()) bool {
	k.tasksMu.Lock()
	defer k.tasksMu.Unlock()
	if k.ctx == nil || k.ctx.Err() != nil {
		return false
	}
	k.tasks.Add(1)
	go func() {
		defer k.tasks.Done()
		f()
	}()
	return true
}

func (k *Kubelet) wakeAll() {
	k.mu.Lock()
	keys := slices.Collect(maps.Keys(k.byName))
	k.mu.Unlock()
	for _, key := range keys {
		k.Wake(key)
	}
}

// workerOf returns the worker of a pod, or nil.
func (k *Kubelet) workerOf(uid types.UID) *worker {
	k.mu.Lock()
	defer k.mu.Unlock()
	return k.pods[uid]
}
