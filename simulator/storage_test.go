package simulator

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"maps"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	clocktesting "k8s.io/utils/clock/testing"

	"kuberow/controllers/kubelet"
	"kuberow/raftlog"
	"kuberow/simulator/internal/vfs"
	"kuberow/simulator/podstore"
	"kuberow/sqlstore"
	"kuberow/sqlstore/storetest"
)

// claimPod is a container with the stored volume "claim" at /data.
type claimPod struct {
	*Runtime
	t       *testing.T
	id      string
	clock   *clocktesting.FakeClock
	failure error // of each write to the store
}

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func startClaimPod(t *testing.T, script string) *claimPod {
	db := storetest.Open(t)
	quiet := slog.New(slog.DiscardHandler)
	node, err := raftlog.Start(t.Context(), db, raftlog.Options{HouseInterval: -1, Logger: quiet})
	must(t, err)
	t.Cleanup(func() { must(t, node.Stop()) })
	c := &claimPod{t: t, clock: clocktesting.NewFakeClock(noon)}
	store := &podstore.Store{DB: db.Reader(), Propose: func(ctx context.Context, d *sqlstore.PodData) error {
		if c.failure != nil {
			return c.failure
		}
		_, err := node.Propose(ctx, &sqlstore.Command{PodData: d})
		return err
	}}
	c.Runtime, err = Open(t.Context(), Config{Clock: c.clock, Store: store, Logger: quiet})
	must(t, err)
	t.Cleanup(func() { must(t, c.Close(context.Background())) })
	pod := newPod("db", nil)
	pod.Spec.Containers[0].Image = "busybox"
	_, err = c.RunSandbox(t.Context(), pod)
	must(t, err)
	c.id, err = c.StartContainer(t.Context(), kubelet.ContainerConfig{
		Pod: pod, Container: &pod.Spec.Containers[0], Command: []string{"sh", "-c", script},
		Mounts: []kubelet.Mount{{Volume: "data", Path: "/data", Persistent: "claim"}},
	})
	must(t, err)
	return c
}

func (c *claimPod) exec(script string) error {
	return c.Exec(c.t.Context(), c.id, []string{"sh", "-c", script}, kubelet.Streams{})
}

func (c *claimPod) wantStored(name, want string) {
	c.t.Helper()
	var got string
	must(c.t, c.config.Store.DB.Get(&got, `SELECT content FROM volume_file WHERE path = ?`, name))
	if got != want {
		c.t.Errorf("%s is stored as %q, want %q", name, got, want)
	}
}

func TestExecFailsIfItsWriteIsNotSaved(t *testing.T) {
	c := startClaimPod(t, "sleep 9999")
	must(t, c.exec("echo old >/data/f"))
	full := errors.New("the disk is full")
	c.failure = full
	if err := c.exec("echo new | tee /data/f"); !errors.Is(err, full) {
		t.Errorf("got error %v, want %v", err, full)
	}
	must(t, c.exec("cat /data/f; touch /tmp/f")) // other commands are not to blame
	c.failure = nil
	must(t, c.exec("echo newer >/data/f"))
	c.wantStored("f", "newer\n")
}

func TestContainersUnsavedWriteIsReportedAndRetried(t *testing.T) {
	c := startClaimPod(t, "echo done >/data/f")
	c.failure = errors.New("the disk is full")
	if events := c.Report(t.Context()).Events; len(events) != 1 || events[0].Reason != "FailedVolumeSave" {
		t.Errorf("got events %+v", events)
	}
	c.failure = nil
	c.clock.Step(saveRetry)
	c.Report(t.Context())
	c.wantStored("f", "done\n")
}

func TestManyLogsAreSavedOverSeveralAttempts(t *testing.T) {
	const attempts = 3
	c := startClaimPod(t, "sleep 9999")
	for i := range attempts * podstore.LogsPerWrite {
		pod := newPod(fmt.Sprint("job-", i), nil)
		_, err := c.RunSandbox(t.Context(), pod)
		must(t, err)
		must(t, c.StopContainer(t.Context(), start(t, c.Runtime, pod, 0, 0), 0))
	}
	propose := c.config.Store.Propose
	c.config.Store.Propose = func(ctx context.Context, d *sqlstore.PodData) error {
		err := propose(ctx, d)
		c.failure = context.DeadlineExceeded // each attempt has time for one write
		return err
	}
	for range attempts {
		c.Report(t.Context())
		c.clock.Step(saveRetry)
		c.failure = nil
	}
	pods, err := c.config.Store.PodsWithLogs(t.Context())
	if want := attempts * podstore.LogsPerWrite; err != nil || len(pods) != want {
		t.Errorf("%d pods have a stored log, want %d; error: %v", len(pods), want, err)
	}
}

func TestFullVolumeWithLongPathsIsSaved(t *testing.T) {
	c := startClaimPod(t, "sleep 9999")
	c.kernel.Do(func() {
		files := c.containers[c.id].processes.FS
		dir := "/data" + strings.Repeat("/"+strings.Repeat("d", 200), 10)
		must(t, files.MkdirAll(dir, 0o755))
		must(t, files.WriteFile("/data/f", []byte("old\n"), 0o644))
		must(t, files.WriteFile("/data/large", make([]byte, 3<<20), 0o644))
		for i := 0; files.WriteFile(fmt.Sprint(dir, "/", i), nil, 0o644) == nil; i++ {
		}
	})
	must(t, c.exec("echo new >/data/f"))
	c.wantStored("f", "new\n")
}

func TestEveryModeBitIsStoredAndLoaded(t *testing.T) {
	c := startClaimPod(t, "sleep 9999")
	want := map[string]fs.FileMode{"1000": fs.ModeSticky, "2000": fs.ModeSetgid, "4000": fs.ModeSetuid}
	for bit := fs.FileMode(1); bit < fs.ModePerm; bit <<= 1 {
		want[fmt.Sprintf("%o", uint32(bit))] = bit
	}
	for octal := range want {
		must(t, c.exec(fmt.Sprintf("touch /data/%[1]s && chmod %[1]s /data/%[1]s", octal)))
	}

	restarted, err := Open(t.Context(), c.config)
	must(t, err)
	t.Cleanup(func() { must(t, restarted.Close(context.Background())) })
	got := map[string]fs.FileMode{}
	restarted.kernel.Do(func() {
		for _, e := range restarted.storedEntries("claim") {
			if !e.Mode.IsDir() {
				got[e.Path] = e.Mode
			}
		}
	})
	if !maps.Equal(got, want) {
		t.Errorf("after a restart, the modes are\n%v, want\n%v", got, want)
	}
}

func TestFileSystemAndStoreChargeTheSame(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	name := func() (path string) {
		for range 1 + random.IntN(3) {
			path += "/" + strings.Repeat("n", []int{1, 90, 250}[random.IntN(3)])
		}
		return path
	}
	volume := vfs.NewVolume(6000, nil)
	volume.Put(vfs.Entry{Path: "sub", Mode: fs.ModeDir | 0o777})
	files := vfs.New(vfs.User{}, func() time.Time { return noon }, vfs.Mount{Path: "/", Volume: volume, SubPath: "sub"})
	operations := []func() error{
		func() error { return files.MkdirAll(name(), 0o755) },
		func() error { return files.WriteFile(name(), make([]byte, random.IntN(900)), 0o644) },
		func() error { return files.Link(name(), name()) },
		func() error { return files.Rename(name(), name()) },
		func() error { return files.Remove(name()) },
		func() error { return files.Remove(name()) },
	}
	for i := range 5000 {
		err := operations[random.IntN(len(operations))]() // many fail, which must not change the charge
		stored := int64(podstore.Size(toFiles(volume.Entries())))
		if stored != volume.Size() || stored > volume.Limit() {
			t.Fatalf("operation %d (%v): the file system charges %d bytes, the store %d", i, err, volume.Size(), stored)
		}
	}
}
