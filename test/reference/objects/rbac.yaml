# Valid objects of rbac.authorization.k8s.io, each with as many fields as can stand together.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {name: all-kinds, labels: {rbac.example.com/aggregate: "true"}}
rules:
- {verbs: [get, list], apiGroups: [""], resources: [pods, pods/log], resourceNames: [a]}
- {verbs: ["*"], nonResourceURLs: [/healthz, /metrics/*]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {name: sum}
aggregationRule:
  clusterRoleSelectors:
  - {matchLabels: {rbac.example.com/aggregate: "true"}, matchExpressions: [{key: zone, operator: In, values: [a]}]}
  - matchExpressions: [{key: tier, operator: Exists}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {name: some, namespace: default}
rules:
- {verbs: [get], apiGroups: [apps, batch], resources: [deployments, jobs], resourceNames: [x, z]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: bind, namespace: default}
subjects:
- {kind: User, name: ann, apiGroup: rbac.authorization.k8s.io}
- {kind: Group, name: ops, apiGroup: rbac.authorization.k8s.io}
- {kind: ServiceAccount, name: bot, namespace: default}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: view}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {name: bind-all}
subjects:
- {kind: ServiceAccount, name: bot, namespace: default}
- {kind: Group, name: "system:masters"}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: view}
