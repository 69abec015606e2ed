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
      terminationGracePeriodSeconds: 1
      containers:
        - name: app
          image: nginx
          command:
            - sh
            - -c
            - |
              echo loading the catalog
              sleep 60
              exec nginx -g 'daemon off;'
          livenessProbe:
            httpGet: {path: /, port: 80}
            periodSeconds: 5
            failureThreshold: 3
---
apiVersion: v1
kind: Service
metadata:
  name: heron
spec:
  selector: {app: heron}
  ports:
    - port: 80
