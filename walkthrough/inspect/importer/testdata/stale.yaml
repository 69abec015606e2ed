# A dump without ServiceAccounts, with a missing and an outdated ControllerRevision, and two deletions that are due.
apiVersion: v1
kind: List
items:
- apiVersion: v1
  kind: Node
  metadata: {name: w}
  status:
    allocatable: {pods: "20"}
    conditions: [{type: Ready, status: "True"}]
- apiVersion: apps/v1
  kind: DaemonSet
  metadata: {name: agent, uid: ds}
  spec:
    selector: {matchLabels: {app: agent}}
    template:
      metadata: {labels: {app: agent}}
      spec: {serviceAccountName: agent, terminationGracePeriodSeconds: 0, containers: [{name: c, image: app}]}
- apiVersion: v1
  kind: Pod
  metadata:
    name: agent-a
    labels: {app: agent, controller-revision-hash: old}
    ownerReferences: [{apiVersion: apps/v1, kind: DaemonSet, name: agent, uid: ds, controller: true}]
  spec: {nodeName: w, serviceAccountName: agent, containers: [{name: c, image: app}]}
  status: {phase: Running, conditions: [{type: Ready, status: "True"}]}
- apiVersion: apps/v1
  kind: StatefulSet
  metadata: {name: db, uid: sts}
  spec:
    selector: {matchLabels: {app: db}}
    template:
      metadata: {labels: {app: db}}
      spec: {containers: [{name: c, image: db}]}
- apiVersion: apps/v1
  kind: ControllerRevision
  metadata:
    name: db-old
    labels: {app: db}
    ownerReferences: [{apiVersion: apps/v1, kind: StatefulSet, name: db, uid: sts, controller: true}]
  revision: 3
  data: {spec: {template: {metadata: {creationTimestamp: null}}}}
- apiVersion: v1
  kind: Pod
  metadata:
    name: db-0
    labels: {app: db, controller-revision-hash: db-old}
    ownerReferences: [{apiVersion: apps/v1, kind: StatefulSet, name: db, uid: sts, controller: true}]
  spec: {nodeName: w, containers: [{name: c, image: db}]}
  status: {phase: Running, conditions: [{type: Ready, status: "True"}]}
- apiVersion: v1
  kind: Secret
  type: kubernetes.io/service-account-token
  metadata:
    name: token
    annotations: {kubernetes.io/service-account.name: default, kubernetes.io/service-account.uid: account}
- apiVersion: v1
  kind: Pod
  metadata: {name: leaving, deletionTimestamp: "2020-01-01T00:00:00Z", deletionGracePeriodSeconds: 1}
  spec: {nodeName: w, containers: [{name: c, image: app}]}
  status: {phase: Running}
- apiVersion: batch/v1
  kind: Job
  metadata: {name: expired}
  spec:
    ttlSecondsAfterFinished: 1
    manualSelector: true
    selector: {matchLabels: {app: job}}
    template:
      metadata: {labels: {app: job}}
      spec: {restartPolicy: Never, containers: [{name: c, image: app}]}
  status:
    conditions: [{type: Complete, status: "True", lastTransitionTime: "2020-01-01T00:00:00Z"}]
