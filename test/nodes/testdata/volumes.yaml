# A claim for a volume that exists, and one for the default class.
apiVersion: v1
kind: PersistentVolume
metadata: {name: static}
spec:
  accessModes: [ReadWriteOnce]
  capacity: {storage: 1Mi}
  storageClassName: static
  hostPath: {path: /var/lib/static, type: DirectoryOrCreate}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: static}
spec:
  accessModes: [ReadWriteOnce]
  storageClassName: static
  resources:
    requests: {storage: 1Mi}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: dynamic}
spec:
  accessModes: [ReadWriteOnce]
  resources:
    requests: {storage: 1Mi}
---
apiVersion: v1
kind: Pod
metadata: {name: writer}
spec:
  nodeSelector: {kubernetes.io/hostname: w1}
  containers:
  - name: writer
    image: busybox:1.37
    command: [sleep, "86400"]
    volumeMounts:
    - {name: static, mountPath: /static}
    - {name: dynamic, mountPath: /dynamic}
  volumes:
  - name: static
    persistentVolumeClaim: {claimName: static}
  - name: dynamic
    persistentVolumeClaim: {claimName: dynamic}
