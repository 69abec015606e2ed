apiVersion: apps/v1
kind: Deployment
metadata:
  name: heron
spec:
  replicas: 2
  selector:
    matchLabels: {app: heron}
  template:
    metadata:
      labels: {app: heron}
    spec:
      nodeSelector: {disk: ssd}
      containers:
        - name: heron
          image: nginx
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: heron
spec:
  minAvailable: 1
  selector:
    matchLabels: {app: heron}
