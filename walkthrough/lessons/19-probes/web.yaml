apiVersion: v1
kind: Pod
metadata:
  name: web
  labels: {app: web}
spec:
  containers:
    - name: web
      image: nginx
      command:
        - sh
        - -c
        - |
          cd /usr/share/nginx/html
          touch ready alive
          exec nginx -g 'daemon off;'
      readinessProbe:
        httpGet: {path: /ready, port: 80}
        periodSeconds: 5
      livenessProbe:
        httpGet: {path: /alive, port: 80}
        periodSeconds: 5
---
apiVersion: v1
kind: Service
metadata:
  name: web
spec:
  selector: {app: web}
  ports:
    - port: 80
