package simulator

import (
	"context"
	"errors"
	"fmt"
	"path"
	"slices"
	"strings"

	"kuberow/simulator/etcddata"
	"kuberow/simulator/internal/controlplane"
	"kuberow/simulator/internal/etcdtools"
	"kuberow/simulator/internal/kernel"
	"kuberow/simulator/internal/machine"
	"kuberow/simulator/internal/vfs"
	"kuberow/sqlstore"
)

// nodeEtcd connects etcd's tools and data directories on the control plane node to the store.
//
// A data directory's database is either a snapshot or live. A live one is stored as an empty file, and stands for the
// objects in cluster.db: reading it produces a snapshot, so the directory can be moved and copied. When etcd starts on
// a snapshot, the live database becomes a snapshot of the present, and the other one is restored and becomes live.
// So etcd can always be pointed back. The node's files are stored before and after the restore, and etcd runs only
// then: a switch that a crash interrupts is repeated at the next start, and one that clients have seen is not.
type nodeEtcd struct {
	*Runtime
	revision int64 // of snapshot, which is kept because ls -l reads the live database too
	snapshot []byte
	unsaved  bool // the node's files have changed since storeFiles last stored them
}

// installEtcd must precede the node's boot.
func (r *Runtime) installEtcd(config *machine.Config) {
	r.etcd = &nodeEtcd{Runtime: r}
	r.plane.OpenData = r.etcd.open
	r.plane.StoreFiles = r.etcd.storeFiles
	program := etcdtools.Program(r.etcd, "3.7.3")
	for _, name := range []string{"etcdctl", "etcdutl"} {
		config.Programs[name] = program
		r.plane.EtcdTools["/usr/local/bin/"+name] = program
	}
}

func (e *nodeEtcd) root() *vfs.Volume { return e.machines[e.config.Nodes.ControlPlane()].Root }

// markLive makes the live databases readable, and returns them. A user can create a second one with touch.
func (e *nodeEtcd) markLive() (live []vfs.Entry) {
	for _, file := range e.root().Entries() {
		if file.Mode.IsRegular() && len(file.Data) == 0 && strings.HasSuffix(file.Path, etcdtools.DatabaseFile) {
			file.Lazy = e.Save
			live = append(live, file)
		}
	}
	e.root().Put(live...)
	return live
}

// open is called when etcd starts.
func (e *nodeEtcd) open(p *kernel.Process, dataDir string) error {
	name, err := p.FS().RealPath(p.Path(path.Join(dataDir, etcdtools.DatabaseFile)))
	mount, _ := p.FS().MountOf(p.Path(dataDir))
	if mount.Volume != e.root() {
		return fmt.Errorf("--data-dir=%s is missing or not in a hostPath volume; see the volume etcd-data", dataDir)
	}
	onNode := func(name string) string { return path.Join("/", mount.SubPath, strings.TrimPrefix(name, mount.Path)) }
	if err != nil {
		return fmt.Errorf("the node's directory %s has no %s. A real etcd would start an empty cluster. "+
			"Point etcd back, or at a directory from etcdutl snapshot restore. "+
			"To keep the current objects, create that file empty", onNode(p.Path(dataDir)), etcdtools.DatabaseFile)
	}
	file := onNode(name)
	live := e.markLive()
	if slices.ContainsFunc(live, func(l vfs.Entry) bool { return "/"+l.Path == file }) {
		return nil
	}
	snapshot, err := p.ReadFile(name)
	if err == nil {
		_, err = e.Inspect(file, snapshot)
	}
	if err == nil {
		err = e.await(p, func() error { return e.restore(p, file, snapshot) })
	}
	if err == nil {
		err = e.storeFiles(p)
	}
	if err != nil {
		return fmt.Errorf("open the database %s: %w", file, err)
	}
	p.Printf("Restored the objects in %s\n", file)
	return nil
}

// detach replaces the live databases with a snapshot of the present.
func (e *nodeEtcd) detach(live []vfs.Entry) error {
	snapshot, err := e.Save()
	if err != nil {
		return err
	}
	for _, file := range live {
		if e.root().Size()+int64(len(snapshot)) > e.root().Limit() {
			return fmt.Errorf("no space left to keep the current objects in /%s; delete files from the node", file.Path)
		}
		file.Data = snapshot
		file.Lazy = nil
		e.root().Put(file)
		e.root().OnChange()
	}
	return nil
}

// restore makes a snapshot the live database. It runs outside the kernel.
func (e *nodeEtcd) restore(p *kernel.Process, file string, snapshot []byte) (err error) {
	e.kernel.Do(func() {
		if _, exited := p.Result(); exited { // another etcd may be running on the live database by now
			err = kernel.ErrNotRunning
			return
		}
		err = e.detach(e.markLive())
	})
	if err == nil {
		err = e.saveNode() // or a crash would lose the detached objects
	}
	if err == nil {
		err = e.config.Etcd.Restore(e.ctx, file, snapshot)
	}
	if err != nil {
		return err
	}
	e.kernel.Do(func() {
		e.root().Put(vfs.Entry{Path: file, Mode: 0o600, ModTime: e.kernel.Now(), Lazy: e.Save})
		e.root().OnChange()
	})
	return nil
}

// storeFiles returns once the node's files are durable. Otherwise they are saved with a delay, and a crash could bring
// back a manifest, a data directory or a key file that does not match the writes which the API has acknowledged.
func (e *nodeEtcd) storeFiles(p *kernel.Process) error {
	if !e.unsaved {
		return nil
	}
	return e.await(p, e.saveNode)
}

// saveNode runs outside the kernel. It ignores the failures of other volumes, which must not keep the API down.
func (e *nodeEtcd) saveNode() (err error) {
	e.kernel.Do(func() { e.unsaved = false })
	err = e.saveOrWarn(e.ctx, false)[nodePrefix+e.config.Nodes.ControlPlane()]
	e.kernel.Do(func() { e.unsaved = e.unsaved || err != nil })
	return err
}

// await has the kubelet's next step call f, so the kubelet never sees half of a restore. f may take longer than a pod's
// request.
func (e *nodeEtcd) await(p *kernel.Process, f func() error) error {
	var result error
	if err := e.queueCall(p, kernel.Instant{}, func(context.Context) { result = f() }); err != nil {
		return err
	}
	return result
}

// The remaining methods implement etcdtools.Server. They only read, so they can run inside the kernel.

func (e *nodeEtcd) Connect(url string, ca, cert, key []byte) error {
	err := controlplane.CheckEtcdClient(ca, cert, key)
	switch scheme, address, _ := strings.Cut(url, "://"); {
	case cert != nil && controlplane.Identify(key) != strings.TrimSuffix(controlplane.Identify(cert), ".crt")+".key":
		return fmt.Errorf("%w: --key is not the private key of --cert", etcdtools.ErrKeyPair)
	case !e.plane.EtcdListens("https://" + address):
		return fmt.Errorf("dial tcp %s: connect: connection refused", address)
	case scheme != "https":
		return errors.New("error reading server preface: EOF (etcd expects TLS: use --cacert, --cert and --key)")
	case err != nil:
		return fmt.Errorf("authentication handshake failed: %w", err)
	}
	return nil
}

func (e *nodeEtcd) Member() (etcdtools.Member, error) {
	s := e.config.Etcd.Log.Status()
	flag := e.plane.EtcdFlag
	size, inUse, err := e.config.Etcd.Store.Size(e.ctx)
	return etcdtools.Member{
		ID: s.Member, Term: s.Term, Index: s.Commit, Applied: s.Applied, Size: size, InUse: inUse,
		Name: flag("name"), PeerURLs: flag("initial-advertise-peer-urls"), ClientURLs: flag("advertise-client-urls"),
	}, err
}

func (e *nodeEtcd) Get(key string, prefix bool, limit int) ([][2]string, error) {
	q := sqlstore.Query{From: key, Limit: limit}
	if prefix {
		q.To = sqlstore.PrefixEnd(key)
	}
	return e.config.Etcd.Get(e.ctx, q)
}

func (e *nodeEtcd) Save() ([]byte, error) {
	if revision := e.config.Etcd.Store.Revision(); revision != e.revision {
		snapshot, err := e.config.Etcd.Snapshot(e.ctx)
		if err != nil {
			return nil, err
		}
		e.revision = revision
		e.snapshot = snapshot
	}
	return e.snapshot, nil
}

func (e *nodeEtcd) Inspect(name string, snapshot []byte) (etcdtools.Snapshot, error) {
	s, err := etcddata.Inspect(e.ctx, name, snapshot)
	return etcdtools.Snapshot{
		Hash: s.Digest[:], Revision: s.Revision, Keys: s.Keys, Size: s.Size, Sealed: s.Sealed,
	}, err
}
