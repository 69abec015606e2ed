// Package testbed builds several machines on one Linux host, so that tests can join stock kubelets to a control plane.
// It needs root, the Debian packages in .ci/install, and a directory with upstream's programs.
//
// A machine is a set of namespaces and cgroups. Its root is a tmpfs with the host's /usr mounted read-only. Machines
// share a bridge with the calling process, which also serves their images. There is no route out.
//
// The host's settings stay unchanged: /sys and the global part of /proc/sys are read-only, and the container runtime
// rejects privileged containers. kube-proxy therefore runs as a process instead of a pod.
//
// A program calls Isolate, then New, and then either adds machines itself or starts a Cluster.
package testbed
