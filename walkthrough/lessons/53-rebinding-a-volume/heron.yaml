apiVersion: apps/v1
kind: StatefulSet
metadata: {name: heron, namespace: shop}
spec:
  serviceName: heron  # the headless Service that would give its pods DNS names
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
  volumeClaimTemplates:
    - metadata: {name: data}
      spec:
        accessModes: [ReadWriteOnce]
        resources: {requests: {storage: 5Gi}}
