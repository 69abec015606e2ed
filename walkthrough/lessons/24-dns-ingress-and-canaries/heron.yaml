apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: heron
spec:
  rules:
    - host: heron.example
      http:
        paths:
          - path: /
            pathType: Exact
            backend:
              service:
                name: heron
                port: {number: 8080}
---
apiVersion: v1
kind: Service
metadata:
  name: heron
spec:
  selector: {app: heron, track: stable}
  ports:
    - {port: 80, targetPort: 5678}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: heron-stable
spec:
  replicas: 2
  selector:
    matchLabels: {app: heron, track: stable}
  template:
    metadata:
      labels: {app: heron, track: stable}
    spec:
      containers:
        - name: app
          image: hashicorp/http-echo
          args: ["-text=heron stable"]
          ports:
            - containerPort: 5678
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: heron-canary
spec:
  replicas: 1
  selector:
    matchLabels: {app: heron, track: canary}
  template:
    metadata:
      labels: {app: heron, track: canary}
    spec:
      containers:
        - name: app
          image: hashicorp/http-echo
          args: ["-text=heron canary"]
          ports:
            - containerPort: 5678
