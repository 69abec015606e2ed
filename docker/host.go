package docker

import (
	"context"
	"fmt"

	corev1 "k8s.io/api/core/v1"
)

// DescribeHost describes the engine's machine, which on macOS and Windows is a virtual one.
func (r *Runtime) DescribeHost(ctx context.Context) (corev1.NodeSystemInfo, error) {
	info, err := r.engine.Info(ctx)
	if err != nil {
		return corev1.NodeSystemInfo{}, fmt.Errorf("describe the Docker engine: %w", err)
	}
	architecture := info.Architecture
	switch architecture {
	case "x86_64":
		architecture = "amd64"
	case "aarch64":
		architecture = "arm64"
	}
	return corev1.NodeSystemInfo{
		MachineID: info.ID, SystemUUID: info.ID, KernelVersion: info.KernelVersion, OSImage: info.OperatingSystem,
		Architecture: architecture,
	}, nil
}
