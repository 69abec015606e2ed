apiVersion: v1
kind: PersistentVolume
metadata: {name: disk-1}
spec:
  storageClassName: manual
  persistentVolumeReclaimPolicy: Delete
  capacity: {storage: 1Gi}
  accessModes: [ReadWriteOnce]
  hostPath: {path: /tmp/disk-1}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: old}
spec:
  accessModes: [ReadWriteOnce]
  resources: {requests: {storage: 1Gi}}
---
apiVersion: v1
kind: Pod
metadata: {name: old}
spec:
  containers:
    - name: app
      image: nginx
      volumeMounts: [{name: data, mountPath: /data}]
  volumes:
    - name: data
      persistentVolumeClaim: {claimName: old}
