# An incomplete export: it lacks the namespace, the Gateway CRD and the owner of db-0.
apiVersion: v1
items:
- apiVersion: v1
  kind: Pod
  metadata:
    name: db-0
    namespace: shop
    uid: pod-1
    creationTimestamp: "2024-01-02T03:04:05Z"
    ownerReferences:
    - {apiVersion: apps/v1, kind: StatefulSet, name: db, uid: missing, controller: true}
  spec:
    nodeName: big
    futureField: 1
    containers:
    - {name: db, image: registry.example/db}
  status:
    phase: Running
    podIP: 10.244.1.5
    containerStatuses:
    - name: db
      restartCount: 7
      state:
        waiting: {reason: CrashLoopBackOff}
      lastState:
        terminated: {exitCode: 1, containerID: "containerd://1"}
- apiVersion: v1
  kind: Node
  metadata: {name: big, uid: node-1}
  status:
    capacity: {cpu: "4", memory: 8Gi, pods: "20"}
    allocatable: {cpu: 3500m, memory: 7Gi, pods: "20"}
    conditions:
    - {type: Ready, status: "True"}
- apiVersion: v1
  kind: Node
  metadata: {name: broken, uid: node-2}
  status:
    conditions:
    - {type: Ready, status: "False"}
- apiVersion: v1
  kind: Secret
  metadata:
    name: login
    namespace: shop
    annotations:
      kubectl.kubernetes.io/last-applied-configuration: '{"stringData":{"password":"swordfish"}}'
  data:
    password: c3dvcmRmaXNo
- apiVersion: example.com/v1
  kind: Gateway
  metadata: {name: edge, namespace: shop}
  status: {city: Zürich}
- apiVersion: batch/v1beta1
  kind: CronJob
  metadata: {name: old, namespace: shop}
- apiVersion: v1
  kind: ConfigMap
  metadata: {name: wrong, namespace: shop}
  data: 3
kind: List
