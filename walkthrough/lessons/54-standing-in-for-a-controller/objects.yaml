apiVersion: coordination.k8s.io/v1
kind: Lease
metadata: {name: cleaner}
spec: {holderIdentity: replica-1, leaseDurationSeconds: 15, leaseTransitions: 0}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: disks}
data: {logs: 10Gi, heron: 20Gi}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: logs, finalizers: [example.com/disk]}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: heron, finalizers: [example.com/audit, example.com/disk]}
