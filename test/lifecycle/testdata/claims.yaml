apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata: {name: immediate}
provisioner: volume.kuberow.dev
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: unused}
spec: {storageClassName: immediate, accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Mi}}}
