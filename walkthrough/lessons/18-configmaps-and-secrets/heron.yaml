apiVersion: apps/v1
kind: Deployment
metadata:
  name: heron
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
          env:
            - name: REGION
              valueFrom:
                configMapKeyRef: {name: heron, key: region}
            - name: PASSWORD
              value: changeme
