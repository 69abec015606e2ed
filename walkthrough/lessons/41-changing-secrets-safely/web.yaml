apiVersion: apps/v1
kind: Deployment
metadata: {name: web}
spec:
  selector:
    matchLabels: {app: web}
  template:
    metadata:
      labels: {app: web}
    spec:
      containers:
        - name: web
          image: nginx
          envFrom:
            - configMapRef: {name: flags}
            - secretRef: {name: login}
          volumeMounts:
            - {name: login, mountPath: /whole, readOnly: true}
            - {name: login, mountPath: /single, subPath: token}
      volumes:
        - name: login
          secret:
            secretName: login
            items: [{key: TOKEN, path: token}]
