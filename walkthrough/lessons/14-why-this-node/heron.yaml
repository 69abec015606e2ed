apiVersion: apps/v1
kind: Deployment
metadata:
  name: heron
spec:
  replicas: 3
  strategy:
    type: Recreate # so that old pods do not affect where the new ones go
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
        image: nginx
        resources:
          requests:
            cpu: 2
