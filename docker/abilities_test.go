package docker

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"path"
	"strings"
	"testing"

	"github.com/docker/docker/api/types/container"
	"github.com/docker/docker/api/types/network"
	"github.com/docker/docker/api/types/system"
	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/yaml"

	"kuberow/controllers/kubelet"
	"kuberow/controllers/podsupport"
	"kuberow/docker/internal/agentlink"
)

const (
	podmanVersion = `{"Components": [{"Name": "Podman Engine"}]}`
	withLimits    = `"MemoryLimit": true, "CpuCfsQuota": true, "CgroupVersion": "2"`
	withRRO       = `"KernelVersion": "6.12.1+deb13", "DefaultRuntime": "runc",
		"Runtimes": {"runc": {"status": {"org.opencontainers.runtime-spec.features": "[\"ro\",\"rro\"]"}}}`
)

// probed returns a runtime whose engine has the given responses, by the last element of the path.
func probed(t *testing.T, responses map[string]string) *Runtime {
	r := stubEngine(t, func(w http.ResponseWriter, req *http.Request) {
		name := path.Base(req.URL.Path)
		if strings.Contains(req.URL.Path, "/libpod/") {
			name = "libpod"
		}
		response, known := responses[name]
		if !known {
			response = "{}"
		}
		_, _ = io.WriteString(w, response) // the client reports a failure
	})
	noError(t, r.Probe(t.Context()))
	return r
}

func missing(r *Runtime) string {
	var names []string
	for _, a := range podsupport.Abilities {
		if r.MissingAbilities().Lacks(a) {
			names = append(names, string(a))
		}
	}
	return strings.Join(names, " ")
}

func TestAbilitiesOfEngines(t *testing.T) {
	const rootless = `"SecurityOptions": ["name=apparmor", "name=seccomp,profile=default", "name=rootless"]`
	for _, c := range []struct{ name, version, info, libpod, want string }{
		{
			"Docker on Debian", "{}",
			withLimits + "," + withRRO + `, "SecurityOptions": ["name=apparmor", "name=seccomp,profile=builtin"]`, "",
			"SELinux UserNamespaces",
		},
		{
			"userns-remap without seccomp", "{}",
			withLimits + `, "SecurityOptions": ["name=userns", "name=selinux", "name=seccomp,profile=unconfined"]`, "",
			"HostAccess Seccomp AppArmor RecursiveReadOnly",
		},
		{
			"rootless Docker without the cpu controller", "{}",
			`"MemoryLimit": true, "CgroupVersion": "2",` + withRRO + "," + rootless, "",
			"CPULimits AppArmor SELinux UserNamespaces",
		},
		{
			"rootless Podman on cgroup v1", podmanVersion, `"MemoryLimit": true, "CpuCfsQuota": true,` + rootless, "",
			"MemoryLimits CPULimits Metrics AppArmor SELinux UserNamespaces RecursiveReadOnly GroupOOMKill",
		},
		{
			"rootless Podman on cgroup v2", podmanVersion, `"CgroupVersion": "2",` + withRRO + "," + rootless,
			`{"host": {"cgroupControllers": ["memory", "pids"]}}`,
			"CPULimits AppArmor SELinux UserNamespaces RecursiveReadOnly GroupOOMKill",
		},
	} {
		r := probed(t, map[string]string{"version": c.version, "info": "{" + c.info + "}", "libpod": c.libpod})
		if got := missing(r); got != c.want {
			t.Errorf("%s lacks %s, want %s", c.name, got, c.want)
		}
	}
}

func TestEachCauseIsLoggedOnce(t *testing.T) {
	var log strings.Builder
	changes := 0
	r := New(nil, Config{Logger: slog.New(slog.NewTextHandler(&log, nil))})
	r.OnAbilityChange(func() { changes++ })
	for range 2 {
		r.abilities.setEngine(&features{rootless: true, seccomp: true})
		r.abilities.setAgent(agentlink.Support{Node: errors.New("setns: operation not permitted")})
	}
	lines := strings.Split(strings.TrimSpace(log.String()), "\n")
	if len(lines) != 2 || !strings.Contains(lines[0], "memory limits") || !strings.Contains(lines[1], "node ports") {
		t.Errorf("log:\n%s", &log)
	}
	if err := r.PolicyError(); changes != 2 || err != nil {
		t.Errorf("%d changes, policy error %v", changes, err)
	}
}

func TestMissingControllersGetNoSettings(t *testing.T) {
	all := container.Resources{Memory: 1, MemorySwap: 1, CPUShares: 2, CPUPeriod: 3, CPUQuota: 4}
	got := (&features{memoryLimits: true}).enforceable(all)
	if diff := cmp.Diff(container.Resources{Memory: 1, MemorySwap: 1}, got); diff != "" {
		t.Error(diff)
	}
	r := probed(t, map[string]string{"info": `{"SecurityOptions": ["name=rootless"]}`})
	p := pod("")
	_, usageErr := r.Usage(t.Context(), nil)
	for _, err := range []error{usageErr, r.ResizeContainer(t.Context(), "id", p, &p.Spec.Containers[0])} {
		if !strings.Contains(fmt.Sprint(err), "cgroup v1") {
			t.Errorf("error = %v", err)
		}
	}
}

func TestSecuritySettings(t *testing.T) {
	p := pod("")
	noError(t, yaml.UnmarshalStrict([]byte(`
securityContext: {appArmorProfile: {type: Localhost, localhostProfile: strict}, seLinuxOptions: {level: "s0:c1,c2"}}
containers:
- securityContext: {capabilities: {add: [NET_ADMIN, sys_time, ALL], drop: [ALL, SYS_TIME]}, procMount: Unmasked}
- securityContext: {appArmorProfile: {type: Unconfined}, privileged: true}
`), &p.Spec))
	for i, want := range []container.HostConfig{
		{
			SecurityOpt: []string{"apparmor=strict", "label=level:s0:c1,c2"},
			CapAdd:      []string{"NET_ADMIN"}, CapDrop: []string{"ALL", "SYS_TIME"},
			MaskedPaths: []string{}, ReadonlyPaths: []string{},
		},
		{SecurityOpt: []string{"apparmor=unconfined"}, Privileged: true},
	} {
		var got container.HostConfig
		engine := features{seLinux: true}
		engine.applySecurity(&got, kubelet.ContainerConfig{Pod: p, Container: &p.Spec.Containers[i]})
		if diff := cmp.Diff(want, got); diff != "" {
			t.Error(diff)
		}
	}
}

func TestReadOnlyBindsAreRecursiveOnlyOnRequest(t *testing.T) {
	for _, c := range []struct {
		api               string
		podman, recursive bool
		want              string
	}{
		{"1.43", false, false, "/from:/to:ro"},
		{"1.44", true, false, "/from:/to:ro"},
		{"1.44", false, false, `"ReadOnlyNonRecursive":true`},
		{"1.44", false, true, `"ReadOnlyForceRecursive":true`},
	} {
		var host container.HostConfig
		m := kubelet.Mount{Path: "to", ReadOnly: true, RecursiveReadOnly: c.recursive}
		featuresOf(system.Info{}, c.api, c.podman).addBind(&host, "/from", m)
		got, err := json.Marshal([]any{host.Binds, host.Mounts})
		if err != nil || !strings.Contains(string(got), c.want) {
			t.Errorf("%+v: got %s, %v", c, got, err)
		}
	}
	if featuresOf(system.Info{}, "1.45", true).subPaths {
		t.Error("Podman's API version is trusted for subpaths")
	}
}

func TestVolumeOwners(t *testing.T) {
	remapped := system.Info{SecurityOptions: []string{"name=userns"}, DockerRootDir: "/var/lib/docker/200000.300000"}
	secret := corev1.Volume{VolumeSource: corev1.VolumeSource{Secret: &corev1.SecretVolumeSource{}}}
	for want, engine := range map[string]*features{
		"map[] mode=0755":                                  {},
		"map[] mode=0755,uid=200000,gid=300000":            featuresOf(remapped, "1.51", false),
		"map[nocopy: o:uid=0,gid=0] mode=0755,uid=0,gid=0": {podman: true},
	} {
		tmpfs, _ := volumeOptions(&secret)
		if got := fmt.Sprintf("%v %s", engine.driverOptions(nil), engine.driverOptions(tmpfs)["o"]); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}

func TestInterfaceSysctlsMoveToTheEndpoint(t *testing.T) {
	sysctls := map[string]string{"net.ipv4.conf.eth0.log_martians": "1", "net.ipv4.conf.all.log_martians": "1"}
	var endpoint network.EndpointSettings
	moveInterfaceSysctls(sysctls, &endpoint)
	const want = "map[net.ipv4.conf.all.log_martians:1] " +
		"map[com.docker.network.endpoint.sysctls:net.ipv4.conf.IFNAME.log_martians=1]"
	if got := fmt.Sprint(sysctls, endpoint.DriverOpts); got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}
