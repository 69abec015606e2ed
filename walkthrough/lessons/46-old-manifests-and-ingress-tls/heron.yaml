apiVersion: apps/v1beta1
kind: Deployment
metadata: {name: heron}
spec:
  template:
    metadata:
      labels: {app: heron}
    spec:
      containers:
        - name: app
          image: hashicorp/http-echo
          args: ["-text=$(GREETING)"]
          env: [{name: GREETING, value: hello}]
---
apiVersion: networking.k8s.io/v1beta1
kind: Ingress
metadata: {name: heron}
spec:
  rules:
    - host: heron.example
      http:
        paths:
          - path: /
            backend: {serviceName: heron, servicePort: 80}
