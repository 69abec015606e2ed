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
          env:
            - {name: TOKEN_FILE, value: /etc/app/current}
          volumeMounts:
            - {name: token, mountPath: /etc/app/current, subPath: current}
      volumes:
        - name: token
          secret:
            secretName: heron
            items: [{key: token, path: current}]
