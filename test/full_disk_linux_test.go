package test

import (
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// smallDisk mounts a file system of some megabytes at dir, or skips the test.
func smallDisk(t *testing.T, dir string, megabytes int) {
	t.Helper()
	if err := os.MkdirAll(dir, 0o700); err != nil {
		t.Fatal(err)
	}
	if err := syscall.Mount("tmpfs", dir, "tmpfs", 0, fmt.Sprintf("size=%dm", megabytes)); err != nil {
		t.Skipf("a small file system can only be mounted by root: %v", err)
	}
	t.Cleanup(func() {
		if err := syscall.Unmount(dir, syscall.MNT_DETACH); err != nil {
			t.Error(err)
		}
	})
}

// fill writes a file until the disk is full, to the last byte.
func fill(t *testing.T, path string) {
	t.Helper()
	f, err := os.Create(path)
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	for _, chunk := range []int64{1 << 20, 4096, 1} {
		for err = nil; err == nil; {
			_, err = io.CopyN(f, zero{}, chunk)
		}
		if !errors.Is(err, syscall.ENOSPC) {
			t.Fatal(err)
		}
	}
}

type zero struct{}

func (zero) Read(p []byte) (int, error) { clear(p); return len(p), nil }

const noSpace = "no space left for cluster.db; the write was not applied; free some disk space"

// A full disk: what was acknowledged is there, reads go on, pods too, and with space again so do writes.
func TestAFullDisk(t *testing.T) {
	k := newKilled(t)
	smallDisk(t, k.dir, 24)
	k.start()
	defer k.kill()
	k.makePods()
	filler := filepath.Join(k.dir, "filler")
	for round := range 3 {
		fill(t, filler)
		for _, size := range []int{10_000, 1} { // the WAL may still have room for a smaller write
			var err error
			for n := 0; err == nil; n++ {
				err = k.write(fmt.Sprintf("full-%d-%d-%d", round, size, n), size)
			}
			k.wantUnavailable(err, noSpace)
		}
		k.verify()
		if code := k.ready(); code != http.StatusOK {
			t.Errorf("/readyz answers %d on a full disk: reads still work", code)
		}
		if err := os.Remove(filler); err != nil {
			t.Fatal(err)
		}
		k.eventually("writes work again", func() error { return k.write(fmt.Sprintf("freed-%d-%d", round, len(k.acked)), 10_000) })
		k.verify()
	}

	// killed on a full disk, started on a full disk, started with space
	fill(t, filler)
	for err := error(nil); err == nil; {
		err = k.write(fmt.Sprintf("last-%d", len(k.acked)), 1000)
	}
	k.kill()
	out, err := exec.Command(k.binary, "serve", "--data-dir", k.dir, "--secure-port", "0", "--container-runtime", "simulated").CombinedOutput()
	said := strings.TrimSuffix(string(out), "\n")
	if err == nil || !strings.HasPrefix(said[strings.LastIndex(said, "\n")+1:], "kuberow: ") || !strings.Contains(said, "/cluster.db: its disk is full; free some space") {
		t.Errorf("a start on a full disk: %v\n%s", err, out)
	}
	if err := os.Remove(filler); err != nil {
		t.Fatal(err)
	}
	k.start()
	k.verify()
	k.kill()
	k.check()
}

// One member's disk is full: who asks it is served by the leader, or hears why not. With space again it has what it missed.
func TestAFullDiskOfOneMember(t *testing.T) {
	if testing.Short() {
		t.Skip("make test-all runs this")
	}
	dir := filepath.Join(t.TempDir(), "members")
	smallDisk(t, filepath.Join(dir, "2"), 24)
	m := startMembersIn(t, dir)
	filler := filepath.Join(dir, "2", "filler")
	fill(t, filler)
	object := func(name string) *corev1.ConfigMap {
		return &corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Name: name}, Data: map[string]string{"x": strings.Repeat("x", 10_000)}}
	}
	// has says whether an object is in the file of member 2.
	has := func(name string) bool {
		return m.configMaps(m.clients[2].Get()).Name(name).Param("resourceVersion", "0").Do(t.Context()).Error() == nil
	}
	last, served, refused := "", 0, 0
	m.await("writes through the member whose disk is full", func() bool {
		name := fmt.Sprintf("full-%d-%d", served, refused)
		err := m.configMaps(m.clients[2].Post().MaxRetries(0)).Body(object(name)).Do(t.Context()).Error()
		switch {
		case err != nil:
			refused++
			t.Logf("refused: %v", err)
		case !has(name):
			served++
			last = name
		}
		return served == 20
	})
	if err := os.Remove(filler); err != nil {
		t.Fatal(err)
	}
	m.await("what the member missed", func() bool { return has(last) })
}
