# The objects that TestEditsAgreeWithKubectlReplace edits.
apiVersion: apps/v1
kind: Deployment
metadata: {name: edited, labels: {app: web}}
spec:
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec:
      containers:
        - {name: web, image: nginx, env: [{name: A, value: a}, {name: B, value: b}], resources: {limits: {cpu: 100m}}}
---
apiVersion: v1
kind: Service
metadata: {name: edited}
spec: {selector: {app: web}, ports: [{name: http, port: 80}, {name: https, port: 443}]}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: edited, annotations: {example.com/note: a <b>}}
data: {a: "1", b: two, c: "", d: "{}"}
---
apiVersion: v1
kind: Pod
metadata: {name: edited, labels: {app: web}}
spec: {automountServiceAccountToken: false, containers: [{name: web, image: nginx}]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {name: edited}
rules: [{apiGroups: [""], resources: [pods, secrets], verbs: [get, list]}]
---
apiVersion: example.com/v1
kind: Widget
metadata: {name: edited}
spec: {size: 9007199254740993, parts: [{name: lid}, {name: handle}], free: {a: 1, b: [true]}}
