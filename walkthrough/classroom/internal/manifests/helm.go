package manifests

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"time"

	"kuberow/internal/base/process"
	"kuberow/internal/base/version"
)

// A chart is untrusted, and Helm follows links and a schema's references. So it gets a copy of the files that were
// read, no schema validation, and none of the user's environment, plugins or credentials.

// The limits of one run of Helm.
const (
	helmTimeout   = 30 * time.Second
	helmMemoryKiB = 1 << 20
	maxHelmOutput = 16 << 20
)

// Helm is the program that renders charts.
type Helm struct {
	Path    string
	Version string
}

// A chartError is Helm's message about a mistake in a chart.
type chartError string

func (e chartError) Error() string { return string(e) }

// FindHelm looks in the PATH. It renders an empty chart, so that no student is blamed for a Helm that does not work.
func FindHelm(ctx context.Context, tempDir string) (h Helm, err error) {
	if h.Path, err = exec.LookPath("helm"); err != nil {
		return h, fmt.Errorf("the lab grades a chart, so install Helm 3.16 or later: %w", err)
	}
	empty := map[string][]byte{chartFile: []byte("{apiVersion: v2, name: empty, version: 1.0.0}")}
	if _, err := h.template(ctx, empty, "empty", "", tempDir); err != nil {
		return h, fmt.Errorf("%s must be Helm 3.16 or later, and work without environment variables: %w", h.Path, err)
	}
	output, err := h.run(ctx, tempDir, "version")
	h.Version = string(output)
	return h, err
}

func (h Helm) template(
	ctx context.Context, files map[string][]byte, release, namespace, tempDir string,
) ([]byte, error) {
	home, err := os.MkdirTemp(tempDir, "helm-")
	if err != nil {
		return nil, fmt.Errorf("copy the chart: %w", err)
	}
	defer func() { _ = os.RemoveAll(home) }()
	if err := writeFiles(filepath.Join(home, "chart"), files); err != nil {
		return nil, fmt.Errorf("copy the chart: %w", err)
	}
	return h.run(ctx, home, "template", release, "./chart", "--namespace", cmp.Or(namespace, "default"),
		"--kube-version", version.Kubernetes, "--skip-schema-validation", "--skip-tests", "--include-crds")
}

func (h Helm) run(ctx context.Context, home string, args ...string) ([]byte, error) {
	ctx, cancel := context.WithTimeoutCause(ctx, helmTimeout, fmt.Errorf("its chart exceeds the limit of %s", helmTimeout))
	defer cancel()
	ctx, stop := context.WithCancelCause(ctx)
	defer stop(nil)
	cmd := exec.Command(h.Path, args...)
	if runtime.GOOS == "linux" { // elsewhere, this limit does not apply to the mappings that hold Go's heap
		script := fmt.Sprintf(`ulimit -c 0; ulimit -d %d; exec "$0" "$@"`, helmMemoryKiB)
		cmd = exec.Command("/bin/sh", append([]string{"-c", script, h.Path}, args...)...)
	}
	stdout := &limitedOutput{stop: stop}
	stderr := &limitedOutput{stop: stop}
	cmd.Dir = home
	cmd.Env = []string{"HOME=" + home, "USERPROFILE=" + home, "APPDATA=" + home}
	cmd.Stdout = stdout
	cmd.Stderr = stderr
	err := process.Run(ctx, cmd, process.Options{Detached: true})
	message := strings.TrimSpace(strings.ReplaceAll(stderr.text.String(), home+string(filepath.Separator), ""))
	exit, hasExited := errors.AsType[*exec.ExitError](err)
	switch {
	case ctx.Err() != nil:
		return nil, context.Cause(ctx)
	case hasExited && exit.ExitCode() == 1:
		message, _, _ = strings.Cut(message, "\n\nUse --debug")
		return nil, chartError(strings.Join(strings.Fields(strings.TrimPrefix(message, "Error: ")), " "))
	case err != nil:
		first, _, _ := strings.Cut(message, "\n")
		return nil, fmt.Errorf("helm failed (%w), perhaps at its limit of %d MiB: %s", err, helmMemoryKiB>>10, first)
	}
	return stdout.text.Bytes(), nil
}

// A limitedOutput stops a command that writes too much.
type limitedOutput struct {
	text bytes.Buffer
	stop context.CancelCauseFunc
}

func (o *limitedOutput) Write(data []byte) (int, error) {
	if o.text.Len()+len(data) > maxHelmOutput {
		err := fmt.Errorf("its chart exceeds the limit of %d MiB of output", maxHelmOutput>>20)
		o.stop(err)
		return 0, err
	}
	return o.text.Write(data)
}
