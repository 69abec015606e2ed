apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata: {name: keep}
provisioner: volume.kuberow.dev
reclaimPolicy: Retain
volumeBindingMode: WaitForFirstConsumer
allowVolumeExpansion: true
