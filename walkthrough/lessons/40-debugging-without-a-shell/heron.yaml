apiVersion: v1
kind: Pod
metadata: {name: heron, labels: {app: heron}}
spec:
  containers:
    - name: server
      image: hashicorp/http-echo
      args: ["-listen=:$(PORT)", "-text=found"]
      envFrom: [{configMapRef: {name: heron}}]
---
apiVersion: v1
kind: Service
metadata: {name: heron}
spec:
  selector: {app: heron}
  ports: [{port: 80, targetPort: 8080}]
