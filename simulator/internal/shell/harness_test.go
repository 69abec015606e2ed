package shell

import (
	"io/fs"
	"maps"
	"strings"
	"testing"
	"time"

	"kuberow/simulator/internal/coreutils"
	"kuberow/simulator/internal/kernel"
	"kuberow/simulator/internal/vfs"
)

var testImage = func() *vfs.Volume {
	image := vfs.NewImage(kernel.SystemFiles()...)
	image.Put(
		vfs.Entry{Path: "/tmp", Mode: fs.ModeDir | fs.ModeSticky | 0o777},
		vfs.Entry{Path: "/etc/passwd", Mode: 0o644, Data: []byte("root:x:0:0:root:/root:/bin/sh\n")},
		vfs.Entry{Path: "/etc/group", Mode: 0o644, Data: []byte("root:x:0:\n")},
		vfs.Entry{Path: "/etc/hosts", Mode: 0o644, Data: []byte("10.0.0.7\tbox.web.local\tbox\n")},
	)
	for _, name := range append(coreutils.Applets(), "bash", "dash") {
		image.Put(kernel.Binary("/bin/" + name))
	}
	return image
}()

// box is one container on its own kernel and clock.
type box struct {
	*kernel.Container
	now            time.Time
	stdout, stderr strings.Builder
	exit           *kernel.Exit
}

func newBox(t testing.TB) *box {
	b := &box{now: time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)}
	k := kernel.New(kernel.Config{Now: func() time.Time { return b.now }})
	programs := coreutils.Programs()
	maps.Copy(programs, Programs())
	k.Do(func() {
		files := vfs.New(vfs.User{}, k.Now,
			vfs.Mount{Path: "/", Volume: testImage.Overlay(1<<20, k.FileQuota())},
			vfs.Mount{Path: "/data", Volume: vfs.NewVolume(1<<20, k.FileQuota())},
			vfs.Mount{Path: "/config", Volume: vfs.NewImage(vfs.Entry{Path: "key", Mode: 0o600}), ReadOnly: true})
		b.Container = k.NewContainer(kernel.ContainerConfig{
			Hostname: "box", FS: files, Dir: "/tmp", Programs: programs,
		})
	})
	t.Cleanup(func() {
		k.Do(func() { b.Kill(kernel.Exit{}) })
		if usage := b.Usage(); usage.Memory != 0 || usage.Processes != 0 {
			t.Errorf("left after Kill: %+v", usage)
		}
	})
	return b
}

func (b *box) start(t testing.TB, command kernel.Command) *box {
	t.Helper()
	command.Stdout = &b.stdout
	command.Stderr = &b.stderr
	command.OnExit = func(exit kernel.Exit) { b.exit = &exit }
	b.Kernel().Do(func() {
		if _, err := b.Start(command); err != nil {
			t.Fatal(err)
		}
	})
	return b
}

func script(text string) kernel.Command { return kernel.Command{Args: []string{"sh", "-c", text}} }

// advance moves the clock second by second until a command exits.
func (b *box) advance(d time.Duration) *box {
	for end := b.now.Add(d); b.exit == nil && b.now.Before(end); b.Kernel().Do(nil) {
		b.now = b.now.Add(time.Second)
	}
	return b
}

func (b *box) run(t testing.TB, text string) *box {
	t.Helper()
	if b.start(t, script(text)).advance(time.Hour).exit == nil {
		t.Fatalf("%.200s\nis still running; output: %.200q, errors: %.200q", text, &b.stdout, &b.stderr)
	}
	return b
}
