apiVersion: apps/v1
kind: Deployment
metadata: {name: web}
spec:
  replicas: 2
  strategy:
    rollingUpdate: {maxSurge: 1, maxUnavailable: 0}
  selector:
    matchLabels: {app: web}
  template:
    metadata:
      labels: {app: web}
    spec:
      containers:
        - name: web
          image: nginx
          env: [{name: TOKEN, value: good}]
          startupProbe:
            exec: {command: [sh, -c, "test $TOKEN = good"]}
            timeoutSeconds: 5
          readinessProbe:
            tcpSocket: {port: 80}
            initialDelaySeconds: 2
