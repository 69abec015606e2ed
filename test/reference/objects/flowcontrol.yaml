# Valid objects of flowcontrol.apiserver.k8s.io, each with as many fields as can stand together.
apiVersion: flowcontrol.apiserver.k8s.io/v1
kind: PriorityLevelConfiguration
metadata: {name: queued}
spec:
  type: Limited
  limited:
    nominalConcurrencyShares: 10
    lendablePercent: 20
    borrowingLimitPercent: 30
    limitResponse: {type: Queue, queuing: {queues: 16, handSize: 4, queueLengthLimit: 20}}
---
apiVersion: flowcontrol.apiserver.k8s.io/v1
kind: PriorityLevelConfiguration
metadata: {name: refused}
spec: {type: Limited, limited: {limitResponse: {type: Reject}}}
---
apiVersion: flowcontrol.apiserver.k8s.io/v1
kind: FlowSchema
metadata: {name: of-team}
spec:
  priorityLevelConfiguration: {name: queued}
  matchingPrecedence: 500
  distinguisherMethod: {type: ByUser}
  rules:
  - subjects:
    - {kind: User, user: {name: ann}}
    - {kind: Group, group: {name: ops}}
    - {kind: ServiceAccount, serviceAccount: {name: bot, namespace: default}}
    resourceRules:
    - {verbs: [get, list], apiGroups: [apps, ""], resources: [pods, deployments/status], namespaces: [default]}
    - {verbs: ["*"], apiGroups: ["*"], resources: ["*"], clusterScope: true, namespaces: ["*"]}
    nonResourceRules: [{verbs: [get], nonResourceURLs: [/healthz, /metrics/*]}]
---
apiVersion: flowcontrol.apiserver.k8s.io/v1
kind: FlowSchema
metadata: {name: bare}
spec: {priorityLevelConfiguration: {name: queued}}
