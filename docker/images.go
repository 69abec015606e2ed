package docker

import (
	"archive/tar"
	"bytes"
	"cmp"
	"context"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"io"
	"strings"

	"github.com/docker/docker/api/types/image"
	"github.com/docker/docker/api/types/registry"
	"github.com/docker/docker/errdefs"
	corev1 "k8s.io/api/core/v1"
	utilerrors "k8s.io/apimachinery/pkg/util/errors"

	"kuberow/controllers/kubelet"
)

// Images made from this very binary; nothing is pulled for the cluster itself.
const (
	pauseImage = "kuberow.dev/pause:1"
)

// ImagePresent asks the engine without pulling.
func (r *Runtime) ImagePresent(ctx context.Context, _ *corev1.Pod, name string) (bool, error) {
	return r.present(ctx, name)
}

func (r *Runtime) present(ctx context.Context, name string) (bool, error) {
	_, err := r.engine.ImageInspect(ctx, name)
	if errdefs.IsNotFound(err) {
		return false, nil
	}
	if err != nil {
		return false, fmt.Errorf("inspect image %s: %w", name, err)
	}
	return true, nil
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
		return kubelet.Image{}, fmt.Errorf("pull image %s: %w", name, utilerrors.NewAggregate(failures))
	}
	found, err := r.engine.ImageInspect(ctx, name)
	if err != nil {
		return kubelet.Image{}, fmt.Errorf("inspect image %s after the pull: %w", name, err)
	}
	return kubelet.Image{ID: found.ID, Size: found.Size}, nil
}

// pull reads the progress to its end: an error may come in the middle of it.
func (r *Runtime) pull(ctx context.Context, name, token string) error {
	progress, err := r.engine.ImagePull(ctx, name, image.PullOptions{RegistryAuth: token})
	if err != nil {
		return err
	}
	defer progress.Close()
	lines := json.NewDecoder(progress)
	for {
		var line struct {
			Error  string                   `json:"error"`
			Detail struct{ Message string } `json:"errorDetail"`
		}
		if err := lines.Decode(&line); err == io.EOF {
			return nil
		} else if err != nil {
			return err
		}
		if message := cmp.Or(line.Detail.Message, line.Error); message != "" {
			return fmt.Errorf("%s", message)
		}
	}
}

// ensurePause imports the sandbox's image for the engine's architecture.
func (r *Runtime) ensurePause(ctx context.Context) (string, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.pauseID != "" {
		return r.pauseID, nil
	}
	if there, err := r.present(ctx, pauseImage); err != nil {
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
		if err := r.importProgram(ctx, pauseImage, "pause", bytes.NewReader(program), int64(len(program))); err != nil {
			return "", err
		}
	}
	r.pauseID = pauseImage
	return r.pauseID, nil
}

// importProgram makes an image from nothing: one executable and its libraries. The layer
// goes to the engine as it is read, since the program may be large.
func (r *Runtime) importProgram(
	ctx context.Context, name, file string, program io.Reader, size int64, libraries ...library,
) error {
	changes := []string{`ENTRYPOINT ["/` + file + `"]`}
	if len(libraries) > 0 {
		changes = append(changes, "ENV LD_LIBRARY_PATH="+libraryDir)
	}
	layer, fill := io.Pipe()
	go func() {
		w := tar.NewWriter(fill)
		err := w.WriteHeader(&tar.Header{Name: file, Mode: 0o755, Size: size, Typeflag: tar.TypeReg})
		if err == nil {
			_, err = io.Copy(w, program)
		}
		if err == nil {
			err = writeLibraries(w, libraries)
		}
		if err == nil {
			err = w.Close()
		}
		fill.CloseWithError(err) // nil is the end of the layer
	}()
	defer layer.Close() // the writer ends when the engine refused
	answer, err := r.engine.ImageImport(ctx, image.ImportSource{Source: layer, SourceName: "-"}, name,
		image.ImportOptions{Changes: changes, Message: "created by kuberow"})
	if err != nil {
		return fmt.Errorf("import image %s: %w", name, err)
	}
	defer answer.Close()
	said, err := io.ReadAll(answer)
	if err != nil {
		return fmt.Errorf("import image %s: %w", name, err)
	}
	if strings.Contains(string(said), `"error"`) {
		return fmt.Errorf("import image %s: the engine reported %s", name, said)
	}
	return nil
}
