// Package machine is the operating system of a simulated node: its files, systemd with the kubelet's unit, and the
// programs that administrators use there. The kubelet here only reads its configuration; package kubelet runs the pods.
//
// A node's files have three layers: the operating system, the node's seeds, and the user's changes. Only the changes
// are stored, so the rest follows the cluster's keys and flags.
package machine

import (
	"bytes"
	"io/fs"
	"maps"
	"path"
	"slices"
	"strconv"
	"strings"
	"time"

	"kuberow/internal/model/nodeos"
	"kuberow/simulator/internal/images"
	"kuberow/simulator/internal/kernel"
	"kuberow/simulator/internal/vfs"
)

// Config describes a Machine. Its functions are called inside the kernel.
type Config struct {
	Name, Address             string
	ControlPlane              string // the name of that node
	Hosts                     []byte // the content of /etc/hosts
	ServerAddress             string // of the control plane node
	Version                   string // of the kubelet
	CA                        []byte
	ClusterDNS, ClusterDomain string
	MaxPods                   int64
	Seeds                     []nodeos.File
	Programs                  map[string]kernel.Program // in addition to the built-in ones
	Limit                     int64                     // for the user's changes, in bytes
	Quota                     *vfs.Quota

	Seed      func() string // see nodeos.Config
	OnKubelet func()        // after the result of Kubelet may have changed
	OnLog     func()        // after Log has changed a file, which Root.OnChange does not report
}

// Machine is one node.
type Machine struct {
	Config
	Root *vfs.Volume
	FS   *vfs.FS
	Init *kernel.Container // owns the node's process IDs

	kernel     *kernel.Kernel
	seeded     *vfs.Volume // the layers below Root
	podLogs    *vfs.Volume
	containers int // created so far
	scanning   bool
	service    service
}

// deletedList is the stored file that names the seeds which the user has removed.
const deletedList = ".kuberow-deleted"

// installTime is the modification time of the seeds.
var installTime = time.Date(2026, time.January, 1, 0, 0, 0, 0, time.UTC)

// New returns a machine with the result of an earlier call of Changes applied. Boot starts it.
func New(k *kernel.Kernel, config Config, changes []vfs.Entry) *Machine {
	m := &Machine{Config: config, kernel: k, seeded: images.Node().Files.Overlay(0, nil)}
	m.addPrograms()
	hosts := nodeos.File{Path: "/etc/hosts", Mode: 0o644, Data: m.Hosts}
	for _, f := range slices.Concat(m.kubeletFiles(), config.Seeds, []nodeos.File{hosts}) {
		m.seeded.Put(vfs.Entry{Path: f.Path, Mode: f.Mode, Data: f.Data, ModTime: installTime})
	}
	for name := range m.Programs {
		binary := kernel.Binary("/usr/bin/" + name)
		binary.ModTime = installTime
		m.seeded.Put(binary)
	}
	m.Root = m.seeded.Overlay(config.Limit, config.Quota)
	m.podLogs = vfs.NewImage()
	m.FS = vfs.New(vfs.User{}, k.Now, m.Mounts("/", vfs.Mount{Path: "/"})...)
	if i := slices.IndexFunc(changes, func(e vfs.Entry) bool { return e.Path == deletedList }); i >= 0 {
		root := vfs.New(vfs.User{}, k.Now, vfs.Mount{Path: "/", Volume: m.Root})
		for name := range strings.SplitSeq(string(changes[i].Data), "\n") {
			_ = root.Remove("/" + name) // it may no longer be a seed
		}
		changes = slices.Delete(changes, i, i+1)
	}
	// Only a node without an operating system stores its root, and no journal.
	hasJournal := slices.ContainsFunc(changes, func(e vfs.Entry) bool { return "/"+e.Path == journalFile })
	if len(changes) > 0 && changes[0].Path == "." && !hasJournal {
		m.adopt(changes)
	} else {
		m.Root.Put(changes...)
	}
	return m
}

// adopt adds the files of hostPath volumes from before --system-pods. Every path that a pod mounted then was created
// empty, and must not hide what the operating system has there.
func (m *Machine) adopt(files []vfs.Entry) {
	parents := map[string]bool{}
	for _, e := range files {
		parents[path.Dir(e.Path)] = true
	}
	for _, e := range files {
		hasChildren := parents[e.Path]
		e.Path = m.Resolve(e.Path)
		own, err := m.FS.Stat(e.Path)
		needsDirectory := err == nil && hasChildren && !own.IsDir()
		if err != nil || len(e.Data) > 0 || needsDirectory {
			m.Root.Put(e)
		}
	}
}

// Resolve follows the symbolic links in as much of a path as exists.
func (m *Machine) Resolve(name string) string {
	name = path.Join("/", name)
	if resolved, err := m.FS.RealPath(name); err == nil {
		return resolved
	}
	return path.Join(m.Resolve(path.Dir(name)), path.Base(name))
}

// Boot starts the kubelet, unless it was stopped.
func (m *Machine) Boot() {
	m.Init = m.kernel.NewContainer(kernel.ContainerConfig{FS: m.FS})
	_, _ = m.Init.Start(kernel.Command{Args: []string{"/sbin/init"}, Program: Idle}) // fails only without processes
	m.service.unit = m.readUnit()
	if _, err := m.FS.Stat(stoppedMarker); err != nil {
		m.start()
	} else {
		m.stop()
	}
}

// Idle is a program that does nothing until it is killed.
func Idle(p *kernel.Process) int { return p.Linger(kernel.Forever) }

// NewContainer returns a container for processes of the node itself.
func (m *Machine) NewContainer(network any, extra map[string]kernel.Program) *kernel.Container {
	programs := maps.Clone(images.Node().Programs)
	maps.Copy(programs, m.Programs)
	maps.Copy(programs, extra)
	return m.kernel.NewContainer(kernel.ContainerConfig{
		ID: m.nextID(), Hostname: m.Name, FS: m.FS.As(vfs.User{}), Dir: "/root", Programs: programs,
		SharePIDs: m.Init, Network: network,
		Env: []string{"PATH=" + kernel.DefaultPath, "HOME=/root", "USER=root", "SHELL=/bin/bash"},
	})
}

// nextID returns a container's ID, which seeds its /dev/urandom, so that no two sessions generate the same key.
func (m *Machine) nextID() string {
	m.containers++
	id := m.Name + "/" + strconv.Itoa(m.containers)
	if m.Seed != nil {
		id += "/" + m.Seed()
	}
	return id
}

// Changed must be called after each change to Root. The machine reacts when the writer next waits.
func (m *Machine) Changed() {
	if m.scanning {
		return
	}
	m.scanning = true
	m.kernel.After(0, func() {
		m.scanning = false
		m.retryLater()
		m.OnKubelet()
	})
}

// Changes returns what differs from the seeds. A deleted file of the operating system is not among them, so a restart
// returns the programs that repair a node. The kubelet is not one of those.
func (m *Machine) Changes() (changes []vfs.Entry) {
	seeds := map[string]vfs.Entry{}
	for _, e := range m.seeded.Entries() {
		seeds[e.Path] = e
	}
	for _, e := range m.Root.Entries() {
		seed, ok := seeds[e.Path]
		if !ok || e.Mode != seed.Mode || e.UID != seed.UID || e.GID != seed.GID || !bytes.Equal(e.Data, seed.Data) {
			changes = append(changes, e)
		}
		delete(seeds, e.Path)
	}
	for _, e := range images.Node().Files.Entries() {
		delete(seeds, e.Path)
	}
	for name := range m.Programs {
		if name != "kubelet" {
			delete(seeds, "usr/bin/"+name)
		}
	}
	if deleted := slices.Sorted(maps.Keys(seeds)); len(deleted) > 0 {
		slices.Reverse(deleted) // files before their directories
		list := []byte(strings.Join(deleted, "\n"))
		changes = append(changes, vfs.Entry{Path: deletedList, Mode: 0o600, ModTime: installTime, Data: list})
	}
	return changes
}

// The directories of pods' logs. They are read-only, because they only show what the runtime keeps.
const podLogDir, containerLogDir = "/var/log/pods", "/var/log/containers"

// Mounts completes a mount of one of the node's paths, and adds those below it.
func (m *Machine) Mounts(hostPath string, mount vfs.Mount) []vfs.Mount {
	mount.Volume = m.Root
	mount.SubPath = strings.TrimSuffix(hostPath, "/")
	mounts := []vfs.Mount{mount}
	for _, dir := range []string{podLogDir, containerLogDir} {
		logs := vfs.Mount{Path: mount.Path, Volume: m.podLogs, SubPath: hostPath, ReadOnly: true}
		if vfs.Within(hostPath, dir) {
			return []vfs.Mount{logs}
		}
		if vfs.Within(dir, hostPath) {
			logs.Path = path.Join(mount.Path, strings.TrimPrefix(dir, hostPath))
			logs.SubPath = dir
			mounts = append(mounts, logs)
		}
	}
	return mounts
}

// AddLog shows a container's log as a file below /var/log/pods, with a link in /var/log/containers.
func (m *Machine) AddLog(file, link string, content func() ([]byte, error)) (remove func()) {
	file = path.Join(podLogDir, file)
	link = path.Join(containerLogDir, link)
	now := m.kernel.Now()
	m.podLogs.Put(vfs.Entry{Path: file, Mode: 0o640, ModTime: now, Lazy: content},
		vfs.Entry{Path: link, Mode: fs.ModeSymlink | 0o777, ModTime: now, Data: []byte(file)})
	return func() {
		files := vfs.New(vfs.User{}, m.kernel.Now, vfs.Mount{Path: "/", Volume: m.podLogs})
		for _, name := range []string{link, file, path.Dir(file), path.Dir(path.Dir(file))} {
			_ = files.Remove(name) // a directory may hold other logs
		}
	}
}

const (
	journalFile     = "/var/log/kubelet.log"
	maxJournalBytes = 32 << 10
)

// Log adds lines to the journal.
func (m *Machine) Log(source, text string) {
	now := m.kernel.Now()
	journal, _ := m.FS.ReadFile(journalFile) // the user may have removed it
	if len(journal) > maxJournalBytes {
		_, journal, _ = bytes.Cut(journal[len(journal)-maxJournalBytes/2:], []byte("\n"))
	}
	journal = slices.Clip(journal)
	for line := range strings.Lines(text) {
		line = strings.TrimSuffix(line[:min(len(line), 1<<10)], "\n")
		journal = append(journal, now.UTC().Format(journalStamp)+m.Name+" "+source+": "+line+"\n"...)
	}
	m.Root.Put(vfs.Entry{Path: journalFile, Mode: 0o640, ModTime: now, Data: journal})
	m.OnLog()
}
