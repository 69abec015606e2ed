// Package dockertest lets tests use a Docker engine: it finds one, or says
// that the test cannot run, and makes the images that tests run from what is on
// this machine. Nothing is pulled.
package dockertest

import (
	"archive/tar"
	"bytes"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/docker/docker/api/types/container"
	"github.com/docker/docker/api/types/filters"
	"github.com/docker/docker/api/types/image"
	"github.com/docker/docker/api/types/network"
	"github.com/docker/docker/api/types/volume"
	"github.com/docker/docker/client"
	"github.com/rogpeppe/go-internal/lockedfile"
)

// Answers says whether an engine is there. Where KUBEROW_REQUIRE_DOCKER is
// set, its absence fails the test.
func Answers(t testing.TB) bool {
	engine, err := client.NewClientWithOpts(client.FromEnv, client.WithAPIVersionNegotiation())
	if err == nil {
		defer engine.Close()
		ctx, cancel := context.WithTimeout(context.Background(), 10*time.Second)
		defer cancel()
		_, err = engine.Ping(ctx)
	}
	if err != nil && os.Getenv("KUBEROW_REQUIRE_DOCKER") != "" {
		t.Fatalf("KUBEROW_REQUIRE_DOCKER is set and no Docker engine answers: %v", err)
	}
	return err == nil
}

// applets of busybox that tests use; each is a link in the image.
const applets = "sh httpd cat ls sleep echo wget nc tar nslookup hostname kill true false test mkdir touch id date seq env printf stty head rm"

// Busybox imports an image of Debian's static busybox under each name.
func Busybox(ctx context.Context, names ...string) error {
	program, err := program()
	if err != nil {
		return err
	}
	for _, name := range names {
		layer, err := layer(program)
		if err != nil {
			return fmt.Errorf("make image %s: %w", name, err)
		}
		if err := load(ctx, name, layer, `CMD ["/bin/sh"]`, "ENV PATH=/bin"); err != nil {
			return err
		}
	}
	return nil
}

// Program imports a static executable of this machine as an image that runs it.
func Program(ctx context.Context, name, path string) error {
	program, err := os.ReadFile(path)
	if err != nil {
		return fmt.Errorf("make image %s: %w", name, err)
	}
	layer := &bytes.Buffer{}
	w := tar.NewWriter(layer)
	err = w.WriteHeader(&tar.Header{Typeflag: tar.TypeReg, Name: "program", Mode: 0o755, Size: int64(len(program))})
	if err == nil {
		_, err = w.Write(program)
	}
	if err = errors.Join(err, w.Close()); err != nil {
		return fmt.Errorf("make image %s: %w", name, err)
	}
	return load(ctx, name, layer, `ENTRYPOINT ["/program"]`)
}

// load imports one layer as an image, unless the engine has that image already.
//
// The containerd image store replaces a name by deleting and creating it. Two imports of a name can then fail each
// other, and a second one hides the image from other tests for a moment. So test processes take turns here.
func load(ctx context.Context, name string, layer *bytes.Buffer, changes ...string) error {
	engine, err := client.NewClientWithOpts(client.FromEnv, client.WithAPIVersionNegotiation())
	if err != nil {
		return fmt.Errorf("read the Docker settings: %w", err)
	}
	defer engine.Close()
	unlock, err := lockedfile.MutexAt(filepath.Join(os.TempDir(), fmt.Sprint("kuberow-dockertest-", os.Getuid()))).Lock()
	if err != nil {
		return fmt.Errorf("import image %s: %w", name, err)
	}
	defer unlock()
	contents := fmt.Sprintf("%x %q", sha256.Sum256(layer.Bytes()), changes)
	if present, err := engine.ImageInspect(ctx, name); err == nil && present.Comment == contents {
		return nil
	}
	options := image.ImportOptions{Changes: changes, Message: contents}
	answer, err := engine.ImageImport(ctx, image.ImportSource{Source: layer, SourceName: "-"}, name, options)
	if err != nil {
		return fmt.Errorf("import image %s: %w", name, err)
	}
	defer answer.Close()
	if _, err := io.Copy(io.Discard, answer); err != nil { // the import ends with its answer
		return fmt.Errorf("import image %s: %w", name, err)
	}
	return nil
}

// BusyboxPath is a static busybox of this machine with httpd; "" when there is none.
func BusyboxPath() string {
	for _, path := range []string{"/bin/busybox", "/usr/bin/busybox"} {
		if out, err := exec.Command(path, "--list").Output(); err == nil && strings.Contains(string(out), "\nhttpd\n") {
			return path
		}
	}
	return ""
}

// program is its bytes.
func program() ([]byte, error) {
	path := BusyboxPath()
	if path == "" {
		return nil, fmt.Errorf("find a busybox with httpd: install Debian's busybox-static")
	}
	return os.ReadFile(path)
}

// layer is the root file system of the image.
func layer(program []byte) (*bytes.Buffer, error) {
	out := &bytes.Buffer{}
	w := tar.NewWriter(out)
	put := func(h *tar.Header, data []byte) error {
		h.Size = int64(len(data))
		if err := w.WriteHeader(h); err != nil {
			return err
		}
		_, err := w.Write(data)
		return err
	}
	if err := put(&tar.Header{Typeflag: tar.TypeReg, Name: "bin/busybox", Mode: 0o755}, program); err != nil {
		return nil, err
	}
	for _, name := range strings.Fields(applets) {
		if err := put(&tar.Header{Typeflag: tar.TypeSymlink, Name: "bin/" + name, Linkname: "busybox", Mode: 0o777}, nil); err != nil {
			return nil, err
		}
	}
	if err := put(&tar.Header{Typeflag: tar.TypeDir, Name: "tmp/", Mode: 0o1777}, nil); err != nil {
		return nil, err
	}
	if err := put(&tar.Header{Typeflag: tar.TypeReg, Name: "etc/passwd", Mode: 0o644}, []byte("root:x:0:0:root:/:/bin/sh\n")); err != nil {
		return nil, err
	}
	return out, w.Close()
}

// RemoveAll removes every container, volume and network that carries label
// (kuberow.dev/cluster=ID): what a test's cluster left.
func RemoveAll(ctx context.Context, label string) error {
	engine, err := client.NewClientWithOpts(client.FromEnv, client.WithAPIVersionNegotiation())
	if err != nil {
		return fmt.Errorf("read the Docker settings: %w", err)
	}
	defer engine.Close()
	again := time.NewTicker(200 * time.Millisecond)
	defer again.Stop()
	for until := time.Now().Add(patience); ; {
		err := removeOnce(ctx, engine, label)
		if err == nil || time.Now().After(until) {
			return err
		}
		select {
		case <-again.C:
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

// patience is how long the engine may take to end what a killed server had asked for: until then a container that is
// being removed, or was made after the look, refuses or holds a volume.
const patience = 30 * time.Second

func removeOnce(ctx context.Context, engine *client.Client, label string) error {
	mine := filters.NewArgs(filters.Arg("label", label))
	containers, err := engine.ContainerList(ctx, container.ListOptions{All: true, Filters: mine})
	if err != nil {
		return fmt.Errorf("list containers: %w", err)
	}
	var errs []error
	for _, c := range containers {
		errs = append(errs, engine.ContainerRemove(ctx, c.ID, container.RemoveOptions{Force: true, RemoveVolumes: true}))
	}
	volumes, err := engine.VolumeList(ctx, volume.ListOptions{Filters: mine})
	if err != nil {
		return fmt.Errorf("list volumes: %w", err)
	}
	for _, v := range volumes.Volumes {
		errs = append(errs, engine.VolumeRemove(ctx, v.Name, true))
	}
	networks, err := engine.NetworkList(ctx, network.ListOptions{Filters: mine})
	if err != nil {
		return fmt.Errorf("list networks: %w", err)
	}
	for _, n := range networks {
		errs = append(errs, engine.NetworkRemove(ctx, n.ID))
	}
	return errors.Join(errs...)
}
