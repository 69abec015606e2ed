# The default StorageClass for kube-controller-manager --enable-hostpath-provisioner.
apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata:
  name: host-path
  annotations:
    storageclass.kubernetes.io/is-default-class: "true"
provisioner: kubernetes.io/host-path
