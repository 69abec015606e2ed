apiVersion: apps/v1
kind: Deployment
metadata: {name: heron}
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
          volumeMounts: [{name: scratch, mountPath: /scratch}]
      volumes: [{name: scratch, emptyDir: {}}]
