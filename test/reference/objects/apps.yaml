# Workloads. What their templates may hold is asked of pods (core_pods.yaml) and
# of the first Deployment; the others are about what is around the template.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: dep-full
  labels: {app: dep}
  annotations: {note: first, deployment.kubernetes.io/revision: "3"}
spec:
  replicas: 3
  minReadySeconds: 5
  progressDeadlineSeconds: 100
  revisionHistoryLimit: 4
  paused: true
  strategy:
    type: RollingUpdate
    rollingUpdate: {maxSurge: 2, maxUnavailable: 30%}
  selector:
    matchLabels: {app: dep}
    matchExpressions: [{key: tier, operator: In, values: [front, back]}]
  template:
    metadata:
      name: ignored
      labels: {app: dep, tier: front}
      annotations: {a: b, container.apparmor.security.beta.kubernetes.io/c: runtime/default}
    spec:
      serviceAccountName: runner
      nodeSelector: {disk: ssd}
      hostNetwork: true
      tolerations: [{key: a, operator: Exists}]
      initContainers:
      - {name: init, image: busybox}
      containers:
      - name: c
        image: nginx
        ports: [{containerPort: 80, name: http}, {containerPort: 443}]
        env: [{name: A, value: "1"}, {name: B, valueFrom: {fieldRef: {fieldPath: spec.nodeName}}}]
        resources: {limits: {cpu: "1", memory: 1Gi}, requests: {cpu: 100m}}
        readinessProbe: {httpGet: {path: /, port: http}}
        securityContext: {capabilities: {drop: [ALL]}}
        volumeMounts: [{name: v, mountPath: /v}]
      volumes: [{name: v, emptyDir: {}}, {name: s, secret: {secretName: s}}]
      topologySpreadConstraints: [{maxSkew: 1, topologyKey: zone, whenUnsatisfiable: ScheduleAnyway, labelSelector: {matchLabels: {app: dep}}, matchLabelKeys: [pod-template-hash]}]
status:
  replicas: 3
  updatedReplicas: 2
  readyReplicas: 2
  availableReplicas: 1
  unavailableReplicas: 2
  terminatingReplicas: 1
  observedGeneration: 1
  collisionCount: 1
  conditions:
  - {type: Available, status: "False", reason: MinimumReplicasUnavailable, message: text, lastUpdateTime: "2026-01-02T03:04:05Z", lastTransitionTime: "2026-01-02T03:04:05Z"}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: dep-recreate
spec:
  strategy: {type: Recreate}
  selector: {matchLabels: {app: dep}}
  template:
    metadata: {labels: {app: dep}}
    spec:
      containers: [{name: c, image: nginx}]
---
apiVersion: apps/v1
kind: ReplicaSet
metadata:
  name: rs-full
  labels: {app: rs}
spec:
  replicas: 2
  minReadySeconds: 3
  selector: {matchLabels: {app: rs}, matchExpressions: [{key: tier, operator: Exists}]}
  template:
    metadata: {labels: {app: rs, tier: x}}
    spec:
      containers: [{name: c, image: nginx}]
status:
  replicas: 3
  fullyLabeledReplicas: 3
  readyReplicas: 2
  availableReplicas: 1
  terminatingReplicas: 1
  observedGeneration: 1
  conditions: [{type: ReplicaFailure, status: "True", reason: FailedCreate, message: text, lastTransitionTime: "2026-01-02T03:04:05Z"}]
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: sts-full
  labels: {app: sts}
spec:
  replicas: 2
  serviceName: heads
  minReadySeconds: 3
  podManagementPolicy: Parallel
  revisionHistoryLimit: 5
  ordinals: {start: 2}
  persistentVolumeClaimRetentionPolicy: {whenDeleted: Delete, whenScaled: Retain}
  updateStrategy: {type: RollingUpdate, rollingUpdate: {partition: 1, maxUnavailable: 2}}
  selector: {matchLabels: {app: sts}, matchExpressions: [{key: tier, operator: NotIn, values: [a]}]}
  template:
    metadata: {labels: {app: sts}}
    spec:
      containers: [{name: c, image: nginx, volumeMounts: [{name: data, mountPath: /data}]}]
      volumes: [{name: data, emptyDir: {}}]
  volumeClaimTemplates:
  - metadata: {name: data, labels: {a: b}, annotations: {c: d}}
    spec: {accessModes: [ReadWriteOnce], storageClassName: fast, resources: {requests: {storage: 1Gi}}}
  - apiVersion: v1
    kind: PersistentVolumeClaim
    metadata: {name: logs}
    spec: {accessModes: [ReadWriteOnce], volumeMode: Block, resources: {requests: {storage: 1Gi}, limits: {storage: 2Gi}}, selector: {matchLabels: {a: b}}}
status:
  replicas: 2
  readyReplicas: 1
  currentReplicas: 1
  updatedReplicas: 1
  availableReplicas: 1
  observedGeneration: 1
  collisionCount: 2
  currentRevision: sts-full-1
  updateRevision: sts-full-2
  conditions: [{type: Custom, status: "True", reason: R, message: text, lastTransitionTime: "2026-01-02T03:04:05Z"}]
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: sts-on-delete
spec:
  updateStrategy: {type: OnDelete}
  selector: {matchLabels: {app: sts}}
  template:
    metadata: {labels: {app: sts}}
    spec:
      containers: [{name: c, image: nginx}]
---
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: ds-full
  labels: {app: ds}
spec:
  minReadySeconds: 3
  revisionHistoryLimit: 5
  updateStrategy: {type: RollingUpdate, rollingUpdate: {maxSurge: 0, maxUnavailable: 10%}}
  selector: {matchLabels: {app: ds}, matchExpressions: [{key: tier, operator: DoesNotExist}]}
  template:
    metadata: {labels: {app: ds}}
    spec:
      containers: [{name: c, image: nginx}]
status:
  currentNumberScheduled: 3
  numberMisscheduled: 1
  desiredNumberScheduled: 4
  numberReady: 2
  updatedNumberScheduled: 2
  numberAvailable: 1
  numberUnavailable: 3
  observedGeneration: 1
  collisionCount: 1
  conditions: [{type: Custom, status: "True", reason: R, message: text, lastTransitionTime: "2026-01-02T03:04:05Z"}]
---
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: ds-on-delete
spec:
  updateStrategy: {type: OnDelete}
  selector: {matchLabels: {app: ds}}
  template:
    metadata: {labels: {app: ds}}
    spec:
      containers: [{name: c, image: nginx}]
---
apiVersion: apps/v1
kind: ControllerRevision
metadata:
  name: rev
  labels: {app: ds}
data: {spec: {template: {a: 1}}}
revision: 3
