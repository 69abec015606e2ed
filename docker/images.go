package docker

import (
	"bytes"
	"cmp"
	"context"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"regexp"
	"time"

	"github.com/distribution/reference"
	"github.com/docker/docker/api/types/container"
	"github.com/docker/docker/api/types/image"
	"github.com/docker/docker/api/types/registry"
	corev1 "k8s.io/api/core/v1"
	utilerrors "k8s.io/apimachinery/pkg/util/errors"

	"kuberow/controllers/kubelet"
	"kuberow/docker/dockerhost"
	"kuberow/docker/internal/agentlink"
)

// pauseImage is generated, so that the cluster itself pulls nothing.
const pauseImage = "kuberow.dev/pause:1"

// ImagePresent asks the engine without pulling.
func (r *Runtime) ImagePresent(ctx context.Context, _ *corev1.Pod, name string) (bool, error) {
	return dockerhost.HasImage(ctx, r.engine, name)
}

// PullImage tries the credentials in order, and pulls anonymously only if there are none. The engine sends them to
// the image's registry, so the caller must pass only those meant for it.
func (r *Runtime) PullImage(ctx context.Context, _ *corev1.Pod, name string, auths []kubelet.RegistryAuth) (kubelet.Image, error) {
	var tokens []string
	for _, a := range auths {
		b, err := json.Marshal(registry.AuthConfig{Username: a.Username, Password: a.Password, ServerAddress: a.Registry})
		if err != nil {
			return kubelet.Image{}, fmt.Errorf("encode the credentials of %s: %w", a.Registry, err)
		}
		tokens = append(tokens, base64.URLEncoding.EncodeToString(b))
	}
	if len(tokens) == 0 {
		tokens = []string{""}
	}
	var failures []error
	for _, token := range tokens {
		err := r.pull(ctx, name, token)
		if err == nil {
			break
		}
		failures = append(failures, err)
	}
	if len(failures) == len(tokens) {
		err := fmt.Errorf("pull image %s: %w", name, utilerrors.NewAggregate(failures))
		return kubelet.Image{}, r.offerSimulation(ctx, name, err)
	}
	found, err := r.engine.ImageInspect(ctx, name)
	if err != nil {
		return kubelet.Image{}, fmt.Errorf("inspect image %s after the pull: %w", name, err)
	}
	return kubelet.Image{ID: found.ID, Size: found.Size}, nil
}

// registryUnavailable matches the failures of a pull that say nothing about the image. Engines report them as text.
var registryUnavailable = regexp.MustCompile(`dial (tcp|udp)|read tcp|proxyconnect|Client\.Timeout|handshake timeout|` +
	`deadline exceeded|x509: |toomanyrequests|Too Many Requests|Service Unavailable|Bad Gateway|no progress for|` +
	`": (EOF|Forbidden|Proxy Authentication)`)

// offerSimulation adds a remedy to the error of a pull if the registry is unavailable. It also logs the first such
// error, because the user's other terminal may be blocked in kubectl wait. tables/image_problems.sql quotes the remedy.
func (r *Runtime) offerSimulation(ctx context.Context, name string, pullErr error) error {
	if !registryUnavailable.MatchString(pullErr.Error()) {
		return pullErr
	}
	if present, err := dockerhost.HasImage(ctx, r.engine, name); present || err != nil {
		return pullErr // the kubelet explains the pull policy, or the engine itself is down
	}
	remedy := "restart with kuberow serve --container-runtime=simulated"
	if r.Nodes.Separate() {
		remedy = "start a new cluster with --container-runtime=simulated"
	}
	advice := "the registry is unavailable; to continue without it, " + remedy
	r.offline.Do(func() { r.Logger.Warn("Docker cannot pull "+name+": "+advice, "error", pullErr) })
	return fmt.Errorf("%w; %s", pullErr, advice)
}

// stallTimeout is how long a pull may go without progress. A slow download has no deadline.
const stallTimeout = 5 * time.Minute

func (r *Runtime) pull(ctx context.Context, name, token string) error {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	stalled := time.AfterFunc(stallTimeout, func() { cancel(fmt.Errorf("no progress for %s", stallTimeout)) })
	defer stalled.Stop()
	progress, err := r.engine.ImagePull(ctx, name, image.PullOptions{RegistryAuth: token})
	if err == nil {
		defer progress.Close()
		err = dockerhost.ReadProgress(progress, func() { stalled.Reset(stallTimeout) })
	}
	return cmp.Or(context.Cause(ctx), err)
}

// ensurePause imports the sandbox's image for the engine's architecture. It checks every time, because a prune may
// have removed the image.
func (r *Runtime) ensurePause(ctx context.Context) (string, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if there, err := dockerhost.HasImage(ctx, r.engine, pauseImage); err != nil {
		return "", err
	} else if !there {
		info, err := r.engine.Info(ctx)
		if err != nil {
			return "", fmt.Errorf("get the Docker engine's architecture: %w", err)
		}
		program, err := pauseELF(info.Architecture)
		if err != nil {
			return "", err
		}
		size := int64(len(program))
		return pauseImage, agentlink.ImportProgram(ctx, r.engine, pauseImage, "pause", bytes.NewReader(program), size)
	}
	return pauseImage, nil
}

// imageID returns the repository digest of a container's image, or the local ID if the image was never pulled.
func (r *Runtime) imageID(ctx context.Context, c container.InspectResponse) string {
	if id, ok := r.imageIDs.Load(c.ID); ok {
		return id.(string)
	}
	id := idPrefix + c.Image
	found, err := r.engine.ImageInspect(ctx, c.Image)
	if err != nil {
		return id
	}
	if name, err := reference.ParseNormalizedNamed(c.Config.Image); err == nil {
		for _, text := range found.RepoDigests {
			if digest, err := reference.ParseNormalizedNamed(text); err == nil && digest.Name() == name.Name() {
				id = digest.String()
			}
		}
	}
	r.imageIDs.Store(c.ID, id)
	return id
}
