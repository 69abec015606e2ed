apiVersion: scheduling.k8s.io/v1
kind: PriorityClass
metadata: {name: full}
value: 100000
globalDefault: false
description: for what matters
preemptionPolicy: Never
---
apiVersion: scheduling.k8s.io/v1
kind: PriorityClass
metadata: {name: bare}
value: -5
---
apiVersion: scheduling.k8s.io/v1
kind: PriorityClass
metadata: {name: zero}
