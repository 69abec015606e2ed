apiVersion: coordination.k8s.io/v1
kind: Lease
metadata: {name: full}
spec:
  holderIdentity: me
  leaseDurationSeconds: 15
  leaseTransitions: 3
  acquireTime: "2026-01-01T00:00:00.000000Z"
  renewTime: "2026-01-01T00:00:10.123456Z"
---
apiVersion: coordination.k8s.io/v1
kind: Lease
metadata: {name: elected}
spec:
  holderIdentity: me
  preferredHolder: you
  strategy: OldestEmulationVersion
---
apiVersion: coordination.k8s.io/v1
kind: Lease
metadata: {name: bare}
