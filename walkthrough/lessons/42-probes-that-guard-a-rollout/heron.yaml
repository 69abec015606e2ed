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
        - name: redis
          image: redis
          readinessProbe:
            httpGet: {path: /ready, port: 80}
            periodSeconds: 5
          livenessProbe:
            httpGet: {path: /alive, port: 80}
            failureThreshold: 6
