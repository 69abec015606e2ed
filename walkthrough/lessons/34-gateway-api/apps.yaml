apiVersion: v1
kind: Service
metadata:
  name: stable
spec:
  selector: {app: stable}
  ports:
    - {port: 80, targetPort: 5678}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: stable
spec:
  replicas: 1
  selector:
    matchLabels: {app: stable}
  template:
    metadata:
      labels: {app: stable}
    spec:
      containers:
        - name: app
          image: hashicorp/http-echo
          args: ["-text=stable"]
          ports:
            - containerPort: 5678
---
apiVersion: v1
kind: Service
metadata:
  name: canary
spec:
  selector: {app: canary}
  ports:
    - {port: 80, targetPort: 5678}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: canary
spec:
  replicas: 3
  selector:
    matchLabels: {app: canary}
  template:
    metadata:
      labels: {app: canary}
    spec:
      containers:
        - name: app
          image: hashicorp/http-echo
          args: ["-text=canary"]
          ports:
            - containerPort: 5678
---
apiVersion: v1
kind: Service
metadata:
  name: heron
  namespace: shop
spec:
  selector: {app: heron}
  ports:
    - {port: 80, targetPort: 5678}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: heron
  namespace: shop
spec:
  replicas: 1
  selector:
    matchLabels: {app: heron}
  template:
    metadata:
      labels: {app: heron}
    spec:
      containers:
        - name: app
          image: hashicorp/http-echo
          args: ["-text=heron"]
          ports:
            - containerPort: 5678
---
apiVersion: v1
kind: Service
metadata:
  name: heron-beta
  namespace: labs
spec:
  selector: {app: heron-beta}
  ports:
    - {port: 80, targetPort: 5678}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: heron-beta
  namespace: labs
spec:
  replicas: 1
  selector:
    matchLabels: {app: heron-beta}
  template:
    metadata:
      labels: {app: heron-beta}
    spec:
      containers:
        - name: app
          image: hashicorp/http-echo
          args: ["-text=heron-beta"]
          ports:
            - containerPort: 5678
