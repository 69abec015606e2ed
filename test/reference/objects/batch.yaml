# A Job that uses most of what an indexed Job can: policies over exit codes and pod
# conditions, a limit of retries for each index, a success policy.
apiVersion: batch/v1
kind: Job
metadata:
  name: indexed
  labels: {app: sums}
spec:
  completionMode: Indexed
  completions: 6
  parallelism: 3
  backoffLimit: 20
  backoffLimitPerIndex: 2
  maxFailedIndexes: 3
  activeDeadlineSeconds: 600
  ttlSecondsAfterFinished: 60
  podReplacementPolicy: Failed
  suspend: false
  podFailurePolicy:
    rules:
    - action: FailJob
      onExitCodes: {containerName: c, operator: In, values: [1, 42]}
    - action: FailIndex
      onExitCodes: {operator: NotIn, values: [3]}
    - action: Ignore
      onPodConditions:
      - {type: DisruptionTarget, status: "True"}
      - {type: Ready}
    - action: Count
      onExitCodes: {containerName: i, operator: In, values: [7]}
  successPolicy:
    rules:
    - {succeededIndexes: "0,2-4", succeededCount: 2}
    - {succeededCount: 5}
  template:
    spec:
      restartPolicy: Never
      initContainers: [{name: i, image: busybox}]
      containers: [{name: c, image: busybox}]
status:
  active: 3
  ready: 2
  terminating: 1
  succeeded: 1
  failed: 2
  startTime: "2026-01-01T00:00:00Z"
  completedIndexes: "0,4-5"
  failedIndexes: "1"
  uncountedTerminatedPods: {succeeded: [a], failed: [b, c]}
  conditions:
  - {type: Suspended, status: "False", reason: JobResumed, message: m, lastProbeTime: "2026-01-01T00:00:00Z", lastTransitionTime: "2026-01-01T00:00:00Z"}
---
# A Job whose controller is another's, suspended, so that its pods may still be placed.
apiVersion: batch/v1
kind: Job
metadata:
  name: managed
  labels: {kueue.example.com/queue: q}
  annotations: {note: waits}
spec:
  suspend: true
  managedBy: queue.example.com/controller
  parallelism: 2
  completions: 4
  backoffLimit: 0
  template:
    metadata:
      labels: {tier: batch}
      annotations: {team: a}
    spec:
      restartPolicy: OnFailure
      nodeSelector: {zone: a}
      tolerations: [{key: spot, operator: Exists, effect: NoSchedule}]
      schedulingGates: [{name: example.com/gate}]
      affinity:
        nodeAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            nodeSelectorTerms: [{matchExpressions: [{key: zone, operator: In, values: [a]}]}]
      containers:
      - name: c
        image: busybox
        resources: {requests: {cpu: 100m}, limits: {cpu: 200m, memory: 64Mi}}
---
# A Job that selects pods by labels of its own.
apiVersion: batch/v1
kind: Job
metadata:
  name: manual
spec:
  manualSelector: true
  completions: 3
  parallelism: 5
  selector:
    matchLabels: {job: manual}
    matchExpressions: [{key: tier, operator: In, values: [x, "y"]}]
  podFailurePolicy:
    rules: [{action: Ignore, onPodConditions: [{type: DisruptionTarget}]}]
  template:
    metadata:
      labels: {job: manual, tier: x}
    spec:
      restartPolicy: Never
      containers: [{name: c, image: busybox}]
status:
  startTime: "2026-01-01T00:00:00Z"
  completionTime: "2026-01-01T00:01:00Z"
  succeeded: 3
  ready: 0
  terminating: 0
  uncountedTerminatedPods: {}
  conditions:
  - {type: SuccessCriteriaMet, status: "True"}
  - {type: Complete, status: "True"}
---
apiVersion: batch/v1
kind: Job
metadata:
  name: work-queue
spec:
  parallelism: 3
  template:
    spec:
      restartPolicy: OnFailure
      containers: [{name: c, image: busybox}]
status:
  startTime: "2026-01-01T00:00:00Z"
  failed: 7
  conditions:
  - {type: FailureTarget, status: "True", reason: BackoffLimitExceeded}
  - {type: Failed, status: "True", reason: BackoffLimitExceeded}
---
apiVersion: batch/v1
kind: Job
metadata:
  name: once
spec:
  template:
    spec:
      restartPolicy: OnFailure
      containers: [{name: c, image: busybox}]
status:
  active: 1
  startTime: "2026-01-01T00:00:00Z"
---
# Suspended and indexed, elastic: completions and parallelism move together.
apiVersion: batch/v1
kind: Job
metadata:
  name: elastic
spec:
  suspend: true
  completionMode: Indexed
  completions: 4
  parallelism: 4
  template:
    spec:
      restartPolicy: Never
      subdomain: sub
      containers: [{name: c, image: busybox}]
status:
  startTime: "2026-01-01T00:00:00Z"
  succeeded: 2
  completedIndexes: "0-1"
  conditions: [{type: Suspended, status: "True"}]
---
apiVersion: batch/v1
kind: CronJob
metadata:
  name: nightly
  labels: {app: report}
spec:
  schedule: "30 2 * * MON-FRI"
  timeZone: Europe/Berlin
  concurrencyPolicy: Forbid
  startingDeadlineSeconds: 120
  suspend: true
  successfulJobsHistoryLimit: 5
  failedJobsHistoryLimit: 0
  jobTemplate:
    metadata:
      labels: {app: report}
      annotations: {note: "n"}
    spec:
      completionMode: Indexed
      completions: 2
      parallelism: 2
      backoffLimit: 4
      backoffLimitPerIndex: 1
      maxFailedIndexes: 1
      activeDeadlineSeconds: 60
      ttlSecondsAfterFinished: 10
      manualSelector: false
      podReplacementPolicy: Failed
      managedBy: kubernetes.io/job-controller
      podFailurePolicy:
        rules: [{action: FailJob, onExitCodes: {operator: In, values: [1, 2]}}]
      successPolicy:
        rules: [{succeededIndexes: "0"}]
      template:
        metadata:
          labels: {app: report}
        spec:
          restartPolicy: Never
          containers: [{name: c, image: busybox}]
status:
  lastScheduleTime: "2026-01-01T00:00:00Z"
  lastSuccessfulTime: "2026-01-01T00:01:00Z"
  active: [{apiVersion: batch/v1, kind: Job, name: nightly-1, namespace: default, uid: u, resourceVersion: "1"}]
---
apiVersion: batch/v1
kind: CronJob
metadata:
  name: hourly
spec:
  schedule: "@hourly"
  jobTemplate:
    spec:
      template:
        spec:
          restartPolicy: OnFailure
          containers: [{name: c, image: busybox}]
