apiVersion: apps/v1
kind: Deployment
metadata: {name: batch}
spec:
  selector:
    matchLabels: {app: batch}
  template:
    metadata:
      labels: {app: batch}
    spec:
      nodeSelector: {kubernetes.io/hostname: node-3}
      containers:
        - {name: app, image: nginx, resources: {requests: {cpu: 20}}}
