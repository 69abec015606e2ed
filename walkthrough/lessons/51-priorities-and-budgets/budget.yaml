apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {name: heron}
spec:
  minAvailable: 1
  selector:
    matchLabels: {app: example}
