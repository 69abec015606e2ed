package kubelet

import (
	"cmp"
	"context"
	"fmt"
	"path"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	volumehelper "k8s.io/component-helpers/storage/volume"
	"k8s.io/utils/ptr"

	"kuberow/controllers/internal/reconcile"
	"kuberow/controllers/internal/volume"
)

// What each kind of volume resolves to: a directory of the host, an emptyDir of
// the runtime, or files with their content.

// resolveVolume resolves one volume.
func (k *Kubelet) resolveVolume(ctx context.Context, pod *corev1.Pod, v *corev1.Volume, set *volumeSet) (Mount, error) {
	var files fileSet
	var err error
	switch {
	case v.ConfigMap != nil:
		s := v.ConfigMap
		err = k.configMapFiles(ctx, pod, s.Name, s.Items, defaultAccess.with(s.DefaultMode, s.DefaultUser), s.Optional, &files)
	case v.Secret != nil:
		s := v.Secret
		err = k.secretFiles(ctx, pod, s.SecretName, s.Items, defaultAccess.with(s.DefaultMode, s.DefaultUser), s.Optional, &files)
	case v.Projected != nil:
		err = k.projectedFiles(ctx, pod, v, set, &files)
	case v.DownwardAPI != nil:
		err = k.downwardFiles(pod, v.DownwardAPI.Items, defaultAccess.with(v.DownwardAPI.DefaultMode, v.DownwardAPI.DefaultUser), &files)
	case v.EmptyDir != nil:
		return Mount{EmptyDir: v.EmptyDir}, nil
	default:
		return k.driver.externalVolume(ctx, pod, v)
	}
	if err != nil {
		return Mount{}, err
	}
	return Mount{Files: withFSGroup(pod, files.list()), ReadOnly: true}, nil
}

// withFSGroup makes files readable by the pod's fsGroup.
func withFSGroup(pod *corev1.Pod, files []File) []File {
	if sc := pod.Spec.SecurityContext; sc != nil && sc.FSGroup != nil {
		for i := range files {
			files[i].Group = *sc.FSGroup
			files[i].Mode |= 0o440
		}
	}
	return files
}

// volumeType names the source that is set, for a message.
func volumeType(v *corev1.Volume) string {
	switch {
	case v.NFS != nil:
		return "nfs"
	case v.CSI != nil:
		return "csi"
	case v.ISCSI != nil:
		return "iscsi"
	case v.FC != nil:
		return "fc"
	}
	return "of another storage system"
}

// access is a projected file's mode and owner.
type access struct {
	mode int32
	user *int64 // nil means root
}

var defaultAccess = access{mode: 0o644}

// with overrides what a volume or one of its items sets.
func (a access) with(mode *int32, user *int64) access {
	return access{ptr.Deref(mode, a.mode), cmp.Or(user, a.user)}
}

// forCredential keeps a token or certificate that has an owner from other users, whatever the volume's mode is.
func (a access) forCredential(user *int64) access {
	if a = a.with(nil, user); a.user != nil {
		a.mode = 0o600
	}
	return a
}

// fileSet collects files; a later one of the same path wins.
type fileSet map[string]File

func (f *fileSet) add(path string, data []byte, a access) {
	if *f == nil {
		*f = fileSet{}
	}
	(*f)[path] = File{Path: path, Data: data, Mode: a.mode, User: ptr.Deref(a.user, 0)}
}

// list gives the files by path; never nil, which would be no volume of files.
func (f fileSet) list() []File {
	out := make([]File, 0, len(f))
	for _, x := range f {
		out = append(out, x)
	}
	slices.SortFunc(out, func(a, b File) int { return strings.Compare(a.Path, b.Path) })
	return out
}

func (k *Kubelet) configMapFiles(ctx context.Context, pod *corev1.Pod, name string, items []corev1.KeyToPath, a access, optional *bool, into *fileSet) error {
	m, err := k.configMap(ctx, pod.Namespace, name)
	if err != nil {
		return ignoreMissing(err, optional)
	}
	data := make(map[string][]byte, len(m.Data)+len(m.BinaryData))
	for key, v := range m.Data {
		data[key] = k.fileContent(v)
	}
	for key, v := range m.BinaryData {
		data[key] = v
	}
	return addItems(data, items, a, optional, "configmap references non-existent config key: %s", into)
}

// fileContent converts a ConfigMap's value. Every pod mounts the cluster's CA certificate, so they share one copy.
func (k *Kubelet) fileContent(value string) []byte {
	if k.Cluster != nil && value != "" && value == string(k.Cluster.CertificateCA) {
		return k.Cluster.CertificateCA
	}
	return []byte(value)
}

func (k *Kubelet) secretFiles(ctx context.Context, pod *corev1.Pod, name string, items []corev1.KeyToPath, a access, optional *bool, into *fileSet) error {
	s, err := k.secret(ctx, pod.Namespace, name)
	if err != nil {
		return ignoreMissing(err, optional)
	}
	return addItems(s.Data, items, a, optional, "references non-existent secret key: %s", into)
}

// addItems adds all keys, or those of items under their paths.
func addItems(data map[string][]byte, items []corev1.KeyToPath, a access, optional *bool, missing string, into *fileSet) error {
	if len(items) == 0 {
		for key, v := range data {
			into.add(key, v, a)
		}
		return nil
	}
	for _, item := range items {
		v, ok := data[item.Key]
		switch {
		case ok:
			into.add(item.Path, v, a.with(item.Mode, item.User))
		case optional == nil || !*optional:
			return fmt.Errorf(missing, item.Key)
		}
	}
	return nil
}

func (k *Kubelet) downwardFiles(pod *corev1.Pod, items []corev1.DownwardAPIVolumeFile, a access, into *fileSet) error {
	for _, item := range items {
		var value string
		var err error
		switch {
		case item.FieldRef != nil:
			value, err = k.podField(pod, item.FieldRef.FieldPath, nil)
		case item.ResourceFieldRef != nil:
			value, err = k.resourceField(pod, nil, item.ResourceFieldRef)
		}
		if err != nil {
			return err
		}
		into.add(path.Clean(item.Path), []byte(value), a.with(item.Mode, item.User))
	}
	return nil
}

// isBound reports whether a claim can be mounted. The scheduler places a pod as soon as it sees the bind-completed
// annotation, which the binder writes one revision before the phase.
func isBound(pvc *corev1.PersistentVolumeClaim) bool {
	if pvc == nil || pvc.Spec.VolumeName == "" {
		return false
	}
	_, completed := pvc.Annotations[volumehelper.AnnBindCompleted]
	return pvc.Status.Phase == corev1.ClaimBound || completed && pvc.Status.Phase == corev1.ClaimPending
}

// claimedVolume follows the claim of a persistentVolumeClaim or ephemeral volume to its PersistentVolume. The Mount
// has a source only if that is a path of the node or a volume that the runtime keeps.
func (k *Kubelet) claimedVolume(
	ctx context.Context, pod *corev1.Pod, v *corev1.Volume,
) (m Mount, pv *corev1.PersistentVolume, err error) {
	name := pod.Name + "-" + v.Name
	if source := v.PersistentVolumeClaim; source != nil {
		name, m.ReadOnly = source.ClaimName, source.ReadOnly
	}
	o, err := k.get(ctx, reconcile.PersistentVolumeClaims, pod.Namespace, name)
	if apierrors.IsNotFound(err) {
		return m, nil, fmt.Errorf("error getting PVC %s/%s: persistentvolumeclaim %q not found", pod.Namespace, name, name)
	}
	if err != nil {
		return m, nil, err
	}
	pvc, _ := o.(*corev1.PersistentVolumeClaim)
	if !isBound(pvc) {
		return m, nil, fmt.Errorf("PVC %s/%s is not bound", pod.Namespace, name)
	}
	if o, err = k.get(ctx, reconcile.PersistentVolumes, "", pvc.Spec.VolumeName); err != nil {
		return m, nil, err
	}
	pv, ok := o.(*corev1.PersistentVolume)
	switch {
	case !ok:
		return m, nil, fmt.Errorf("get PersistentVolume %s: got a %T", pvc.Spec.VolumeName, o)
	case pv.Spec.HostPath != nil:
		m.HostPath = pv.Spec.HostPath.Path
	case pv.Spec.Local != nil:
		m.HostPath = pv.Spec.Local.Path
		m.Local = true
	case pv.Spec.CSI != nil && pv.Spec.CSI.Driver == volume.VolumeDriver:
		m.Persistent = pv.Spec.CSI.VolumeHandle
	}
	return m, pv, nil
}
