apiVersion: node.k8s.io/v1
kind: RuntimeClass
metadata: {name: full}
handler: kata-fc
overhead: {podFixed: {cpu: 250m, memory: 120Mi, ephemeral-storage: 1Gi}}
scheduling:
  nodeSelector: {kata: "yes", example.com/x: "y"}
  tolerations:
  - {key: kata, operator: Equal, value: "yes", effect: NoSchedule}
  - {key: slow, operator: Exists, effect: NoExecute, tolerationSeconds: 60}
---
apiVersion: node.k8s.io/v1
kind: RuntimeClass
metadata: {name: bare}
handler: kata
---
apiVersion: node.k8s.io/v1
kind: RuntimeClass
metadata: {name: empty}
handler: kata
overhead: {}
scheduling: {}
