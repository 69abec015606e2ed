package simulator

import (
	"context"
	"errors"
	"log/slog"
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	clocktesting "k8s.io/utils/clock/testing"
	"sigs.k8s.io/yaml"

	"kuberow/controllers/kubelet"
	"kuberow/internal/model/netmodel"
	"kuberow/internal/model/nodeos"
	"kuberow/raftlog"
	"kuberow/simulator/etcddata"
	"kuberow/simulator/internal/vfs"
	"kuberow/simulator/podstore"
	"kuberow/sqlstore"
	"kuberow/sqlstore/storetest"
)

// controlPlane is a server with --system-pods. Its clock stands still, so nothing is saved because time has passed.
type controlPlane struct {
	*raftlog.Node
	t       *testing.T
	store   *sqlstore.Store
	runtime *Runtime
	running map[string]bool
	budget  int // how many more writes of the simulator succeed; negative for all
}

func newControlPlane(t *testing.T) *controlPlane {
	c := &controlPlane{t: t, store: storetest.Open(t)}
	var err error
	c.Node, err = raftlog.Start(t.Context(), c.store,
		raftlog.Options{HouseInterval: -1, Logger: slog.New(slog.DiscardHandler)})
	must(t, err)
	t.Cleanup(func() {
		must(t, c.runtime.Close(context.Background()))
		must(t, c.Stop())
	})
	c.boot()
	return c
}

func (c *controlPlane) Propose(ctx context.Context, command *sqlstore.Command) (*sqlstore.Result, error) {
	if c.budget == 0 {
		return nil, errors.New("the server has crashed")
	}
	c.budget--
	return c.Node.Propose(ctx, command)
}

func (*controlPlane) Values() []string {
	address := netmodel.NodeAddress(nodeos.ControlPlane).String()
	return []string{"$NAME", nodeos.ControlPlane, "$NODE", address, "$ADVERTISE", address, "$SERVICES", "10.96.0.0/16"}
}

func (c *controlPlane) Start(name string, _ nodeos.Run) error { c.running[name] = true; return nil }
func (c *controlPlane) Exit(name string)                      { delete(c.running, name) }
func (*controlPlane) Encrypt([]byte) error                    { return nil }
func (*controlPlane) Health(string) error                     { return nil }
func (*controlPlane) TakeLog(string) []byte                   { return nil }

func (c *controlPlane) boot() {
	c.budget = -1
	c.running = map[string]bool{}
	clock := clocktesting.NewFakeClock(noon)
	var err error
	c.runtime, err = Open(c.t.Context(), Config{
		Clock: clock, Logger: slog.New(slog.DiscardHandler),
		Etcd: &etcddata.Data{Store: c.store, Log: c, Now: clock.Now},
		Store: &podstore.Store{DB: c.store.Reader(), Propose: func(ctx context.Context, d *sqlstore.PodData) error {
			_, err := c.Propose(ctx, &sqlstore.Command{PodData: d})
			return err
		}},
		Nodes: &nodeos.Config{
			Names: []string{nodeos.ControlPlane}, CA: []byte("BEGIN CERTIFICATE"), Components: c,
			MaxPods: func(string) int64 { return 110 },
		},
	})
	must(c.t, err)
}

// crash restarts the server without what it had not stored.
func (c *controlPlane) crash() {
	c.budget = 0
	_ = c.runtime.Close(c.t.Context()) // fails if anything was unsaved
	c.boot()
}

func (c *controlPlane) files(f func(*vfs.FS)) {
	c.runtime.kernel.Do(func() { f(c.runtime.machines[nodeos.ControlPlane].FS) })
}

// run starts a component from its manifest, with etcd's data in the given directory of the node.
func (c *controlPlane) run(name, dataDir string) {
	pod := &corev1.Pod{}
	c.files(func(files *vfs.FS) {
		manifest, err := files.ReadFile(nodeos.ManifestDir + "/" + name + ".yaml")
		must(c.t, err)
		must(c.t, yaml.Unmarshal(manifest, pod))
	})
	pod.UID = types.UID(name)
	pod.Annotations = map[string]string{nodeos.HashAnnotation: name}
	pod.Spec.NodeName = nodeos.ControlPlane
	spec := &pod.Spec.Containers[0]
	config := kubelet.ContainerConfig{Pod: pod, Container: spec, Command: spec.Command}
	for _, m := range spec.VolumeMounts {
		hostPath := strings.Replace(m.MountPath, "/var/lib/etcd", dataDir, 1)
		config.Mounts = append(config.Mounts, kubelet.Mount{Volume: m.Name, Path: m.MountPath, HostPath: hostPath})
	}
	_, err := c.runtime.RunSandbox(c.t.Context(), pod)
	must(c.t, err)
	_, err = c.runtime.StartContainer(c.t.Context(), config)
	must(c.t, err)
	c.runtime.Report(c.t.Context())
}

func (c *controlPlane) write(kind sqlstore.OpType, names ...string) {
	for _, name := range names {
		op := sqlstore.Op{Type: kind, Key: "/registry/things/" + name}
		if kind == sqlstore.OpPut {
			op.Value = []byte("{}")
		}
		_, err := c.Node.Propose(c.t.Context(), &sqlstore.Command{Txn: &sqlstore.Txn{Then: []sqlstore.Op{op}}})
		must(c.t, err)
	}
}

func (c *controlPlane) wantObjects(want ...string) {
	c.t.Helper()
	var got []string
	must(c.t, c.store.Reader().Select(&got, `SELECT replace(key, '/registry/things/', '') FROM live ORDER BY key`))
	if !c.running[nodeos.Etcd] || !slices.Equal(got, want) {
		c.t.Fatalf("got objects %q, want %q; running: %v", got, want, c.running)
	}
}

func TestRestoreSurvivesACrashAfterEachWrite(t *testing.T) {
	for writes, finished := 0, false; !finished; writes++ {
		c := newControlPlane(t)
		c.write(sqlstore.OpPut, "a", "b")
		snapshot, err := c.runtime.config.Etcd.Snapshot(t.Context())
		must(t, err)
		c.files(func(files *vfs.FS) {
			must(t, files.MkdirAll("/restored/member/snap", 0o700))
			must(t, files.WriteFile("/restored/member/snap/db", snapshot, 0o600))
		})
		must(t, c.runtime.save(t.Context()))
		c.write(sqlstore.OpDelete, "a", "b")
		c.write(sqlstore.OpPut, "later")

		t.Logf("crashing after %d writes", writes)
		c.budget = writes
		c.run(nodeos.Etcd, "/restored")
		want := []string{"a", "b"}
		if finished = c.running[nodeos.Etcd]; finished {
			c.write(sqlstore.OpPut, "new")
			want = append(want, "new")
		} else if writes > 20 {
			t.Fatal("etcd does not start")
		}
		c.crash()
		c.run(nodeos.Etcd, "/restored")
		c.wantObjects(want...)

		c.crash()
		c.run(nodeos.Etcd, "/var/lib/etcd")
		c.wantObjects("later")
	}
}

// Such a file may be the key that the API server encrypts with.
func TestComponentsStartOnlyFromStoredFiles(t *testing.T) {
	for _, name := range []string{nodeos.Etcd, nodeos.APIServer} {
		for _, diskFull := range []bool{false, true} {
			c := newControlPlane(t)
			c.files(func(files *vfs.FS) { must(t, files.WriteFile("/etc/kubernetes/key", []byte("k"), 0o600)) })
			if diskFull {
				c.budget = 0
			}
			c.run(name, "/var/lib/etcd")
			started := c.running[name]
			c.crash()
			c.files(func(files *vfs.FS) {
				if _, err := files.Stat("/etc/kubernetes/key"); started == diskFull || started && err != nil {
					t.Errorf("%s, disk full %v: started %v, and the file's error is %v", name, diskFull, started, err)
				}
			})
		}
	}
}
