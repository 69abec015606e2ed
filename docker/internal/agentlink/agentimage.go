package agentlink

import (
	"archive/tar"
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

	"github.com/docker/docker/api/types/image"
	"github.com/docker/docker/client"

	"kuberow/docker/dockerhost"
	"kuberow/docker/internal/agent/embedded"
)

const agentImage = "kuberow.dev/agent"

// Program is the name of the agent's executable in its image.
const Program = "kuberow-agent"

// ErrNoAgent reports that this build has no agent for the engine.
var ErrNoAgent = errors.New("this kuberow binary was built without the Linux agent, which provides Services, DNS, " +
	`NetworkPolicy and port forwarding; install a release binary, or build from source with "make install"`)

// EnsureImage imports the agent for the engine's architecture. The tag is a hash of the executable.
func (l *Link) EnsureImage(ctx context.Context) (string, error) {
	if name := l.image.Load(); name != nil {
		if found, err := dockerhost.HasImage(ctx, l.Engine, *name); found || err != nil {
			return *name, err
		}
	}
	version, err := l.Engine.ServerVersion(ctx)
	if err != nil {
		return "", fmt.Errorf("get the Docker engine's architecture: %w", err)
	}
	program, err := embedded.Agent(version.Arch)
	switch {
	case err == nil:
		return l.importAgent(ctx, bytes.NewReader(program))
	case !errors.Is(err, fs.ErrNotExist):
		return "", fmt.Errorf("read the embedded agent: %w", err)
	case l.Executable != "":
		return l.importExecutable(ctx, l.Executable)
	case runtime.GOOS == "linux" && runtime.GOARCH == version.Arch:
		// Unlike the executable's path, this still works after a rebuild has replaced the file.
		return l.importExecutable(ctx, fmt.Sprintf("/proc/%d/exe", os.Getpid()))
	}
	return "", fmt.Errorf(`the Docker engine's architecture is %s, and %w or "make build AGENT_ARCHS=%[1]s"`,
		version.Arch, ErrNoAgent)
}

func (l *Link) importExecutable(ctx context.Context, path string) (string, error) {
	file, err := os.Open(path)
	if err != nil {
		return "", fmt.Errorf("open the kuberow executable: %w", err)
	}
	defer file.Close()
	libraries, err := sharedLibraries(ctx, file)
	if err != nil {
		return "", fmt.Errorf("find the shared libraries of %s: %w: %w", path, err, ErrNoAgent)
	}
	return l.importAgent(ctx, file, libraries...)
}

func (l *Link) importAgent(ctx context.Context, program io.ReaderAt, libraries ...library) (string, error) {
	hash := sha256.New()
	size, err := io.Copy(hash, io.NewSectionReader(program, 0, math.MaxInt64))
	if err != nil {
		return "", fmt.Errorf("read the agent's executable: %w", err)
	}
	name := fmt.Sprintf("%s:%.6x", agentImage, hash.Sum(nil))
	l.image.Store(&name)
	if found, err := dockerhost.HasImage(ctx, l.Engine, name); found || err != nil {
		return name, err
	}
	return name, ImportProgram(ctx, l.Engine, name, Program, io.NewSectionReader(program, 0, size), size, libraries...)
}

// ImportProgram makes an image from nothing: one executable and its libraries. The layer
// goes to the engine as it is read, since the program may be large.
func ImportProgram(
	ctx context.Context, engine *client.Client, name, file string, program io.Reader, size int64, libraries ...library,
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
	answer, err := engine.ImageImport(ctx, image.ImportSource{Source: layer, SourceName: "-"}, name,
		image.ImportOptions{Changes: changes, Message: "created by kuberow"})
	if err == nil {
		defer answer.Close()
		err = dockerhost.ReadProgress(answer, func() {})
	}
	if err != nil && !importedMeanwhile(ctx, engine, name) {
		return fmt.Errorf("import image %s: %w", name, err)
	}
	return nil
}

// importedMeanwhile is for the containerd image store, where one of two simultaneous imports of a name may fail.
func importedMeanwhile(ctx context.Context, engine *client.Client, name string) bool {
	found, err := dockerhost.HasImage(ctx, engine, name)
	return err == nil && found
}
