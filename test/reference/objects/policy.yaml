apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: min
spec:
  minAvailable: 2
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels: {app: web}
    matchExpressions:
    - {key: tier, operator: In, values: [a, b]}
    - {key: old, operator: DoesNotExist}
status:
  observedGeneration: 1
  disruptionsAllowed: 1
  currentHealthy: 3
  desiredHealthy: 2
  expectedPods: 3
  disruptedPods: {web-1: "2026-01-01T00:00:00Z"}
  conditions:
  - {type: DisruptionAllowed, status: "True", reason: SufficientPods, message: "", observedGeneration: 1, lastTransitionTime: "2026-01-01T00:00:00Z"}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: max
spec:
  maxUnavailable: 30%
  unhealthyPodEvictionPolicy: IfHealthyBudget
  selector: {matchLabels: {app: web}}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: everything
spec:
  minAvailable: 0
  selector: {}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: nothing
spec: {maxUnavailable: 1}
