package agentlink

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"slices"

	"github.com/docker/docker/api/types"
	"github.com/docker/docker/api/types/container"
	"github.com/docker/docker/api/types/mount"
	"github.com/docker/docker/api/types/network"
	"github.com/docker/docker/api/types/versions"
	"github.com/docker/docker/pkg/stdcopy"

	"kuberow/docker/dockerhost"
	"kuberow/docker/internal/agent"
)

// Suffixes that the network's name gets in container names.
const (
	agentSuffix = "-agent"
	nodeSuffix  = "-node"  // holds the engine's network namespace, where the agent listens on node ports
	proxySuffix = "-proxy" // the agent's predecessor in earlier releases
	trialSuffix = "-trial" // see ensureAllowed
)

// agentMAC is fixed, so that ARP entries for ClusterIPs stay valid when the agent is replaced.
const agentMAC = "02:6b:72:6f:77:01"

// The agent drops all capabilities except these.
var (
	// Route the Service range, listen on it, and program nftables.
	networkCapabilities = []string{"NET_ADMIN", "NET_BIND_SERVICE"}
	// Write to volumes that other users own, and set owners and modes.
	fileCapabilities = []string{"DAC_OVERRIDE", "CHOWN", "FOWNER", "FSETID"}
	// Open a sandbox's /proc entries, and join its network namespace.
	enterCapabilities = []string{"SYS_PTRACE", "SYS_ADMIN"}
)

// Confined returns the settings of a container that has a read-only root and only these capabilities.
func Confined(mode string, capabilities ...string) *container.HostConfig {
	return &container.HostConfig{
		NetworkMode: container.NetworkMode(mode), CapDrop: []string{"ALL"}, CapAdd: capabilities,
		ReadonlyRootfs: true, SecurityOpt: []string{"no-new-privileges"},
	}
}

// unrestricted returns the settings of an agent that can enter other containers.
func unrestricted(network string) *container.HostConfig {
	host := Confined(network, slices.Concat(networkCapabilities, fileCapabilities, enterCapabilities)...)
	host.PidMode = "host"
	return host
}

// CheckUnrestricted returns an error unless the engine lets an agent enter other containers and install their rules.
// It uses a helper, and so does not disturb a running agent.
func (l *Link) CheckUnrestricted(ctx context.Context) error {
	helper, err := l.StartHelper(ctx, unrestricted("none"))
	if err != nil {
		return err
	}
	defer helper.Close()
	_, err = helper.Call(ctx, agent.Request{Check: true})
	return err
}

// ensureAgent adopts the running agent, or replaces one that has exited or belongs to another build.
func (l *Link) ensureAgent(ctx context.Context) (agent.Process, error) {
	image, err := l.EnsureImage(ctx)
	if err != nil {
		return agent.Process{}, err
	}
	if err := l.EnsureNetwork(ctx); err != nil {
		return agent.Process{}, err
	}
	if err := l.removeOwn(ctx, proxySuffix, trialSuffix); err != nil {
		return agent.Process{}, err
	}
	config := &container.Config{Image: image, Cmd: []string{agent.CommandServe}}
	endpoint := &network.EndpointSettings{}
	if versions.LessThan(l.Engine.ClientVersion(), "1.44") {
		config.MacAddress = agentMAC //nolint:staticcheck // older engines have only this field
	} else {
		endpoint.MacAddress = agentMAC
	}
	join := &network.NetworkingConfig{EndpointsConfig: map[string]*network.EndpointSettings{l.Owner.Name(): endpoint}}
	host := unrestricted(l.Owner.Name())
	// Rate limits would turn some refused UDP datagrams into timeouts. The agent proxies, and never routes.
	host.Sysctls = map[string]string{"net.ipv4.icmp_ratelimit": "0", "net.ipv4.ip_forward": "0"}
	confined := Confined(l.Owner.Name(), networkCapabilities...)
	process, err := l.ensureAllowed(ctx, agentSuffix, config, host, confined, join)
	if errors.Is(err, errRefused) {
		l.Logger.Info("the engine restricts the agent; falling back to a userspace proxy", "error", err)
		return l.ensureRunning(ctx, agentSuffix, config, confined, join)
	}
	return process, err
}

var errRefused = errors.New("the engine refuses the container's settings")

// ensureAllowed is ensureRunning for settings that an engine may refuse. Engines word that in many ways, so only a
// trial tells it from an outage: the container fails twice with the wanted settings, and starts with plain ones in
// between. The trial has a name of its own, so that a later server never adopts it.
func (l *Link) ensureAllowed(
	ctx context.Context, suffix string, config *container.Config, wanted, plain *container.HostConfig,
	join *network.NetworkingConfig,
) (agent.Process, error) {
	process, first := l.ensureRunning(ctx, suffix, config, wanted, join)
	if first == nil {
		return process, nil
	}
	_, err := l.ensureRunning(ctx, trialSuffix, config, plain, join)
	if err = errors.Join(err, l.removeOwn(ctx, trialSuffix)); err != nil {
		return agent.Process{}, first
	}
	process, err = l.ensureRunning(ctx, suffix, config, wanted, join)
	if err != nil && ctx.Err() == nil {
		err = fmt.Errorf("%w: %w", errRefused, err)
	}
	return process, err
}

// ensureNode returns a process in the engine's network namespace, or nil if the engine does not allow one.
func (l *Link) ensureNode(ctx context.Context) (*agent.Process, error) {
	image, err := l.PauseImage(ctx)
	if err != nil {
		return nil, err
	}
	config := &container.Config{Image: image, StopSignal: "SIGKILL"} // pause ignores SIGTERM
	process, err := l.ensureAllowed(ctx, nodeSuffix, config, Confined("host"), Confined("none"), nil)
	if errors.Is(err, errRefused) {
		return nil, nil
	}
	return &process, err
}

// ensureRunning sets no restart policy: the pods do not survive an engine restart either.
func (l *Link) ensureRunning(
	ctx context.Context, suffix string, config *container.Config, host *container.HostConfig,
	join *network.NetworkingConfig,
) (agent.Process, error) {
	name := l.Owner.Name() + suffix
	existing, err := l.findOwn(ctx, suffix)
	if err != nil {
		return agent.Process{}, err
	}
	var found container.InspectResponse
	for _, c := range existing {
		found, err = l.Engine.ContainerInspect(ctx, c.ID)
		if err == nil && found.State.Running && found.Config.Image == config.Image {
			return ProcessOf(found), nil
		}
	}
	if err := l.removeOwn(ctx, suffix); err != nil {
		return agent.Process{}, err
	}
	config.Labels = l.Owner.Labels(dockerhost.RoleAgent)
	created, err := dockerhost.CreateContainer(ctx, l.Engine, config, host, join, name)
	if err == nil {
		err = l.Engine.ContainerStart(ctx, created.ID, container.StartOptions{})
	}
	if err == nil {
		found, err = l.Engine.ContainerInspect(ctx, created.ID)
	}
	if err != nil {
		return agent.Process{}, fmt.Errorf("start container %s: %w", name, err)
	}
	return ProcessOf(found), nil
}

// ProcessOf returns the first process of a container.
func ProcessOf(c container.InspectResponse) agent.Process {
	return agent.Process{Container: c.ID, PID: c.State.Pid}
}

// Remove detaches from the agent and removes its containers.
func (l *Link) Remove(ctx context.Context) error {
	l.Close()
	return l.removeOwn(ctx, agentSuffix, nodeSuffix, proxySuffix, trialSuffix)
}

// findOwn returns the containers with a suffix, if they belong to this cluster.
func (l *Link) findOwn(ctx context.Context, suffix string) ([]container.Summary, error) {
	own := dockerhost.OwnedBy(l.Owner.ID)
	own.Add("name", dockerhost.NamePattern(l.Owner.Name()+suffix))
	return l.Engine.ContainerList(ctx, container.ListOptions{All: true, Filters: own})
}

func (l *Link) removeOwn(ctx context.Context, suffixes ...string) (err error) {
	for _, suffix := range suffixes {
		found, listErr := l.findOwn(ctx, suffix)
		err = errors.Join(err, listErr)
		for _, c := range found {
			err = errors.Join(err, dockerhost.RemoveContainer(ctx, l.Engine, c.ID))
		}
	}
	return err
}

// attachAgent attaches to a relay process instead of the agent's own standard streams. Each session then has its own
// stream, and a server that is killed in the middle of a frame leaves nothing behind for the next one to misread.
func (l *Link) attachAgent(ctx context.Context, id string) (*agent.Session, error) {
	relay, err := l.Engine.ContainerExecCreate(ctx, id, container.ExecOptions{
		Cmd: []string{"/" + Program, agent.CommandRelay}, AttachStdin: true, AttachStdout: true,
	})
	if err != nil {
		return nil, fmt.Errorf("attach to the agent: %w", err)
	}
	stream, err := l.Engine.ContainerExecAttach(ctx, relay.ID, container.ExecAttachOptions{})
	if err != nil {
		return nil, fmt.Errorf("attach to the agent: %w", err)
	}
	attached, detach := context.WithCancel(context.WithoutCancel(ctx))
	conn := newAttachment(stream, detach)
	go l.closeOnExit(attached, id, conn)
	return agent.Connect(conn)
}

// closeOnExit is needed because the engine leaves an exec stream open if the container exits before the process.
func (l *Link) closeOnExit(ctx context.Context, id string, conn io.Closer) {
	exited, failed := l.Engine.ContainerWait(ctx, id, container.WaitConditionNotRunning)
	select {
	case <-exited:
	case <-failed:
	}
	_ = conn.Close()
}

// StartHelper runs an agent with other mounts or in another network. Closing the session removes it.
func (l *Link) StartHelper(ctx context.Context, host *container.HostConfig) (*agent.Session, error) {
	host.AutoRemove = true // in case the server is killed
	return l.startHelper(ctx, agent.CommandHelper, l.Owner.Labels(dockerhost.RoleHelper), host)
}

// StartArchiver runs a helper that packs or unpacks a volume.
func (l *Link) StartArchiver(ctx context.Context, volume string, readOnly bool) (*agent.Session, error) {
	host := Confined("none", slices.Concat(fileCapabilities, []string{"MKNOD"})...)
	host.AutoRemove = true
	host.Mounts = []mount.Mount{{
		Type: mount.TypeVolume, Source: volume, Target: agent.ArchiveDir, ReadOnly: readOnly,
		VolumeOptions: &mount.VolumeOptions{NoCopy: true},
	}}
	return l.startHelper(ctx, agent.CommandArchive, l.Owner.Labels(dockerhost.RoleHelper), host)
}

// StartMarker runs a helper that only carries a label. If this process is killed, the helper exits, but is not removed.
func (l *Link) StartMarker(ctx context.Context, label, value string) (io.Closer, error) {
	labels := l.Owner.Labels(dockerhost.RoleHelper)
	labels[label] = value
	return l.startHelper(ctx, agent.CommandHelper, labels, Confined("none"))
}

func (l *Link) startHelper(
	ctx context.Context, command string, labels map[string]string, host *container.HostConfig,
) (*agent.Session, error) {
	image, err := l.EnsureImage(ctx)
	if err != nil {
		return nil, err
	}
	host.LogConfig.Type = "none" // the output is the session's data
	created, err := l.Engine.ContainerCreate(ctx, &container.Config{
		Image: image, Cmd: []string{command}, Labels: labels,
		OpenStdin: true, StdinOnce: true, AttachStdin: true, AttachStdout: true,
	}, host, nil, nil, "")
	if err != nil {
		return nil, fmt.Errorf("create a helper container: %w", err)
	}
	// kuberow down removes leftovers.
	remove := func() { _ = dockerhost.RemoveContainer(context.WithoutCancel(ctx), l.Engine, created.ID) }
	options := container.AttachOptions{Stream: true, Stdin: true, Stdout: true}
	stream, err := l.Engine.ContainerAttach(ctx, created.ID, options)
	if err != nil {
		remove()
		return nil, fmt.Errorf("attach to a helper container: %w", err)
	}
	conn := newAttachment(stream, remove)
	if err := l.Engine.ContainerStart(ctx, created.ID, container.StartOptions{}); err != nil {
		return nil, errors.Join(fmt.Errorf("start a helper container: %w", err), conn.Close())
	}
	return agent.Connect(conn)
}

// attachment is a connection to a process's standard input and output.
type attachment struct {
	net.Conn
	stdout  *io.PipeReader
	onClose func()
}

func newAttachment(stream types.HijackedResponse, onClose func()) *attachment {
	stdout, fill := io.Pipe()
	go func() {
		_, err := stdcopy.StdCopy(fill, io.Discard, stream.Reader)
		fill.CloseWithError(err)
	}()
	return &attachment{stream.Conn, stdout, onClose}
}

func (a *attachment) Read(p []byte) (int, error) { return a.stdout.Read(p) }

func (a *attachment) Close() error {
	defer a.onClose()
	return errors.Join(a.Conn.Close(), a.stdout.Close())
}
