package kubelet

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"

	corev1 "k8s.io/api/core/v1"
)

var hostPathKinds = map[corev1.HostPathType]struct {
	name string
	mode fs.FileMode
}{
	corev1.HostPathDirectoryOrCreate: {"directory", fs.ModeDir},
	corev1.HostPathDirectory:         {"directory", fs.ModeDir},
	corev1.HostPathFileOrCreate:      {"file", 0},
	corev1.HostPathFile:              {"file", 0},
	corev1.HostPathSocket:            {"socket file", fs.ModeSocket},
	corev1.HostPathCharDev:           {"character device", fs.ModeDevice | fs.ModeCharDevice},
	corev1.HostPathBlockDev:          {"block device", fs.ModeDevice},
}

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
	want := hostPathKinds[*s.Type]
	if errors.Is(err, fs.ErrNotExist) || err == nil && mode.Type() != want.mode {
		err = fmt.Errorf("hostPath type check failed: %s is not a %s", s.Path, want.name)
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
