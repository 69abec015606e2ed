# One pod per node. A pod takes 10 seconds to become ready, and 5 to shut down.
# lab.yaml replaces some names for each student.
apiVersion: apps/v1
kind: Deployment
metadata: {name: tickets}
spec:
  replicas: 3
  strategy: {type: Recreate}
  selector: {matchLabels: {app: tickets}}
  template:
    metadata:
      labels: {app: tickets}
      annotations:
        kuberow.dev/simulate-ready-delay: 10s
        kuberow.dev/simulate-stop-delay: 5s
    spec:
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
          - topologyKey: kubernetes.io/hostname
            labelSelector: {matchLabels: {app: tickets}}
      containers:
      - {name: tickets, image: "ferry/tickets:winter"}
---
apiVersion: v1
kind: Service
metadata: {name: tickets}
spec:
  selector: {app: tickets}
  ports: [{port: 80}]
