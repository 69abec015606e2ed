apiVersion: v1
kind: PersistentVolume
metadata: {name: archive}
spec:
  storageClassName: slow
  capacity: {storage: 1Gi}
  accessModes: [ReadWriteOnce]
  hostPath: {path: /mnt/archive}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: heron, namespace: market}
spec:
  storageClassName: cold
  accessModes: [ReadWriteOnce]
  resources: {requests: {storage: 1Gi}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: heron, namespace: market}
spec:
  selector:
    matchLabels: {app: heron}
  template:
    metadata:
      labels: {app: heron}
    spec:
      containers:
        - name: app
          image: nginx
          volumeMounts: [{name: data, mountPath: /data}]
      volumes:
        - name: data
          persistentVolumeClaim: {claimName: heron}
---
apiVersion: v1
kind: Service
metadata: {name: heron, namespace: market}
spec:
  selector: {app: heron, tier: old}
  ports: [{port: 80}]
