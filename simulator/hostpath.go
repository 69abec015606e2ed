package simulator

import (
	"fmt"
	"io/fs"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/utils/ptr"

	"kuberow/internal/model/podspec"
	"kuberow/simulator/internal/vfs"
)

// A simulated node lacks most files of a real one, and a mount creates an empty file or directory in place of a missing
// one. So an empty directory may stand for any path, and a file for a socket or device.

// CheckHostPathType returns upstream's error if a path on the pod's node certainly has the wrong type.
// A pod that has a sandbox has passed the check before.
func (r *Runtime) CheckHostPathType(pod *corev1.Pod, source *corev1.HostPathVolumeSource) (err error) {
	want, isChecked := podspec.HostPathTypes[ptr.Deref(source.Type, corev1.HostPathUnset)]
	if !isChecked || r.config.KeepReady {
		return nil
	}
	r.kernel.Do(func() {
		if r.pods[pod.UID] == nil && hasWrongType(r.nodeFiles(pod.Spec.NodeName), source.Path, want.Mode) {
			err = want.Mismatch(source.Path)
		}
	})
	return err
}

func hasWrongType(files *vfs.FS, name string, want fs.FileMode) bool {
	if want.IsDir() {
		info, err := files.Stat(name)
		return err == nil && !info.IsDir()
	}
	entries, _ := files.ReadDir(name) // only a directory has any
	return len(entries) > 0
}

// nodeFiles returns the files that a hostPath can name.
func (r *Runtime) nodeFiles(node string) *vfs.FS {
	if m := r.machines[node]; m != nil {
		return m.FS
	}
	return vfs.New(vfs.User{}, r.kernel.Now, vfs.Mount{Path: "/", Volume: r.storedVolume(nodePrefix + node)})
}

// reportAssumedType warns about a directory that is mounted although the volume requires another type.
func (c *container) reportAssumedType(name string, kind corev1.HostPathType) {
	if want, isChecked := podspec.HostPathTypes[kind]; isChecked && !want.Mode.IsDir() {
		c.notSimulated("the node's operating system",
			fmt.Sprintf("hostPath %s is assumed to have the type %s, but is a directory", name, kind))
	}
}
