apiVersion: v1
kind: Service
metadata:
  name: web
  namespace: shop
spec:
  selector: {app: web}
  ports:
    - {port: 80, targetPort: 5678}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: stable
  namespace: shop
spec:
  replicas: 3
  selector:
    matchLabels: {app: web, track: stable}
  template:
    metadata:
      labels: {app: web, track: stable}
    spec:
      containers:
        - name: web
          image: hashicorp/http-echo
          args: ["-text=version 1"]
          ports:
            - containerPort: 5678
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: canary
  namespace: shop
spec:
  replicas: 0
  selector:
    matchLabels: {app: web, track: canary}
  template:
    metadata:
      labels: {app: web, track: canary}
    spec:
      containers:
        - name: web
          image: hashicorp/http-echo
          args: ["-text=version 2"]
          ports:
            - containerPort: 5678
