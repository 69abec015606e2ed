package crossings

import (
	"context"
	"io"
	"net"
	"runtime"
	"sync"
	"testing"

	dockerclient "github.com/docker/docker/client"

	"kuberow/docker/dockertest"
	"kuberow/server/feature"
	"kuberow/test/images"
)

const engineSocket = "engine.sock"

// An engine forwards the run's socket to Docker, so that one run can lose the engine while others use it.
type engine struct {
	disconnect func() // nil while the engine is missing
}

func engineAnswers(t *testing.T) bool { return runtime.GOOS == "linux" && dockertest.Answers(t) }

var loadImage = sync.OnceValue(func() error { return images.BusyBox().Load(context.Background()) })

func (r *run) useEngine() {
	r.must(loadImage())
	r.image = images.BusyBox().Reference()
	r.engine = &engine{}
	r.connectEngine()
}

func (r *run) engineMissing() bool { return r.engine != nil && r.engine.disconnect == nil }

func (r *run) connectEngine() {
	docker, err := dockerclient.NewClientWithOpts(dockerclient.FromEnv)
	r.must(err)
	listener, err := net.Listen("unix", r.path(engineSocket))
	r.must(err)
	ctx, cancel := context.WithCancel(context.Background())
	r.engine.disconnect = func() {
		_ = listener.Close()
		cancel()
	}
	go func() {
		for {
			conn, err := listener.Accept()
			if err != nil {
				return
			}
			go forward(ctx, conn, docker.Dialer())
		}
	}()
}

func (r *run) disconnectEngine() {
	r.engine.disconnect()
	r.engine.disconnect = nil
}

// forward copies in both directions until the engine closes the connection, or ctx ends.
func forward(ctx context.Context, client net.Conn, dial func(context.Context) (net.Conn, error)) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	context.AfterFunc(ctx, func() { _ = client.Close() })
	docker, err := dial(ctx)
	if err != nil {
		return
	}
	context.AfterFunc(ctx, func() { _ = docker.Close() })
	go func() {
		_, _ = io.Copy(docker, client)
		if half, ok := docker.(interface{ CloseWrite() error }); ok {
			_ = half.CloseWrite()
		}
	}()
	_, _ = io.Copy(client, docker)
}

// leaveEngine removes the containers of a stopped cluster that another one replaces.
func (r *run) leaveEngine(dir string) {
	if r.has(feature.Docker) {
		r.kuberow("down", "--volumes", "--data-dir", dir)
	}
}

func (r *run) removeFromEngine() {
	if r.engineMissing() {
		r.connectEngine()
	}
	defer r.disconnectEngine()
	r.leaveEngine(r.members[0].dir)
}

var (
	engineGoesMissing = event{
		name: "the engine goes missing", weight: 4,
		possible: func(r *run) bool { return r.has(feature.Docker) && !r.engineMissing() },
		happen:   (*run).disconnectEngine,
	}
	engineReturns = event{
		name: "the engine returns", weight: 4,
		possible: (*run).engineMissing,
		happen:   (*run).connectEngine,
	}
)
