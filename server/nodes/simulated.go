package nodes

import (
	"context"
	"fmt"
	"net"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"

	"kuberow/controllers"
	"kuberow/controllers/kubelet"
	"kuberow/internal/base/wakeup"
	"kuberow/internal/model/nodeos"
	"kuberow/server/clock"
	"kuberow/server/internal/plane"
	"kuberow/server/settings"
	"kuberow/simulator"
	"kuberow/simulator/etcddata"
	"kuberow/simulator/native"
	"kuberow/simulator/podstore"
	"kuberow/sqlstore"
)

// simulatedNodes run their pods in the simulator.
type simulatedNodes struct {
	config  *settings.Settings
	stopped podstore.Pause // for an exercise, the time since the student left it
}

// deterministicMachine stands for the host in the nodes of a deterministic cluster.
var deterministicMachine = corev1.NodeSystemInfo{
	KernelVersion: "simulated", OSImage: "simulated", ContainerRuntimeVersion: "simulated://1.0",
	KubeletVersion: kubelet.Version, OperatingSystem: "linux", Architecture: "amd64",
}

func (s *simulatedNodes) Describe() string {
	text := "simulated, " + s.config.Reason
	stored := s.config.Stored.Rows[podstore.ModeSetting]
	if s.config.SimulationMode(stored) == settings.SimulateReady {
		text += "; probes always pass (--pod-simulation=ready)"
	}
	return text
}

func (s *simulatedNodes) Connect(
	ctx context.Context, store *sqlstore.Store, clock *clock.Stepped,
) (*settings.Settings, error) {
	if !s.config.Exercise || clock == nil {
		return s.config, nil
	}
	// The nodes' heartbeats show how long the last server ran, even if it was killed.
	var last int64
	const query = `SELECT coalesce((SELECT at FROM request ORDER BY id DESC LIMIT 1), 0)`
	if err := store.TableReader().GetContext(ctx, &last, query); err != nil {
		return nil, err
	}
	if last > 0 {
		s.stopped = podstore.Pause{From: time.Unix(0, last), To: clock.Now()}
	}
	return s.config, nil
}

func (s *simulatedNodes) Access(r Routing) *Access {
	access := virtualAccess(s.config, r)
	if s.config.HasImportedObjects() {
		access.Router = newImportedRouter(access.Router, s.config, r)
		access.Starting = nil // the nodes stay as they were in the source
	}
	return access
}

func (s *simulatedNodes) Close() (string, error) { return "", nil }

// Lead opens a simulator without pods, because another leader may have changed them. The kubelet restores them from
// the store.
func (s *simulatedNodes) Lead(ctx context.Context, t *Term, o controllers.Options) (*Running, error) {
	if err := s.record(ctx, t); err != nil {
		return nil, err
	}
	runtime, err := s.open(ctx, t)
	t.Leader.Simulator.Store(runtime)
	if err != nil {
		return nil, err
	}
	t.startGateway(ctx, runtime)
	k, err := t.startKubelet(ctx, runtime)
	if err != nil {
		return nil, err
	}
	o = t.withFleet(ctx, o, k)
	ofKubelet := []controllers.Controller{k.Controller()}
	if s.config.SystemPods {
		o.Fleet.Kubelet = runtime.NodeKubelet
		addOns := plane.AddOns{
			ControlPlane: s.config.ControlPlaneNode(), PodRange: s.config.ClusterCIDR,
			Cluster: t.Cluster, All: s.config.AddOns, SmallRequests: s.smallRequests(),
		}
		ofKubelet = append(ofKubelet, addOns.Controller())
	}
	if s.config.Mode == settings.Deterministic {
		o.Fleet.Info = deterministicMachine
	}
	return &Running{Controllers: t.virtualControllers(o, ofKubelet...)}, nil
}

// record stores what a later start must keep.
func (s *simulatedNodes) record(ctx context.Context, t *Term) error {
	names := strings.Join(s.config.NodeNames, ",")
	if names != "" && names != s.config.Stored.Rows[nodeos.NamesSetting] {
		if err := t.saveSetting(ctx, nodeos.NamesSetting, names); err != nil {
			return err
		}
	}
	if s.config.AddOns && !s.config.Stored.HasSystemPods() {
		if err := t.saveSetting(ctx, settings.AddOnsSetting, "true"); err != nil {
			return err
		}
	}
	if s.config.SystemPods && !s.config.Stored.HasSystemPods() {
		if err := t.saveSetting(ctx, nodeos.Setting, "true"); err != nil {
			return err
		}
	}
	if s.config.Mode == settings.Deterministic || s.config.HasImportedObjects() { // never on Docker
		return nil
	}
	last, err := t.readRuntime(ctx)
	if err != nil {
		return err
	}
	return t.recordSimulated(ctx, last)
}

func (s *simulatedNodes) open(ctx context.Context, t *Term) (*simulator.Runtime, error) {
	mode, err := t.simulationMode(ctx)
	if err != nil {
		return nil, err
	}
	keepReady := mode == settings.SimulateReady
	config := simulator.Config{
		Clock: t.Clock, Logger: t.Log, Store: t.Pods, Turn: t.Turn,
		Cluster: t.Cluster, PodCIDR: s.config.ClusterCIDR,
		Reader: t.API.Reader(), Tokens: t.issueToken, API: t.Handler,
		KeepReady: keepReady,
		Imported:  s.config.HasImportedObjects(),
		Isolated:  s.config.Isolated,
		Hints:     s.config.Hints && s.config.Interactive,
		Nodes:     s.operatingSystem(ctx, t),
		Etcd:      &etcddata.Data{Store: t.Store, Log: t.Raft, Now: t.Clock.Now},
		Stopped:   s.stopped,

		AssumeExit:     s.config.AssumeExit,
		AssumeSuccess:  s.config.AssumeSuccess,
		Graded:         s.config.Graded,
		NeverReady:     s.config.NeverReady,
		AssumeWorks:    s.config.AssumeWorks,
		SkippedTest:    s.config.SkippedTest,
		StandIn:        s.config.StandIn,
		AssumeDownload: s.config.AssumeDownload,
		Images:         s.config.Images,
		Guessed:        s.config.Guessed,
	}
	if s.config.Exercise {
		config.RepeatScripts = true                      // resuming must change no restart count
		config.MaxScratchBytes = podstore.MaxVolumeBytes // a hub limits the size of saved work
	}
	isGrading := s.config.Exercise && s.config.Mode == settings.Deterministic
	keepsFiles := !s.config.Ephemeral && !isGrading
	if keepsFiles && s.config.Mode == settings.Replicated {
		if keepsFiles, err = takeScratchFiles(s.config.DataDir); err != nil {
			t.Log.Warn("failed to take over the files of simulated containers", "error", err)
		}
	}
	if keepsFiles {
		config.ScratchFile = filepath.Join(s.config.DataDir, podstore.ScratchFile)
	}
	if s.config.Mode == settings.Deterministic { // its clock does not move while the machine sleeps
		return simulator.Open(ctx, config)
	}
	var sleep wakeup.SleepDetector
	config.Slept = sleep.Take
	runtime, err := simulator.Open(ctx, config)
	if err == nil {
		t.Go(func() { sleep.Watch(ctx, runtime.Advance) })
	}
	return runtime, err
}

// smallRequests reports whether these are a scenario's nodes with one CPU, which kubeadm's requests would nearly fill.
func (s *simulatedNodes) smallRequests() bool {
	return s.config.Isolated && s.config.Capacities[0].Cpu().Value() == 1
}

// operatingSystem is nil without --system-pods.
func (s *simulatedNodes) operatingSystem(ctx context.Context, t *Term) *nodeos.Config {
	if !s.config.SystemPods {
		return nil
	}
	names := Names(s.config, t.Baseline)
	capacities := s.config.Capacities
	runner := &native.Runner{API: native.API{
		Address:     net.JoinHostPort(s.config.ClientHost, strconv.Itoa(t.Port)),
		Certificate: t.Admin.CertPEM, Key: t.Admin.KeyPEM, Version: t.Version,
	}}
	t.Go(func() {
		<-ctx.Done()
		runner.Close()
	})
	return &nodeos.Config{
		Names: names, CA: t.Cluster.CertificateCA, Components: t.Plane, Warn: t.Plane.Warn,
		Seed: func() string {
			return fmt.Sprintf("%s %d %d", s.config.Deterministic, t.Store.Revision(), t.Clock.Now().UnixNano())
		},
		Native: runner.Run, SmallRequests: s.smallRequests(),
		MaxPods: func(node string) int64 {
			return capacities[min(slices.Index(names, node), len(capacities)-1)].Pods().Value()
		},
	}
}
