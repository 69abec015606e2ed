apiVersion: v1
kind: ConfigMap
metadata:
  name: theme
data:
  color: blue
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: web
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
          env:
            - name: COLOR
              valueFrom:
                configMapKeyRef: {name: theme, key: color}
          volumeMounts:
            - {name: theme, mountPath: /theme}
      volumes:
        - name: theme
          configMap: {name: theme}
