apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: site-operator
rules:
- {apiGroups: [example.com], resources: [sites], verbs: [get, list, watch]}
- {apiGroups: [example.com], resources: [sites/status], verbs: [update]}
- {apiGroups: [""], resources: [configmaps], verbs: [list, watch, create, update]}
- {apiGroups: [""], resources: [secrets], verbs: [list, watch, create, delete]}
- {apiGroups: [apps], resources: [deployments], verbs: [list, watch, create]}
# For --leader-elect.
- {apiGroups: [coordination.k8s.io], resources: [leases], verbs: [get, create, update]}
- {apiGroups: [""], resources: [events], verbs: [create, patch]}
