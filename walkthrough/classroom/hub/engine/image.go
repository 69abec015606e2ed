package engine

import (
	"archive/tar"
	"bytes"
	"context"
	"crypto/sha256"
	"debug/elf"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"runtime"
	"slices"
	"strings"

	"github.com/docker/docker/api/types/container"
	"github.com/docker/docker/api/types/image"

	"kuberow/docker/dockerhost"
	"kuberow/walkthrough/classroom/hub/workspace"
)

const programMode = 0o755

func (p *Pool) repository() string { return "kuberow.dev/class-" + p.class }

// buildImage adds kuberow to the teacher's image. Unlike a bind mount, a layer works on remote engines, and the
// containers still share the program's memory. If the teacher's image already has this build, it returns that image.
func (p *Pool) buildImage(ctx context.Context, e *engine, log io.Writer) (string, error) {
	version, err := e.ServerVersion(ctx)
	if err != nil {
		return "", err
	}
	binary, err := p.binaryFor(version.Arch)
	if err != nil {
		return "", err
	}
	defer func() { _ = binary.Close() }()
	if e.base, err = p.baseImage(ctx, e, log); err != nil {
		return "", err
	}
	hash := sha256.New()
	size, err := io.Copy(hash, binary)
	if err != nil {
		return "", err
	}
	name := fmt.Sprintf("%s:%.8x", p.repository(), sha256.Sum256(hash.Sum([]byte(e.base))))
	if found, err := dockerhost.HasImage(ctx, e.Client, name); found || err != nil {
		return name, err
	}
	config := &container.Config{
		Image: e.base, Entrypoint: []string{workspace.Program}, Labels: map[string]string{labelClass: p.class},
	}
	created, err := e.ContainerCreate(ctx, config, &container.HostConfig{NetworkMode: "none"}, nil, nil, p.newName("image"))
	if err != nil {
		return "", fmt.Errorf("create a container: %w", err)
	}
	if e.hasProgram(ctx, created.ID, hash.Sum(nil)) {
		return e.base, e.remove(ctx, created.ID)
	}
	_, _ = fmt.Fprintf(log, "Adding kuberow to %s on %s...\n", p.Image, e.Product)
	layer := tarOf(io.NewSectionReader(binary, 0, size))
	defer func() { _ = layer.Close() }()
	if err = e.CopyToContainer(ctx, created.ID, "/", layer, container.CopyToContainerOptions{}); err == nil {
		// Podman rejects a request without a configuration.
		_, err = e.ContainerCommit(ctx, created.ID, container.CommitOptions{Reference: name, Config: config})
	}
	if err := errors.Join(err, e.remove(ctx, created.ID)); err != nil {
		return "", fmt.Errorf("add kuberow to %s: %w", p.Image, err)
	}
	return name, nil
}

// hasProgram reads the file itself, because a label would also be inherited by an image that replaces the file.
// A failure counts as false, since adding the program again is harmless.
func (e *engine) hasProgram(ctx context.Context, id string, digest []byte) bool {
	archive, _, err := e.CopyFromContainer(ctx, id, workspace.Program)
	if err != nil {
		return false
	}
	defer func() { _ = archive.Close() }()
	return isProgram(archive, digest)
}

// isProgram reports whether a tar file starts with a file that has the SHA-256 digest, and that every user can run.
func isProgram(archive io.Reader, digest []byte) bool {
	r := tar.NewReader(archive)
	header, err := r.Next()
	if err != nil || header.Mode&0o7777 != programMode {
		return false
	}
	hash := sha256.New()
	_, err = io.Copy(hash, r)
	return err == nil && bytes.Equal(hash.Sum(nil), digest)
}

func tarOf(program *io.SectionReader) io.ReadCloser {
	layer, fill := io.Pipe()
	go func() {
		w := tar.NewWriter(fill)
		err := w.WriteHeader(&tar.Header{Name: workspace.Program[1:], Mode: programMode, Size: program.Size()})
		if err == nil {
			_, err = io.Copy(w, program)
		}
		fill.CloseWithError(errors.Join(err, w.Close()))
	}()
	return layer
}

// baseImage returns the ID of the teacher's image, which it pulls if necessary.
func (p *Pool) baseImage(ctx context.Context, e *engine, log io.Writer) (string, error) {
	if found, err := dockerhost.HasImage(ctx, e.Client, p.Image); err != nil {
		return "", err
	} else if !found {
		_, _ = fmt.Fprintf(log, "Pulling %s...\n", p.Image)
		progress, err := e.ImagePull(ctx, p.Image, image.PullOptions{})
		if err == nil {
			err = errors.Join(dockerhost.ReadProgress(progress, func() {}), progress.Close())
		}
		if err != nil {
			return "", fmt.Errorf("pull %s: %w; pull or load it with the docker command, or pass --image", p.Image, err)
		}
	}
	base, err := e.ImageInspect(ctx, p.Image)
	if err == nil && base.Config != nil && len(base.Config.Volumes) > 0 {
		err = fmt.Errorf("the image %s declares volumes (%s), whose size cannot be limited; use one without VOLUME",
			p.Image, strings.Join(slices.Sorted(maps.Keys(base.Config.Volumes)), ", "))
	}
	return base.ID, err
}

var machines = map[string]elf.Machine{"amd64": elf.EM_X86_64, "arm64": elf.EM_AARCH64}

// binaryFor opens the first kuberow that can run in any Linux image of an architecture.
func (p *Pool) binaryFor(arch string) (*os.File, error) {
	paths := p.Binaries
	if runtime.GOOS == "linux" && len(paths) == 0 {
		paths = []string{"/proc/self/exe"} // still this build after an upgrade has replaced the file
	}
	for _, path := range paths {
		program, err := elf.Open(path)
		if err != nil {
			return nil, fmt.Errorf("--linux-binary %s is not a Linux program: %w", path, err)
		}
		dynamic := slices.ContainsFunc(program.Progs, func(p *elf.Prog) bool { return p.Type == elf.PT_INTERP })
		if err := program.Close(); err != nil {
			return nil, err
		}
		if program.Machine == machines[arch] && !dynamic {
			return os.Open(path)
		}
	}
	return nil, fmt.Errorf("the containers need a statically linked kuberow for linux/%s; "+
		"in the checkout that this kuberow was built from, run\n\n"+
		"  go run ./internal/tools/build -platform linux/%[1]s -o bin/kuberow-linux-%[1]s\n\n"+
		"and pass that file to --linux-binary", arch)
}
