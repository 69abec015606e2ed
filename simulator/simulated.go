package simulator

import (
	"cmp"
	"context"
	"fmt"
	"log/slog"
	"net/http"
	"net/netip"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/clock"

	"kuberow/api/kinds"
	"kuberow/controllers/kubelet"
	"kuberow/internal/model/imagemodel"
	"kuberow/internal/model/netmodel"
	"kuberow/internal/model/nodeos"
	"kuberow/simulator/etcddata"
	"kuberow/simulator/internal/controlplane"
	"kuberow/simulator/internal/kernel"
	"kuberow/simulator/internal/machine"
	"kuberow/simulator/internal/network"
	"kuberow/simulator/podstore"
)

// Name is what container IDs start with.
const Name = "simulated"

// DefaultRange is where pod addresses come from.
const DefaultRange = "10.244.0.0/16"

// Config configures a Runtime. Only Clock is required.
type Config struct {
	Clock     clock.PassiveClock
	PodCIDR   string
	KeepReady bool // probes and hooks succeed, and only trivial commands exit
	Imported  bool // pod addresses may be another cluster's, so none is tried on this machine
	Isolated  bool // likewise, because a script may have written the status that an address was restored from
	Hints     bool // a placeholder explains its responses and refusals to every client, not only to browsers

	// AssumeExit, if set, can choose the exit code of a container whose outcome is unknown (see stated.go). It must not
	// block or call the Runtime.
	AssumeExit func(imagemodel.Guess) (code int, exits bool)
	// AssumeSuccess, if set, is called for each init container outside Jobs and tests, and each Helm hook other than a
	// test, whose result is unknown. If it returns true, the container succeeds instead of waiting, or keeps the exit
	// code of a script that has run to its end. It must not block or call the Runtime.
	AssumeSuccess func(image string) bool
	// NeverReady, if set, selects the containers whose readiness probe fails. Their other probes still run.
	NeverReady func(pod *corev1.Pod, container string) bool
	// AssumeWorks, if set, selects the containers that get a stand-in in place of their program.
	AssumeWorks func(pod *corev1.Pod, container string) bool
	// SkippedTest, if set, makes test pods end (see testpods.go). It is called for each of their containers that
	// succeeds without having run, and must not call the Runtime.
	SkippedTest func(description string)
	// StandIn, if set, is called for each container, probe or hook that does not run. It must not call the Runtime.
	StandIn func(description string)
	// AssumeDownload, if set, selects the hosts on the internet from which init containers download a placeholder.
	AssumeDownload func(host string) bool
	// Images are the descriptions of a lab. With Graded, those that the cluster stores are ignored.
	Images imagemodel.Descriptions
	Graded bool
	// Guessed, if set, is called for each result that the simulator guesses. It must not block
	// or call the Runtime.
	Guessed func(imagemodel.Guess)

	Cluster *kinds.Cluster
	Reader  kinds.Reader
	Tokens  kubelet.TokenSource
	API     http.Handler    // serves the Service "kubernetes"
	Store   *podstore.Store // without one, volumes and logs last as long as the Runtime
	Logger  *slog.Logger
	Nodes   *nodeos.Config // nil unless the nodes have an operating system
	Etcd    *etcddata.Data // required if they include a control plane

	// Slept, if set, returns how long the machine has slept since the last call. Programs pause for that time.
	Slept func() time.Duration
	// Stopped, if set, is a time without a server that counts as a pause too.
	Stopped podstore.Pause
	// ScratchFile, if set, keeps the emptyDirs and writable layers of running pods across a restart. It needs a Store.
	ScratchFile string
	// MaxScratchBytes, if set, keeps larger volumes out of the ScratchFile.
	MaxScratchBytes int64
	// RepeatScripts starts the scripts of restored containers again, without counting a restart. See interrupt.go.
	RepeatScripts bool

	// Turn is set if the clock stands still. It calls f while nothing else writes to the cluster. f may call pass to run
	// the controllers and advance the clock.
	Turn func(f func(pass func(time.Duration)))
}

// Runtime runs simulated pods.
type Runtime struct {
	config Config
	kernel *kernel.Kernel
	ips    netip.Prefix
	ctx    context.Context // canceled by Close
	cancel context.CancelFunc

	machines map[string]*machine.Machine // by node; the map does not change after Open
	kubelets sync.Map                    // the latest nodeos.Kubelet of each machine, for use outside the kernel

	// Used only inside the kernel.
	network    *network.Network
	plane      *controlplane.Plane // nil without --system-pods
	etcd       *nodeEtcd           // likewise
	pods       map[types.UID]*pod
	containers map[string]*container // by ID
	used       map[netip.Addr]types.UID
	last       netip.Addr         // the last address assigned, so that addresses are not reused soon
	exhausted  bool               // no address is free, so waiting pods need not search
	reserved   map[types.UID]bool // pods of nodes that are not running
	variables  map[kubelet.EnvVar]string
	logs       logBudget
	apiCalls   []func()
	reports    reportState
	storage    storage
	meter      meter

	descriptions imagemodel.Descriptions // Config.Images, and then the stored ones
}

var _ interface {
	kubelet.Simulator
	kubelet.FilesUpdater
	kubelet.VolumeKeeper
	kubelet.VolumeMeter
	kubelet.UsageReporter
} = (*Runtime)(nil)

// Open returns a runtime with the stored volumes and no pods.
func Open(ctx context.Context, config Config) (*Runtime, error) {
	ips, err := netip.ParsePrefix(cmp.Or(config.PodCIDR, DefaultRange))
	if err != nil {
		return nil, fmt.Errorf("parse the pod CIDR: %w", err)
	}
	config.Cluster, config.Logger = cmp.Or(config.Cluster, &kinds.Cluster{}), cmp.Or(config.Logger, slog.Default())
	r := &Runtime{
		config: config, ips: ips.Masked(), last: ips.Masked().Addr().Next(),
		pods: map[types.UID]*pod{}, containers: map[string]*container{}, used: map[netip.Addr]types.UID{},
		variables: map[kubelet.EnvVar]string{}, reserved: map[types.UID]bool{},
	}
	r.kernel = kernel.New(kernel.Config{
		Now: config.Clock.Now, OnNext: r.checkSchedule, Slept: config.Slept, OnPause: r.paused, Sync: r.syncFiles,
	})
	unmanaged := &netmodel.Model{Addresses: netmodel.Addresses{Node: r.nodeAddress("")}}
	r.AttachNetwork(netmodel.Host{Model: func() *netmodel.Model { return unmanaged }})
	if err := r.load(ctx); err != nil {
		return nil, fmt.Errorf("load the volumes of simulated pods: %w", err)
	}
	r.ReadDescriptions(ctx)
	r.ctx, r.cancel = context.WithCancel(context.WithoutCancel(ctx))
	if config.Nodes != nil {
		if err := r.bootMachines(ctx); err != nil {
			return nil, fmt.Errorf("load the files of simulated nodes: %w", err)
		}
	}
	return r, nil
}

// Close stores unsaved changes, disconnects all clients and ends all processes.
func (r *Runtime) Close(ctx context.Context) error {
	r.cancel()
	r.kernel.Close()
	return r.save(ctx)
}

// untilClosed returns a context that Close also cancels.
func (r *Runtime) untilClosed(ctx context.Context) (context.Context, context.CancelFunc) {
	ctx, cancel := context.WithCancel(ctx)
	stop := context.AfterFunc(r.ctx, cancel)
	return ctx, func() { stop(); cancel() }
}

// Name is the runtime's name.
func (r *Runtime) Name() string { return Name }

// Version is the version of the simulator.
func (r *Runtime) Version(context.Context) (string, error) { return "1.0", nil }

// KeepsReady returns [Config.KeepReady].
func (r *Runtime) KeepsReady() bool { return r.config.KeepReady }

// Events sends nothing: Report names the pods that have changed.
func (r *Runtime) Events(ctx context.Context) (<-chan types.UID, error) {
	ch := make(chan types.UID)
	context.AfterFunc(ctx, func() { close(ch) })
	return ch, nil
}

// withPod calls f inside the kernel if the pod has a sandbox.
func (r *Runtime) withPod(uid types.UID, f func(*pod)) (found bool) {
	r.kernel.Do(func() {
		if p := r.pods[uid]; p != nil {
			found = true
			p.applyPlannedExits()
			f(p)
		}
	})
	return found
}

// withContainer calls f inside the kernel if the container exists.
func (r *Runtime) withContainer(id string, f func(*container)) (found bool) {
	r.kernel.Do(func() {
		if c := r.containers[id]; c != nil {
			found = true
			c.pod.applyPlannedExits()
			f(c)
		}
	})
	return found
}
