apiVersion: v1
kind: ServiceAccount
metadata:
  name: provisioner
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: provisioner
rules:
  - {apiGroups: [example.com], resources: [accounts], verbs: [get, list]}
  - {apiGroups: [""], resources: [secrets, configmaps], verbs: [get, create]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: provisioner
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: provisioner}
subjects:
  - {kind: ServiceAccount, name: provisioner, namespace: default}
