package kubelet

import (
	"context"
	"errors"
	"io/fs"
	"os"

	corev1 "k8s.io/api/core/v1"

	"kuberow/internal/hostpath"
)

// checkHostPath checks or creates a path on the machine that runs the containers.
func (k blocking) checkHostPath(ctx context.Context, s *corev1.HostPathVolumeSource) error {
	if s.Type == nil || *s.Type == corev1.HostPathUnset {
		return nil
	}
	if host, ok := k.Runtime.(Host); ok {
		return host.CheckHostPath(ctx, s.Path, *s.Type)
	}
	mode, err := statOrCreate(s.Path, *s.Type)
	want := hostpath.Types[*s.Type]
	if errors.Is(err, fs.ErrNotExist) || err == nil && mode.Type() != want.Mode {
		err = want.Mismatch(s.Path)
	}
	return err
}

// statOrCreate returns the mode of a path on this machine.
func statOrCreate(path string, kind corev1.HostPathType) (fs.FileMode, error) {
	info, err := os.Stat(path)
	switch {
	case err == nil:
		return info.Mode(), nil
	case errors.Is(err, fs.ErrNotExist) && kind == corev1.HostPathDirectoryOrCreate:
		return fs.ModeDir, os.MkdirAll(path, 0o755)
	case errors.Is(err, fs.ErrNotExist) && kind == corev1.HostPathFileOrCreate:
		return 0, os.WriteFile(path, nil, 0o644)
	}
	return 0, err
}
