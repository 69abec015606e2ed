# Templates on their own, and the ancestor of the ReplicaSet.
apiVersion: v1
kind: ReplicationController
metadata:
  name: rc-full
  labels: {app: rc}
spec:
  replicas: 2
  minReadySeconds: 3
  selector: {app: rc}
  template:
    metadata: {labels: {app: rc, tier: x}}
    spec:
      containers: [{name: c, image: nginx}]
status:
  replicas: 3
  fullyLabeledReplicas: 3
  readyReplicas: 2
  availableReplicas: 1
  observedGeneration: 1
  conditions: [{type: ReplicaFailure, status: "True", reason: FailedCreate, message: text, lastTransitionTime: "2026-01-02T03:04:05Z"}]
---
apiVersion: v1
kind: ReplicationController
metadata:
  name: rc-plain
spec:
  template:
    metadata: {labels: {app: rc}}
    spec:
      containers: [{name: c, image: nginx}]
---
apiVersion: v1
kind: PodTemplate
metadata:
  name: template
  labels: {a: b}
template:
  metadata: {labels: {app: rc}, annotations: {a: b}}
  spec:
    hostNetwork: true
    nodeSelector: {a: b}
    containers: [{name: c, image: nginx, ports: [{containerPort: 80}]}]
