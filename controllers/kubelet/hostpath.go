package kubelet

import (
	"context"
	"errors"
	"io/fs"
	"os"

	corev1 "k8s.io/api/core/v1"

	"kuberow/internal/hostpath"
)

// hostPath checks or creates a path on the machine that runs the containers.
func (k *Kubelet) hostPath(ctx context.Context, s *corev1.HostPathVolumeSource) (Mount, error) {
	m := Mount{HostPath: s.Path}
	if s.Type == nil || *s.Type == corev1.HostPathUnset || k.sim != nil { // a simulated node has its own files
		return m, nil
	}
	if host, ok := k.Runtime.(Host); ok {
		return m, host.CheckHostPath(ctx, s.Path, *s.Type)
	}
	mode, err := statOrCreate(s.Path, *s.Type)
	want := hostpath.Types[*s.Type]
	if errors.Is(err, fs.ErrNotExist) || err == nil && mode.Type() != want.Mode {
		err = want.Mismatch(s.Path)
	}
	return m, err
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
