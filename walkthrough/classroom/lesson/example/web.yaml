apiVersion: apps/v1
kind: Deployment
metadata:
  name: heron
spec:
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
        image: nginx:typo
