package docker

import (
	"cmp"
	"context"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/docker/docker/api/types/container"
	"github.com/docker/docker/api/types/filters"
	"github.com/docker/docker/client"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"kuberow/controllers/kubelet"
	"kuberow/docker/dockerhost"
	"kuberow/docker/internal/agentlink"
	"kuberow/internal/model/netmodel"
)

// LabelCluster marks everything that a cluster owns in the engine with its ID.
const LabelCluster = dockerhost.LabelCluster

// The other labels say what it is.
const (
	labelRole       = dockerhost.LabelRole // sandbox, container, node, volume, proxy, persistent-volume
	labelPodUID     = dockerhost.LabelPodUID
	labelNamespace  = dockerhost.LabelNamespace
	labelPod        = dockerhost.LabelPod
	labelNode       = "kuberow.dev/node"
	labelContainer  = dockerhost.LabelContainer
	labelAttempt    = "kuberow.dev/attempt"
	labelSpecHash   = "kuberow.dev/spec-hash"
	labelMessage    = "kuberow.dev/termination-message"     // where the message is, inside the sandbox
	labelMessageLog = "kuberow.dev/termination-message-log" // set for FallbackToLogsOnError
	labelVolume     = "kuberow.dev/volume"

	roleSandbox   = dockerhost.RoleSandbox
	roleContainer = dockerhost.RoleContainer
	roleVolume    = "volume"
	roleHelper    = dockerhost.RoleHelper
	rolePersist   = dockerhost.RolePersistent
)

// Config says which cluster the runtime works for.
type Config struct {
	Cluster       string // the store's cluster_id: what the labels hold
	Subnet        string // of the Docker network; holds PodCIDR and usually ServiceCIDR: 10.96.0.0/11
	Gateway       string // of the Docker network, where pods reach the API server: 10.112.0.1
	PodCIDR       string // 10.112.0.0/16
	ServiceCIDR   string // 10.96.0.0/16
	ClusterDNS    string // 10.96.0.10
	ClusterDomain string // cluster.local
	Program       string // the executable that the proxy and dials inside pods run; "" is this process's own
	Clock         Clock  // nil: the cluster's clock is the engine's
	Logger        *slog.Logger
	DataDir       string // recorded on the network, for kuberow down
	Archives      string // the directory in which a restore has left volumes, if any

	Nodes      dockerhost.Nodes // without it, no node is separate or has a kubelet port
	KnownDisks int              // the number of separate nodes that have had a disk before
	Guarded    bool             // the nodes share the engine's machine, but the user has not asked for that
}

// Clock tells the cluster's time from the machine's, which is the engine's: the cluster's may have been moved forward.
type Clock interface {
	ClusterTime(machine time.Time) time.Time
	MachineTime(cluster time.Time) time.Time
}

// Runtime is a Docker engine seen as the kubelet's Runtime.
type Runtime struct {
	Config
	engine *client.Client
	link   agentlink.Link
	ports  hostPorts
	podman atomic.Bool // set by Version, because the engine may be down at first

	abilities abilities
	addresses podAddresses
	fleet     fleet
	logs      nodeLogs
	pauses    pauses
	signals   dockerhost.StopSignals

	host  atomic.Pointer[netmodel.Host]
	model atomic.Pointer[netmodel.Model] // used if there is no host
	api   atomic.Pointer[apiListener]

	kubelets atomic.Pointer[apiListener]

	mu sync.Mutex // held while the network or the pause image is created

	opening sync.Mutex // held while a persistent volume is made

	restoring sync.Mutex // held while the archives are unpacked

	offline sync.Once // for the warning that a registry is unavailable

	readings readings // for Usage
	nodeCPU  sync.Map // node name -> *cpuCounter

	messages sync.Map // ID of an ended container -> its termination message: read once, as it cannot change any more
	imageIDs sync.Map // container ID -> its imageID
	failing  sync.Map // container ID -> since when it cannot be inspected
	exits    sync.Map // container ID -> its exitRecord
}

var _ kubelet.Runtime = (*Runtime)(nil)
var _ kubelet.FilesUpdater = (*Runtime)(nil)
var _ kubelet.VolumeKeeper = (*Runtime)(nil)
var _ kubelet.VolumeMeter = (*Runtime)(nil)
var _ kubelet.Resizer = (*Runtime)(nil)
var _ kubelet.NetworkEnsurer = (*Runtime)(nil)
var _ kubelet.Host = (*Runtime)(nil)

// New returns a runtime for an engine that need not be reachable yet. Version must succeed before a pod is started.
func New(engine *client.Client, c Config) *Runtime {
	c.Logger = cmp.Or(c.Logger, slog.Default())
	r := &Runtime{Config: c, engine: engine}
	r.abilities.logger = c.Logger
	r.fleet.current.Store(r.sharedFleet())
	r.logs.changed = make(signal, 1)
	r.link = agentlink.Link{
		Engine: engine, Owner: r.owner(), Executable: c.Program, Logger: c.Logger, EnsureNetwork: r.ensureNetwork,
		PauseImage: r.ensurePause, State: r.agentState, Inbound: r.acceptInbound, Adopt: r.adoptSandboxes,
		Report: r.reportAgent,
	}
	return r
}

// Close forgets the connection; containers go on.
func (r *Runtime) Close() error {
	r.link.Close()
	return r.engine.Close()
}

// Name is what container IDs start with.
func (r *Runtime) Name() string { return "docker" }

// Version is the engine's; an error means that it does not answer now.
func (r *Runtime) Version(ctx context.Context) (string, error) {
	v, err := r.engine.ServerVersion(ctx)
	if err != nil {
		return "", fmt.Errorf("get the Docker engine's version: %w", err)
	}
	r.podman.Store(dockerhost.IsPodman(v))
	return v.Version, nil
}

// mine selects what belongs to this cluster, and to a pod when uid is not "".
func (r *Runtime) mine(uid types.UID, more ...string) filters.Args {
	f := filters.NewArgs(filters.Arg("label", LabelCluster+"="+r.Cluster))
	if uid != "" {
		f.Add("label", labelPodUID+"="+string(uid))
	}
	for _, m := range more {
		f.Add("label", m)
	}
	return f
}

// containers lists containers, except defunct ones and those that only inherit this cluster's labels from their image.
func (r *Runtime) containers(ctx context.Context, options container.ListOptions) ([]container.Summary, error) {
	all, err := r.engine.ContainerList(ctx, options)
	all = slices.DeleteFunc(all, dockerhost.Defunct)
	return slices.DeleteFunc(all, func(c container.Summary) bool { return !dockerhost.Created(c) }), err
}

const idPrefix = "docker://"

func engineID(id string) string { return strings.TrimPrefix(id, idPrefix) }

// DescribeHost describes the engine's machine, which on macOS and Windows is a virtual one.
func (r *Runtime) DescribeHost(ctx context.Context) (corev1.NodeSystemInfo, error) {
	info, err := r.engine.Info(ctx)
	if err != nil {
		return corev1.NodeSystemInfo{}, fmt.Errorf("describe the Docker engine: %w", err)
	}
	architecture := info.Architecture
	switch architecture {
	case "x86_64":
		architecture = "amd64"
	case "aarch64":
		architecture = "arm64"
	}
	return corev1.NodeSystemInfo{
		MachineID: info.ID, SystemUUID: info.ID, KernelVersion: info.KernelVersion, OSImage: info.OperatingSystem,
		Architecture: architecture,
	}, nil
}
