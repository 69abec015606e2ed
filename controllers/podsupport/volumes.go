package podsupport

import corev1 "k8s.io/api/core/v1"

// FilesInMemory reports whether the kubelet writes a volume's files to a tmpfs. The root of such a volume has mode
// 1777, whereas a ConfigMap's has 777.
func FilesInMemory(v corev1.VolumeSource) bool {
	return v.Secret != nil || v.Projected != nil || v.DownwardAPI != nil
}
