apiVersion: apps/v1
kind: Deployment
metadata: {name: urgent}
spec:
  selector:
    matchLabels: {app: urgent}
  template:
    metadata:
      labels: {app: urgent}
    spec:
      nodeSelector: {kubernetes.io/hostname: node-3}
      containers:
        - {name: app, image: nginx, resources: {requests: {cpu: 20}}}
  strategy: {type: Recreate}
