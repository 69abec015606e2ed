package docker

import (
	"bytes"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"math"
	"os"
	"runtime"

	"kuberow/docker/internal/agent/embedded"
)

const (
	agentImage   = "kuberow.dev/agent"
	agentProgram = "kuberow-agent"
)

var errNoAgent = errors.New("this kuberow binary was built without the Linux agent, which provides Services, DNS, " +
	`NetworkPolicy and port forwarding; install a release binary, or build from source with "make install"`)

// ensureAgentImage imports the agent for the engine's architecture. The tag is a hash of the executable.
func (r *Runtime) ensureAgentImage(ctx context.Context) (string, error) {
	if name := r.link.image.Load(); name != nil {
		if found, err := r.present(ctx, *name); found || err != nil {
			return *name, err
		}
	}
	version, err := r.engine.ServerVersion(ctx)
	if err != nil {
		return "", fmt.Errorf("get the Docker engine's architecture: %w", err)
	}
	program, err := embedded.Agent(version.Arch)
	switch {
	case err == nil:
		return r.importAgent(ctx, bytes.NewReader(program))
	case !errors.Is(err, fs.ErrNotExist):
		return "", fmt.Errorf("read the embedded agent: %w", err)
	case r.Program != "":
		return r.importExecutable(ctx, r.Program)
	case runtime.GOOS == "linux" && runtime.GOARCH == version.Arch:
		// Unlike the executable's path, this still works after a rebuild has replaced the file.
		return r.importExecutable(ctx, fmt.Sprintf("/proc/%d/exe", os.Getpid()))
	}
	return "", errNoAgent
}

func (r *Runtime) importExecutable(ctx context.Context, path string) (string, error) {
	file, err := os.Open(path)
	if err != nil {
		return "", fmt.Errorf("open the kuberow executable: %w", err)
	}
	defer file.Close()
	libraries, err := sharedLibraries(ctx, file)
	if err != nil {
		return "", fmt.Errorf("find the shared libraries of %s: %w: %w", path, err, errNoAgent)
	}
	return r.importAgent(ctx, file, libraries...)
}

func (r *Runtime) importAgent(ctx context.Context, program io.ReaderAt, libraries ...library) (string, error) {
	hash := sha256.New()
	size, err := io.Copy(hash, io.NewSectionReader(program, 0, math.MaxInt64))
	if err != nil {
		return "", fmt.Errorf("read the agent's executable: %w", err)
	}
	name := fmt.Sprintf("%s:%.6x", agentImage, hash.Sum(nil))
	r.link.image.Store(&name)
	if found, err := r.present(ctx, name); found || err != nil {
		return name, err
	}
	return name, r.importProgram(ctx, name, agentProgram, io.NewSectionReader(program, 0, size), size, libraries...)
}
