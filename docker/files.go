package docker

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"path"
	"strings"

	"github.com/docker/docker/api/types/container"
	"k8s.io/apimachinery/pkg/types"

	"kuberow/controllers/kubelet"
	"kuberow/docker/internal/agent"
	"kuberow/docker/internal/agentlink"
)

// fileSystem gives access to volumes on the engine's side. agent.Files documents the methods; copier is the fallback.
type fileSystem interface {
	WriteVolume(ctx context.Context, dir string, files []agent.File) error
	WriteFile(ctx context.Context, dir string, file agent.File) error
	MakeDir(ctx context.Context, dir string, mode uint32, uid, gid int) error
	SetGroup(ctx context.Context, dir string, gid int) error
	SubPath(ctx context.Context, dir, sub string) (string, error)
	ReadFile(ctx context.Context, dir, name string, limit int64) ([]byte, error)
	Usage(ctx context.Context, dir string) (int64, error)
	Close() error
}

// podFiles is the file system of a sandbox, which mounts the pod's volumes.
type podFiles struct {
	fileSystem
	sandbox container.Summary
	engine  *features
	noAgent bool // this build has none, so there is no cluster DNS either
}

// openPodFiles falls back to copying if the agent is unavailable; ServiceProxy reports why. Close the result.
func (r *Runtime) openPodFiles(ctx context.Context, uid types.UID) (*podFiles, error) {
	sandbox, err := r.findSandbox(ctx, uid)
	if err != nil {
		return nil, err
	}
	engine, err := r.features(ctx)
	if err != nil {
		return nil, err
	}
	files, err := r.link.SandboxFiles(ctx, sandbox.ID)
	if err != nil {
		return &podFiles{copier{r.engine, sandbox.ID}, sandbox, engine, errors.Is(err, agentlink.ErrNoAgent)}, nil
	}
	return &podFiles{fileSystem: files, sandbox: sandbox, engine: engine}, nil
}

// once runs a step unless it has succeeded for this pod before. A marker file makes that hold across server restarts.
func (f *podFiles) once(ctx context.Context, name string, step func() error) error {
	marker := agent.File{Path: "done-" + name, Mode: 0o600}
	if _, err := f.ReadFile(ctx, sandboxOwn, marker.Path, 1); !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	if err := step(); err != nil {
		return err
	}
	return f.WriteFile(ctx, sandboxOwn, marker)
}

func (f *podFiles) project(ctx context.Context, volume string, files []kubelet.File) error {
	converted := make([]agent.File, len(files))
	for i, file := range files {
		converted[i] = agent.File{Path: file.Path, Data: file.Data, Mode: uint32(file.Mode), UID: int(file.User), GID: int(file.Group)}
	}
	return f.WriteVolume(ctx, path.Join(sandboxVolumes, volume), converted)
}

// UpdateFiles writes a new version of a volume of a running pod.
func (r *Runtime) UpdateFiles(ctx context.Context, uid types.UID, volume string, files []kubelet.File) error {
	f, err := r.openPodFiles(ctx, uid)
	if err != nil {
		return err
	}
	defer f.Close()
	return f.project(ctx, volume, files)
}

// VolumeUsage returns the bytes that an emptyDir uses.
func (r *Runtime) VolumeUsage(ctx context.Context, uid types.UID, volume string) (int64, error) {
	f, err := r.openPodFiles(ctx, uid)
	if err != nil {
		return 0, err
	}
	defer f.Close()
	return f.Usage(ctx, path.Join(sandboxVolumes, volume))
}

// messageFile names a container's termination message inside the pod's own volume.
func messageFile(c kubelet.ContainerConfig) string {
	return fmt.Sprintf("message-%s-%d", c.Container.Name, c.Attempt)
}

// Limits of a termination message, as the kubelet's.
const (
	maxMessage      = 4096
	maxMessageLog   = 2048
	maxMessageLines = 80
)

// terminationMessage reads what an exited container left at its
// terminationMessagePath, or the end of its log where the policy says so.
func (r *Runtime) terminationMessage(ctx context.Context, c container.InspectResponse) (string, error) {
	file := c.Config.Labels[labelMessage]
	if file == "" {
		return "", nil
	}
	sandbox, err := r.findSandbox(ctx, types.UID(c.Config.Labels[labelPodUID]))
	if err != nil {
		return "", err
	}
	message, err := r.readOwnFile(ctx, sandbox, file)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return "", err
	}
	if len(message) > 0 || c.Config.Labels[labelMessageLog] == "" || c.State.ExitCode == 0 {
		return string(message), nil
	}
	tail := int64(maxMessageLines)
	log := &strings.Builder{}
	err = r.Logs(ctx, c.ID, kubelet.LogOptions{TailLines: &tail}, log, log)
	return log.String()[max(0, log.Len()-maxMessageLog):], err
}

// readOwnFile prefers the agent, which is much faster, except that it needs a helper container for a stopped sandbox.
func (r *Runtime) readOwnFile(ctx context.Context, sandbox container.Summary, name string) ([]byte, error) {
	if sandbox.State == container.StateRunning {
		if files, err := r.link.SandboxFiles(ctx, sandbox.ID); err == nil {
			defer files.Close()
			if data, err := files.ReadFile(ctx, sandboxOwn, name, maxMessage); err == nil {
				return data, nil
			}
		}
	}
	return copier{r.engine, sandbox.ID}.ReadFile(ctx, sandboxOwn, name, maxMessage)
}
