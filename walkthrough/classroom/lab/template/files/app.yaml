apiVersion: apps/v1
kind: Deployment
metadata:
  name: heron
spec:
  replicas: 1
  selector:
    matchLabels:
      app: heron
  template:
    metadata:
      labels:
        app: heron
    spec:
      containers:
        - name: nginx
          image: nginx:1.29
---
apiVersion: v1
kind: Service
metadata:
  name: heron
spec:
  selector:
    app: legacy
  ports:
    - port: 80
