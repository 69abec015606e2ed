package engine

import (
	"bytes"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/docker/docker/api/types/container"
	"github.com/docker/docker/pkg/stdcopy"

	"kuberow/internal/base/screen"
	"kuberow/walkthrough/classroom/hub/workspace"
)

// attachTimeout is generous, because a whole class may be starting at once.
const attachTimeout = time.Minute

// Container is a student's container, and the connection to it.
type Container struct {
	*workspace.Client
	Name string
}

func (p *Pool) newName(role string) string {
	return p.prefix() + "-" + role + "-" + strings.ToLower(rand.Text()[:6])
}

// settings confine a student.
func (p *Pool) settings(image string, student int64) (*container.Config, *container.HostConfig) {
	// The kernel counts signals, pipes and inotify instances per user, so each student is a different one.
	// The IDs fit the 65,536 of a user namespace.
	user := 20_000 + student%40_000
	tmpfs := func(size int64) string { return fmt.Sprintf("rw,exec,nosuid,nodev,mode=1777,size=%d", size) }
	config := &container.Config{
		Image: image, Entrypoint: []string{workspace.Program}, Cmd: []string{"class", "workspace"},
		User: fmt.Sprintf("%d:%[1]d", user), Hostname: "kuberow", WorkingDir: "/",
		Env:    []string{"HOME=" + workspace.Home, "USER=student", "TERM=xterm-256color", "LANG=C.UTF-8"},
		Labels: map[string]string{labelClass: p.class}, Healthcheck: &container.HealthConfig{Test: []string{"NONE"}},
		OpenStdin: true, StopSignal: "SIGTERM", StopTimeout: new(stopSeconds),
	}
	return config, &container.HostConfig{
		NetworkMode: "none", IpcMode: "private", ReadonlyRootfs: true, Runtime: p.Runtime,
		CapDrop: []string{"ALL"}, SecurityOpt: []string{"no-new-privileges"},
		Tmpfs:   map[string]string{workspace.Home: tmpfs(p.Limits.Disk), "/tmp": tmpfs(p.Limits.Temporary())},
		ShmSize: 1 << 20, AutoRemove: true, Init: new(false),
		LogConfig: container.LogConfig{Type: "none"}, // the output would fill the engine's disk
		Resources: container.Resources{
			Memory: p.Limits.Memory, MemorySwap: p.Limits.Memory, PidsLimit: new(p.Limits.Processes),
			CPUPeriod: workspace.CPUPeriod, CPUQuota: p.Limits.Quota(),
			Ulimits: []*container.Ulimit{
				{Name: "core"}, {Name: "nofile", Soft: 1024, Hard: 1024},
				// For runtimes whose processes the cgroup does not see. Other classes share the user ID.
				{Name: "nproc", Soft: 8 * p.Limits.Processes, Hard: 8 * p.Limits.Processes},
			},
		},
	}
}

// startOn returns a container that has confirmed its limits, and in which no student's code has run yet.
func (p *Pool) startOn(ctx context.Context, e *engine, name string, student int64) (*Container, error) {
	config, host := p.settings(e.image, student)
	if _, err := e.ContainerCreate(ctx, config, host, nil, nil, name); err != nil {
		return nil, fmt.Errorf("create a container: %w", err)
	}
	c, err := attach(ctx, e, name, true)
	if err == nil {
		visible := p.Limits
		if p.Runtime != "" { // gVisor and Kata hide the cgroup that limits them; checkSupport must do
			visible.Memory = 0
		}
		if err = c.Post(ctx, "/check", visible); err != nil {
			c.Close()
			err = fmt.Errorf("the container is unsuitable: %w", err)
		}
	}
	if err != nil {
		return nil, errors.Join(err, e.remove(ctx, name))
	}
	return c, nil
}

// attach connects to a container's standard streams, and then starts it if asked to.
func attach(ctx context.Context, e *engine, name string, start bool) (*Container, error) {
	ctx, cancel := context.WithTimeout(ctx, attachTimeout)
	defer cancel()
	options := container.AttachOptions{Stream: true, Stdin: true, Stdout: true, Stderr: start}
	stream, err := e.ContainerAttach(ctx, name, options)
	if err != nil && start { // Podman prepares the container here, but only starting it tells why that failed
		if cause := e.ContainerStart(ctx, name, container.StartOptions{}); cause != nil {
			err = cause
		}
	}
	if err != nil {
		return nil, fmt.Errorf("attach to a container: %w", err)
	}
	stdout, fill := io.Pipe()
	detach := func() {
		stream.Close()
		_ = stdout.Close()
	}
	stderr := &head{}
	copied := make(chan struct{})
	go func() {
		defer close(copied)
		_, err := stdcopy.StdCopy(fill, stderr, stream.Reader)
		fill.CloseWithError(err)
	}()
	if start {
		if err := e.ContainerStart(ctx, name, container.StartOptions{}); err != nil {
			detach()
			return nil, fmt.Errorf("start a container: %w", err)
		}
	}
	client, err := workspace.Connect(ctx, stdout, stream.Conn, detach)
	if err != nil {
		<-copied
		return nil, fmt.Errorf("%w: %s", err, screen.Plain(strings.Join(strings.Fields(stderr.String()), " ")))
	}
	return &Container{client, name}, nil
}

// head keeps the start of a container's standard error. More than a crash report there breaks the connection.
type head struct {
	bytes.Buffer
	total int
}

func (h *head) Write(p []byte) (int, error) {
	if h.total += len(p); h.total > 1<<20 {
		return 0, errors.New("the container floods its standard error")
	}
	h.Buffer.Write(p[:min(len(p), 1000-h.Len())])
	return len(p), nil
}
