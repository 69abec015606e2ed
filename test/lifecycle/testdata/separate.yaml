# Each replica of the StatefulSet appends its name to a file at the same path of its node. The pod counts in its log.
apiVersion: v1
kind: List
items:
- apiVersion: v1
  kind: PersistentVolume
  metadata: {name: local-1}
  spec:
    capacity: {storage: 1Mi}
    accessModes: [ReadWriteOnce]
    storageClassName: local
    local: {path: /mnt/data}
    nodeAffinity:
      required: {nodeSelectorTerms: [{matchExpressions: [{key: kubernetes.io/hostname, operator: In, values: [node-1]}]}]}
- apiVersion: v1
  kind: PersistentVolume
  metadata: {name: local-2}
  spec:
    capacity: {storage: 1Mi}
    accessModes: [ReadWriteOnce]
    storageClassName: local
    local: {path: /mnt/data}
    nodeAffinity:
      required: {nodeSelectorTerms: [{matchExpressions: [{key: kubernetes.io/hostname, operator: In, values: [node-2]}]}]}
- apiVersion: v1
  kind: PersistentVolume
  metadata: {name: local-3}
  spec:
    capacity: {storage: 1Mi}
    accessModes: [ReadWriteOnce]
    storageClassName: local
    local: {path: /mnt/data}
    nodeAffinity:
      required: {nodeSelectorTerms: [{matchExpressions: [{key: kubernetes.io/hostname, operator: In, values: [node-3]}]}]}
- apiVersion: apps/v1
  kind: StatefulSet
  metadata: {name: db}
  spec:
    replicas: 3
    podManagementPolicy: Parallel
    selector: {matchLabels: {app: db}}
    template:
      metadata: {labels: {app: db}}
      spec:
        terminationGracePeriodSeconds: 1
        containers:
        - name: main
          image: kuberow.test/lifecycle:1
          command: [sh, -c, 'echo -n "$HOSTNAME," >>/data/starts; exec sleep 3600']
          volumeMounts: [{name: data, mountPath: /data}]
    volumeClaimTemplates:
    - metadata: {name: data}
      spec: {accessModes: [ReadWriteOnce], storageClassName: local, resources: {requests: {storage: 1Mi}}}
- apiVersion: v1
  kind: Pod
  metadata: {name: counter}
  spec:
    nodeName: node-1
    hostNetwork: true
    terminationGracePeriodSeconds: 1
    containers:
    - name: main
      image: kuberow.test/lifecycle:1
      command: [sh, -c, 'i=0; while :; do i=$((i + 1)); echo $i; sleep 0.05; done']
      volumeMounts: [{name: logs, mountPath: /var/log, readOnly: true}]
    volumes: [{name: logs, hostPath: {path: /var/log}}]
