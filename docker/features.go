package docker

import (
	"context"
	"encoding/json"
	"fmt"
	"net"
	"net/http"
	"path"
	"slices"
	"strings"

	"github.com/docker/docker/api/types/system"
	"github.com/docker/docker/api/types/versions"
)

// features are the facts about an engine that decide how containers are created. They change only when it restarts.
type features struct {
	podman, rootless bool

	remapped         bool // Docker's userns-remap
	rootUID, rootGID int  // the host's IDs of root in a container, if remapped

	cgroupV2, memoryLimits, cpuLimits bool
	seccomp, appArmor, seLinux        bool

	bindOptions       bool // read-only bind mounts are recursive unless an option says otherwise
	recursiveReadOnly bool
	subPaths          bool // part of a volume can be mounted by the volume's name
	endpointSysctls   bool // the sysctls of an interface belong to its endpoint
}

// Probe asks the engine what it can do, and logs what it cannot. Events calls it for each new connection.
func (r *Runtime) Probe(ctx context.Context) error {
	if _, err := r.Version(ctx); err != nil {
		return err
	}
	info, err := r.engine.Info(ctx)
	if err != nil {
		return fmt.Errorf("describe the Docker engine: %w", err)
	}
	f := featuresOf(info, r.engine.ClientVersion(), r.podman.Load())
	if f.podman {
		// The Docker API of Podman describes the kernel, not what Podman may use. It is only the fallback.
		if controllers, err := r.podmanControllers(ctx); err == nil {
			f.memoryLimits = slices.Contains(controllers, "memory")
			f.cpuLimits = slices.Contains(controllers, "cpu")
		}
	}
	if f.rootless && !f.cgroupV2 {
		f.memoryLimits = false
		f.cpuLimits = false
	}
	r.abilities.setEngine(f)
	return nil
}

// features probes the engine only if that has never been done.
func (r *Runtime) features(ctx context.Context) (*features, error) {
	if f := r.abilities.probed(); f != nil {
		return f, nil
	}
	err := r.Probe(ctx)
	return r.abilities.probed(), err
}

func (a *abilities) probed() *features {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.engine
}

func featuresOf(info system.Info, api string, podman bool) *features {
	// Podman reports API versions whose features it ignores.
	dockerSince := func(version string) bool { return !podman && !versions.LessThan(api, version) }
	f := &features{
		podman: podman, cgroupV2: info.CgroupVersion == "2",
		memoryLimits: info.MemoryLimit, cpuLimits: info.CPUCfsQuota,
		bindOptions: dockerSince("1.44"), subPaths: dockerSince("1.45"), endpointSysctls: dockerSince("1.46"),
	}
	for _, option := range info.SecurityOptions {
		switch name, settings, _ := strings.Cut(option, ","); name {
		case "name=rootless":
			f.rootless = true
		case "name=userns":
			f.remapped = true
		case "name=apparmor":
			f.appArmor = true
		case "name=selinux":
			f.seLinux = true
		case "name=seccomp":
			f.seccomp = settings != "profile=unconfined"
		}
	}
	if f.remapped { // the API reveals the IDs only in the name of this directory
		_, _ = fmt.Sscanf(path.Base(info.DockerRootDir), "%d.%d", &f.rootUID, &f.rootGID)
	}
	ociFeatures := info.Runtimes[info.DefaultRuntime].Status["org.opencontainers.runtime-spec.features"]
	f.recursiveReadOnly = f.bindOptions && strings.Contains(ociFeatures, `"rro"`) &&
		kernelAtLeast(info.KernelVersion, 5, 12)
	return f
}

func kernelAtLeast(release string, major, minor int) bool {
	have := make([]int, 2)
	_, err := fmt.Sscanf(release, "%d.%d", &have[0], &have[1])
	return err == nil && slices.Compare(have, []int{major, minor}) >= 0
}

// podmanControllers returns the cgroup controllers that Podman may use, from its own API on the same socket.
func (r *Runtime) podmanControllers(ctx context.Context) ([]string, error) {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://podman/v4.0.0/libpod/info", nil)
	if err != nil {
		return nil, err
	}
	dial := func(ctx context.Context, _, _ string) (net.Conn, error) { return r.engine.Dialer()(ctx) }
	response, err := (&http.Transport{DialContext: dial, DisableKeepAlives: true}).RoundTrip(request)
	if err != nil {
		return nil, err
	}
	defer func() { _ = response.Body.Close() }()
	if response.StatusCode != http.StatusOK {
		return nil, fmt.Errorf("describe Podman: %s", response.Status)
	}
	var info struct {
		Host struct{ CgroupControllers []string }
	}
	err = json.NewDecoder(response.Body).Decode(&info)
	return info.Host.CgroupControllers, err
}
