apiVersion: apps/v1
kind: Deployment
metadata: {name: web}
spec:
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec:
      containers:
      - name: web
        image: nginx
        env:
        - {name: URL, valueFrom: {configMapKeyRef: {name: settings, key: url}}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: heron}
spec:
  selector: {matchLabels: {app: heron}}
  template:
    metadata: {labels: {app: heron}}
    spec:
      containers:
      - name: app
        image: nginx
        env:
        - {name: PASSWORD, valueFrom: {secretKeyRef: {name: login, key: password}}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: otter}
spec:
  selector: {matchLabels: {app: otter}}
  template:
    metadata: {labels: {app: otter}}
    spec:
      containers:
      - name: app
        image: nginx
        volumeMounts: [{name: pages, mountPath: /usr/share/nginx/html}]
      volumes: [{name: pages, configMap: {name: pages}}]
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: ibex}
spec:
  selector: {matchLabels: {app: ibex}}
  template:
    metadata: {labels: {app: ibex}}
    spec:
      containers:
      - name: app
        image: nginx
        env:
        - {name: THEME, valueFrom: {configMapKeyRef: {name: theme, key: name, optional: true}}}
        volumeMounts: [{name: pages, mountPath: /usr/share/nginx/html}]
      volumes: [{name: pages, configMap: {name: old-pages}}]
