package server

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apiserver/pkg/authentication/user"
	"k8s.io/apiserver/pkg/endpoints/request"
	"k8s.io/apiserver/pkg/warning"

	"kuberow/controllers"
	"kuberow/controllers/kubelet"
	"kuberow/controllers/kubelet/simulated"
	"kuberow/internal/etcddata"
	"kuberow/internal/nodeos"
	"kuberow/internal/nodeos/ssh"
	"kuberow/internal/podstore"
	"kuberow/internal/server/internal/plane"
	"kuberow/raftlog"
	"kuberow/sqlstore"
)

// openRuntime returns the runtime for a new kubelet. A simulator starts without pods, because another leader may have
// changed them since; the kubelet restores them from the store.
func (c *controllerManager) openRuntime(ctx context.Context) (_ kubelet.Runtime, err error) {
	if err := c.recordSystemPods(ctx); err != nil {
		return nil, err
	}
	if c.onDocker, err = c.selectRuntime(ctx); err != nil {
		return nil, err
	}
	store := c.member.podStore()
	mode, err := c.simulationMode(ctx, store)
	if err != nil || c.onDocker {
		return c.pods.docker, err
	}
	config := simulated.Config{
		Clock: c.clock, PodCIDR: c.config.ClusterCIDR, KeepReady: mode == SimulateReady, Cluster: c.api.settings,
		Reader: c.api.server.Reader(), Tokens: c.issueToken, API: c.api.gated(c.api.server),
		Store: store, Logger: c.log,
	}
	config.Inert = config.KeepReady && c.config.InertPods
	config.Nodes = c.nodeConfig()
	config.Etcd = &etcddata.Data{Store: c.store, Log: c.member.node, Now: c.clock.Now}
	config.Imported = c.stored.importedFrom != ""
	if c.mode == deterministic {
		config.Turn = c.listeners.turns.take
	}
	simulator, err := simulated.Open(ctx, config)
	c.leader.simulator.Store(simulator)
	return simulator, err
}

// simulationMode returns the value of --pod-simulation, the stored mode or the default, and stores it.
func (c *controllerManager) simulationMode(ctx context.Context, store *podstore.Store) (string, error) {
	stored, err := store.Mode(ctx)
	if err != nil {
		return "", err
	}
	mode := cmp.Or(c.config.PodSimulation, stored)
	if c.systemPods.Load() {
		mode = SimulateFull
	}
	if mode == "" && c.config.Ephemeral {
		mode = SimulateReady
	}
	if mode != stored {
		if err := store.SetMode(ctx, mode); err != nil {
			c.log.Warn("failed to store --pod-simulation; pass it again at the next start", "error", err)
		}
	}
	return cmp.Or(mode, SimulateFull), nil
}

// openControlPlane comes first, so that the components' logs include their start.
func (c *Cluster) openControlPlane(context.Context) error {
	if !c.systemPods.Load() {
		return nil
	}
	c.plane = plane.New(plane.Config{
		Now:      func() time.Time { return c.clock.Now() },
		Revision: func() int64 { return c.store.Revision() },
		// Any step of the kubelet ends with the simulator's report.
		Wake: func() { c.leader.wakeController(kubelet.Name, controllers.Key{Name: nodeos.ControlPlane}) },
		Settings: func() []string {
			return []string{
				"$NODE", c.manager.addresses(nodeos.ControlPlane)[0].Address, "$ADVERTISE", c.config.AdvertiseAddress,
				"$AUTHORIZATION", strings.Join(c.config.AuthorizationMode, ","), "$PODS", c.config.ClusterCIDR,
				"$SERVICES", c.config.ServiceClusterIPRange, "$ISSUER", c.config.ServiceAccountIssuer,
			}
		},
		Encryption: c.encryption.Override,
	})
	if !c.stored.systemPods {
		c.plane.Presume()
	}
	return nil
}

// gated makes a handler of the API follow the pods of the control plane.
func (a *apiServer) gated(next http.Handler) http.Handler {
	return a.plane.Gate(next, a.server.Brief, nodeos.ShellPath, SettledPath, URLsPath)
}

// nodeConfig describes the nodes' operating system. It is nil without --system-pods.
func (c *controllerManager) nodeConfig() *nodeos.Config {
	if !c.systemPods.Load() {
		return nil
	}
	names := c.nodes.nodeNames()
	capacities, _ := c.config.capacities() // validated
	config := &nodeos.Config{Names: names, CA: c.keys.pki.ServerCA(), Components: c.plane}
	config.MaxPods = func(node string) int64 {
		return capacities[min(slices.Index(names, node), len(capacities)-1)].Pods().Value()
	}
	return config
}

// serveShell is the endpoint of kuberow ssh. A node's root can do anything, so no role can grant it.
func (a *apiServer) serveShell(w http.ResponseWriter, r *http.Request) {
	var err error
	switch who, _ := request.UserFrom(r.Context()); {
	case who == nil || !slices.Contains(who.GetGroups(), user.SystemPrivilegedGroup):
		err = apierrors.NewForbidden(schema.GroupResource{}, "",
			errors.New("kuberow ssh needs the group system:masters"))
	case !a.systemPods.Load():
		err = apierrors.NewBadRequest("the nodes of this cluster have no shell; " +
			"for simulated nodes that have one, use kuberow serve --system-pods")
	case !slices.Contains(a.nodes.nodeNames(), r.FormValue("node")):
		err = apierrors.NewBadRequest(fmt.Sprintf("node %q not found; this server runs %s and the nodes of --nodes=%d",
			r.FormValue("node"), nodeos.ControlPlane, a.config.Nodes))
	default:
		if _, err = a.router.kubeletOf(""); err != nil {
			break
		}
		if simulator := a.leader.simulator.Load(); simulator != nil {
			err = ssh.Serve(w, r, func(ctx context.Context, s nodeos.Session) (int, error) {
				return simulator.Shell(ctx, r.FormValue("node"), s)
			})
		}
	}
	if err != nil {
		writeError(w, r, err)
	}
}

// mentionSystemPods adds a warning to kubectl's empty list of the pods in kube-system, and then calls next, which may
// be nil. Only kuberow serve does so: envtest, exercises and replays have no flags to offer.
func (a *apiServer) mentionSystemPods(next func(*http.Request) error) func(*http.Request) error {
	if a.config.flagChanged == nil || a.mode&live == 0 || a.stored.importedFrom != "" {
		return next
	}
	return func(r *http.Request) error {
		if r.URL.Path == "/api/v1/namespaces/kube-system/pods" && r.Method == http.MethodGet && !a.systemPods.Load() &&
			a.leader.simulator.Load() != nil && strings.Contains(r.Header.Get("Accept"), "as=Table") {
			pods, err := a.server.Reader().List(r.Context(), controllers.Pods, metav1.NamespaceSystem, nil)
			if err == nil && len(pods) == 0 {
				warning.AddWarning(r.Context(), "", "kuberow: the control plane and DNS are built in; "+
					"to see them as pods, use kuberow serve --system-pods")
			}
		}
		if next == nil {
			return nil
		}
		return next(r)
	}
}

func (c *controllerManager) closeSimulator() {
	simulator := c.leader.simulator.Swap(nil)
	if simulator == nil {
		return
	}
	ctx, cancel := context.WithTimeout(context.Background(), drainTimeout)
	defer cancel()
	if err := simulator.Close(ctx); err != nil {
		c.log.Warn("the latest changes to the volumes and logs of simulated pods were not stored", "error", err)
	}
}

// announceJump tells the simulator how many seconds of a clock move are left.
func (l *leadership) announceJump(seconds int64) {
	if simulator := l.simulator.Load(); simulator != nil {
		simulator.Jump(time.Duration(seconds) * time.Second)
	}
}

// take gives a turn to an exec or attach session.
func (t *turns) take(f func(pass func(time.Duration))) {
	t.lock("")
	defer t.mu.Unlock()
	t.draws.from(t.store.Revision())
	f(func(d time.Duration) {
		if t.ctx.Err() == nil {
			t.draws.from(t.store.Revision())
			t.pass(d)
		}
	})
}

// setTime moves the standing clock. The simulator catches up before any controller runs.
func (t *turns) setTime(now time.Time) {
	t.fake.SetTime(now)
	if simulator := t.leader.simulator.Load(); simulator != nil {
		simulator.Advance()
	}
}

// podStore returns the simulator's storage for the current leader term. Raft rejects its writes in later terms.
func (m *member) podStore() *podstore.Store {
	term, _ := m.node.Leads()
	var upgraded atomic.Bool
	return &podstore.Store{DB: m.store.Reader(), Propose: func(ctx context.Context, data *sqlstore.PodData) error {
		if !upgraded.Load() {
			if err := m.checkPeersStorePodData(ctx); err != nil {
				return err
			}
			upgraded.Store(true)
		}
		_, err := m.node.Propose(ctx, &sqlstore.Command{Term: term, PodData: data})
		return err
	}}
}

// checkPeersStorePodData protects a rolling upgrade: an older member exits when it reads a PodData entry.
func (m *member) checkPeersStorePodData(ctx context.Context) error {
	if m.mode != replicated {
		return nil
	}
	members, err := m.store.Members(ctx)
	if err != nil {
		return err
	}
	return checkPeerVersions(ctx, m.id, members, m.peers.Excerpt)
}

type excerptFunc func(ctx context.Context, member uint64) (*raftlog.Excerpt, error)

// checkPeerVersions fails if a peer is too old for PodData entries. A member that is down does not block writes, and
// has to be upgraded before it returns. A slow member looks the same, so a quorum must confirm its version.
func checkPeerVersions(ctx context.Context, self uint64, members []sqlstore.Member, fetch excerptFunc) error {
	upgraded, unknown := 1, 0 // voters
	for _, peer := range members {
		if peer.ID == self {
			continue
		}
		ctx, cancel := context.WithTimeout(ctx, 2*time.Second)
		excerpt, err := fetch(ctx, peer.ID)
		cancel()
		switch {
		case err == nil && excerpt.Schema < 4:
			return fmt.Errorf("member %s runs an older kuberow; volumes and logs are saved once it is upgraded", peer.Name)
		case peer.Learner:
		case err == nil:
			upgraded++
		default:
			unknown++
		}
	}
	if upgraded <= unknown {
		return fmt.Errorf("%d of %d voting members did not report their version", unknown, upgraded+unknown)
	}
	return nil
}
