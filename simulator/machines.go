package simulator

import (
	"context"
	"fmt"
	"maps"
	"path"
	"reflect"
	"slices"
	"strings"

	"kuberow/controllers/kubelet"
	"kuberow/internal/model/nodeos"
	"kuberow/simulator/internal/kernel"
	"kuberow/simulator/internal/machine"
	"kuberow/simulator/internal/openssl"
	"kuberow/simulator/internal/vfs"
	"kuberow/simulator/podstore"
)

// bootMachines gives each node its operating system, with the stored changes to its files.
func (r *Runtime) bootMachines(ctx context.Context) (err error) {
	r.machines = map[string]*machine.Machine{}
	hosts := []byte("127.0.0.1 localhost\n")
	for _, name := range r.config.Nodes.Names {
		hosts = fmt.Appendf(hosts, "%s %s\n", r.nodeAddress(name), name)
	}
	for _, name := range r.config.Nodes.Names {
		var changes []podstore.File
		if store := r.config.Store; store != nil && r.storage.volumes[nodePrefix+name] != nil {
			r.storage.volumes[nodePrefix+name].Release() // it has default modes for the directories that are not stored
			if changes, err = store.Volume(ctx, nodePrefix+name); err != nil {
				return err
			}
		}
		r.kernel.Do(func() { r.addMachine(name, slices.Clip(hosts), toEntries(changes)) })
	}
	clear(r.storage.dirty) // a start alone is not worth a write for each node
	return nil
}

func (r *Runtime) addMachine(name string, hosts []byte, changes []vfs.Entry) {
	nodes := r.config.Nodes
	cluster := r.config.Cluster
	handle := nodePrefix + name
	var m *machine.Machine
	config := machine.Config{
		Name: name, CA: nodes.CA, ControlPlane: nodes.ControlPlane(), Hosts: hosts, Seed: nodes.Seed,
		Address: r.nodeAddress(name).String(), ServerAddress: r.nodeAddress(nodes.ControlPlane()).String(),
		ClusterDNS: cluster.ClusterDNS, ClusterDomain: cluster.ClusterDomain, MaxPods: nodes.MaxPods(name),
		Programs: map[string]kernel.Program{"crictl": func(p *kernel.Process) int { return r.crictl(p, name) }},
		Version:  kubelet.Version, Limit: podstore.MaxVolumeBytes, Quota: &r.storage.quota,
		OnKubelet: func() { r.publishKubelet(m) },
		OnLog:     func() { r.storage.dirty[handle] = true }, // saved with the next other change
	}
	config.Programs["openssl"] = openssl.Program(r.modelCertificate)
	r.installControlPlane(&config)
	config.Seeds = append(config.Seeds, r.loginFiles(name)...)
	m = machine.New(r.kernel, config, changes)
	m.Root.OnChange = func() {
		r.volumeChanged(handle, m.Root.Size())
		m.Changed()
		if name == nodes.ControlPlane() && r.etcd != nil {
			r.etcd.unsaved = true
		}
	}
	r.machines[name] = m
	r.storage.volumes[handle] = m.Root
	if name == nodes.ControlPlane() && r.etcd != nil {
		r.etcd.markLive()
	}
	m.Boot()
}

// storedEntries returns what is saved of a volume.
func (r *Runtime) storedEntries(handle string) []vfs.Entry {
	if name, ok := strings.CutPrefix(handle, nodePrefix); ok && r.machines[name] != nil {
		return r.machines[name].Changes()
	}
	return r.storage.volumes[handle].Entries()
}

func (r *Runtime) publishKubelet(m *machine.Machine) {
	state := m.Kubelet()
	if old, _ := r.kubelets.Swap(m.Name, state); !reflect.DeepEqual(old, state) {
		if warn := r.config.Nodes.Warn; warn != nil {
			warn(m.Name, m.Duplicates(state.Manifests))
		}
		r.reports.nodes = append(r.reports.nodes, m.Name)
		r.requestReport()
	}
}

// NodeKubelet returns the state of a node's kubelet service, or false if the node has no operating system.
func (r *Runtime) NodeKubelet(node string) (nodeos.Kubelet, bool) {
	value, _ := r.kubelets.Load(node)
	state, ok := value.(nodeos.Kubelet)
	return state, ok
}

// NodeLog adds a line to the journal of a node's kubelet.
func (r *Runtime) NodeLog(node, text string) {
	if m := r.machines[node]; m != nil {
		r.kernel.Do(func() { m.Log("kubelet", text) })
	}
}

// machine returns the pod's node, or nil without --system-pods.
func (p *pod) machine() *machine.Machine { return p.runtime.machines[p.spec.Spec.NodeName] }

func (p *pod) isStatic() bool {
	return p.machine() != nil && p.spec.Annotations[nodeos.HashAnnotation] == string(p.spec.UID)
}

// programs returns the implementations of a container's binaries. Only a container with access to the node's files
// gets the node's programs, because anyone can create a binary.
func (c *container) programs(mounts []kubelet.Mount) map[string]kernel.Program {
	m := c.pod.machine()
	if m == nil || !slices.ContainsFunc(mounts, func(m kubelet.Mount) bool { return m.HostPath != "" }) {
		return c.image.Programs
	}
	programs := maps.Clone(c.image.Programs)
	maps.Copy(programs, m.Programs)
	return programs
}

// emptyNode explains the root of a node without an operating system.
var emptyNode = vfs.NewImage(vfs.Entry{Path: "README", Mode: 0o444, Data: []byte(
	"This simulated node has no operating system. Only a cluster started with --system-pods has one.\n")})

// nodeMounts completes the mount of a hostPath volume.
func (c *container) nodeMounts(mount vfs.Mount) []vfs.Mount {
	m := c.pod.machine()
	hostPath := path.Join("/", mount.SubPath)
	switch {
	case m != nil:
		return m.Mounts(hostPath, mount)
	case hostPath == "/" && len(mount.Volume.Entries()) == 1 && !c.pod.runtime.config.KeepReady:
		readme := vfs.Mount{Path: path.Join(mount.Path, "README"), Volume: emptyNode, SubPath: "README", ReadOnly: true}
		return []vfs.Mount{mount, readme}
	}
	return []vfs.Mount{mount}
}

// sharesNodePIDs reports whether the pod's processes appear on its node. Those of the control plane do, because
// administrators look for them there.
func (p *pod) sharesNodePIDs() bool {
	if p.machine() == nil {
		return false
	}
	controlPlane := p.spec.Spec.HostNetwork && p.isStatic()
	return p.spec.Spec.HostPID || controlPlane
}
