package docker

import (
	"context"
	"fmt"
	"path"
	"slices"

	corev1 "k8s.io/api/core/v1"

	"kuberow/controllers/kubelet"
)

// SharedNodeWarnings returns a message for each way in which a pod uses the engine's machine in place of its node.
// The rules in tables/crash_problems.sql and tables/config_problems.sql give the same advice.
func (r *Runtime) SharedNodeWarnings(pod *corev1.Pod, volumes []kubelet.Mount) (warnings []string) {
	if r.Nodes.Separate() {
		return nil
	}
	warn := func(what, remedy string) {
		warnings = append(warnings, what+". A new cluster with --separate-nodes gives each node its own "+remedy+".")
	}
	const machine = "the real machine that runs Docker, which all nodes share"
	for _, m := range volumes {
		switch {
		case m.HostPath == "" || isEnginePath(m.HostPath):
		case isLogDirectory(m.HostPath):
			warn(fmt.Sprintf("The log directory %s is that of %s, and has no logs of pods", m.HostPath, machine),
				"disk, with its pods' logs")
		default:
			warn(fmt.Sprintf("The path %s is on %s", m.HostPath, machine), "disk")
		}
	}
	if pod.Spec.HostNetwork {
		warn("hostNetwork is the network of "+machine+", so only one pod can listen on a port", "address and ports")
	}
	if len(hostPortsOf(pod)) > 0 {
		warn("A hostPort is opened on "+machine+", so only one pod receives its traffic", "address and ports")
	}
	return slices.Compact(warnings)
}

// isGuarded reports whether a hostPath has the user's own files, although the user has not chosen to share them.
func (r *Runtime) isGuarded(hostPath string) bool {
	return r.Guarded && hostPath != "" && !isEnginePath(hostPath)
}

func refuseWriting(hostPath string) error {
	return fmt.Errorf("the hostPath %s is on the real machine that runs Docker, because the nodes cannot be "+
		"separate; to let pods write there, restart the server with --separate-nodes=false", hostPath)
}

// checkGuardedPath is CheckHostPath, except that it creates nothing.
func (r *Runtime) checkGuardedPath(ctx context.Context, name string, kind corev1.HostPathType) error {
	existing, creates := map[corev1.HostPathType]corev1.HostPathType{
		corev1.HostPathDirectoryOrCreate: corev1.HostPathDirectory, corev1.HostPathFileOrCreate: corev1.HostPathFile,
	}[kind]
	if !creates {
		return r.CheckHostPath(ctx, name, kind)
	}
	if err := r.CheckHostPath(ctx, name, existing); err != nil {
		return fmt.Errorf("%w: %w", refuseWriting(name), err)
	}
	return nil
}

// homes are where users keep their source, as an engine on Linux, macOS or Windows names it.
var homes = []string{"/home", "/root", "/Users", "/mnt/c", "/host_mnt", "/run/desktop/mnt/host"}

// SeparateNodeWarnings returns a message for each path on a separate node that was likely meant for the user's machine.
func (r *Runtime) SeparateNodeWarnings(volumes []kubelet.Mount) (warnings []string) {
	for _, m := range volumes {
		isInHome := slices.ContainsFunc(homes, func(dir string) bool { return isWithin(m.HostPath, dir) })
		if isInHome && r.isOnDisk(m.HostPath) {
			warnings = append(warnings, fmt.Sprintf("The path %s is on the node's own disk, and has none of your "+
				"machine's files. Build them into the image, or use a cluster with --separate-nodes=false.", m.HostPath))
		}
	}
	return slices.Compact(warnings)
}

// isLogDirectory recognizes the paths that log collectors mount.
func isLogDirectory(name string) bool {
	return path.Clean(name) == "/var/log" || isWithin(name, podLogs) || isWithin(name, containerLogs)
}
