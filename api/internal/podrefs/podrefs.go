// Package podrefs finds the Secrets and ConfigMaps that a pod uses. Its node may read those, so admission rejects a
// mirror pod that uses any.
package podrefs

import (
	"slices"

	corev1 "k8s.io/api/core/v1"
)

// Names lists the objects that pod names anywhere. The resource is "secrets" or "configmaps".
func Names(pod *corev1.Pod, resource string) []string {
	var secrets, maps []string
	for _, s := range pod.Spec.ImagePullSecrets {
		secrets = append(secrets, s.Name)
	}
	container := func(env []corev1.EnvVar, from []corev1.EnvFromSource) {
		for _, e := range from {
			if e.SecretRef != nil {
				secrets = append(secrets, e.SecretRef.Name)
			}
			if e.ConfigMapRef != nil {
				maps = append(maps, e.ConfigMapRef.Name)
			}
		}
		for _, e := range env {
			if e.ValueFrom != nil && e.ValueFrom.SecretKeyRef != nil {
				secrets = append(secrets, e.ValueFrom.SecretKeyRef.Name)
			}
			if e.ValueFrom != nil && e.ValueFrom.ConfigMapKeyRef != nil {
				maps = append(maps, e.ValueFrom.ConfigMapKeyRef.Name)
			}
		}
	}
	for _, c := range slices.Concat(pod.Spec.InitContainers, pod.Spec.Containers) {
		container(c.Env, c.EnvFrom)
	}
	for _, c := range pod.Spec.EphemeralContainers {
		container(c.Env, c.EnvFrom)
	}
	for _, v := range pod.Spec.Volumes {
		secrets, maps = volumeConfig(v, secrets, maps)
	}
	names := maps
	if resource == "secrets" {
		names = secrets
	}
	return slices.DeleteFunc(names, func(name string) bool { return name == "" })
}

func volumeConfig(v corev1.Volume, secrets, maps []string) (s, m []string) {
	local := func(ref *corev1.LocalObjectReference) {
		if ref != nil {
			secrets = append(secrets, ref.Name)
		}
	}
	switch {
	case v.Secret != nil:
		secrets = append(secrets, v.Secret.SecretName)
	case v.ConfigMap != nil:
		maps = append(maps, v.ConfigMap.Name)
	case v.CSI != nil:
		local(v.CSI.NodePublishSecretRef)
	case v.CephFS != nil:
		local(v.CephFS.SecretRef)
	case v.RBD != nil:
		local(v.RBD.SecretRef)
	case v.ISCSI != nil:
		local(v.ISCSI.SecretRef)
	case v.FlexVolume != nil:
		local(v.FlexVolume.SecretRef)
	case v.Cinder != nil:
		local(v.Cinder.SecretRef)
	case v.ScaleIO != nil:
		local(v.ScaleIO.SecretRef)
	case v.StorageOS != nil:
		local(v.StorageOS.SecretRef)
	case v.AzureFile != nil:
		secrets = append(secrets, v.AzureFile.SecretName)
	case v.Projected != nil:
		for _, p := range v.Projected.Sources {
			if p.Secret != nil {
				secrets = append(secrets, p.Secret.Name)
			}
			if p.ConfigMap != nil {
				maps = append(maps, p.ConfigMap.Name)
			}
		}
	}
	return secrets, maps
}
