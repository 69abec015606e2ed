# Every type of metric, and behavior both ways.
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata:
  name: full
  annotations: {team: a}
spec:
  minReplicas: 2
  maxReplicas: 10
  scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: web}
  metrics:
  - type: Resource
    resource: {name: cpu, target: {type: Utilization, averageUtilization: 60}}
  - type: Resource
    resource: {name: memory, target: {type: AverageValue, averageValue: 200Mi}}
  - type: ContainerResource
    containerResource: {name: cpu, container: app, target: {type: Utilization, averageUtilization: 70}}
  - type: Pods
    pods:
      metric: {name: qps, selector: {matchLabels: {verb: get}, matchExpressions: [{key: code, operator: NotIn, values: ["500"]}]}}
      target: {type: AverageValue, averageValue: "10"}
  - type: Object
    object:
      describedObject: {apiVersion: networking.k8s.io/v1, kind: Ingress, name: main}
      metric: {name: requests}
      target: {type: Value, value: 2k}
  - type: External
    external:
      metric: {name: queue, selector: {matchLabels: {q: a}}}
      target: {type: AverageValue, averageValue: "30"}
  behavior:
    scaleDown:
      stabilizationWindowSeconds: 60
      selectPolicy: Min
      tolerance: 50m
      policies:
      - {type: Percent, value: 50, periodSeconds: 30}
      - {type: Pods, value: 2, periodSeconds: 60}
    scaleUp:
      stabilizationWindowSeconds: 0
      selectPolicy: Disabled
      policies: [{type: Pods, value: 4, periodSeconds: 15}]
status:
  observedGeneration: 1
  lastScaleTime: "2026-01-01T00:00:00Z"
  currentReplicas: 3
  desiredReplicas: 4
  conditions: [{type: AbleToScale, status: "True", reason: r, message: m, lastTransitionTime: "2026-01-01T00:00:00Z"}]
  currentMetrics:
  - {type: Resource, resource: {name: cpu, current: {averageUtilization: 50, averageValue: 100m}}}
  - {type: Pods, pods: {metric: {name: qps}, current: {averageValue: "9"}}}
  - {type: External, external: {metric: {name: queue}, current: {averageValue: "3", value: "9"}}}
---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata:
  name: simple
spec:
  maxReplicas: 3
  scaleTargetRef: {apiVersion: apps/v1, kind: StatefulSet, name: db}
---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata:
  name: up-only
spec:
  maxReplicas: 3
  scaleTargetRef: {kind: ReplicationController, name: rc}
  behavior: {scaleUp: {stabilizationWindowSeconds: 30}, scaleDown: {}}
  metrics:
  - type: External
    external: {metric: {name: queue}, target: {type: Value, value: "100"}}
  - type: Object
    object:
      describedObject: {kind: Service, name: s}
      metric: {name: hits, selector: {}}
      target: {type: AverageValue, averageValue: 500m}
---
apiVersion: autoscaling/v1
kind: HorizontalPodAutoscaler
metadata:
  name: one
spec:
  minReplicas: 1
  maxReplicas: 4
  targetCPUUtilizationPercentage: 70
  scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: web}
status:
  observedGeneration: 1
  lastScaleTime: "2026-01-01T00:00:00Z"
  currentReplicas: 3
  desiredReplicas: 4
  currentCPUUtilizationPercentage: 65
---
# What v1 has no fields for travels in annotations.
apiVersion: autoscaling/v1
kind: HorizontalPodAutoscaler
metadata:
  name: annotated
  annotations:
    autoscaling.alpha.kubernetes.io/metrics: '[{"type":"Pods","pods":{"metricName":"qps","targetAverageValue":"10"}},{"type":"Resource","resource":{"name":"memory","targetAverageUtilization":40}}]'
    autoscaling.alpha.kubernetes.io/behavior: '{"ScaleUp":{"StabilizationWindowSeconds":5,"Policies":[{"Type":"Pods","Value":1,"PeriodSeconds":10}]}}'
    autoscaling.alpha.kubernetes.io/conditions: '[{"type":"AbleToScale","status":"True","lastTransitionTime":"2026-01-01T00:00:00Z","reason":"r","message":"m"}]'
    autoscaling.alpha.kubernetes.io/current-metrics: '[{"type":"Resource","resource":{"name":"cpu","currentAverageUtilization":30,"currentAverageValue":"30m"}}]'
    other: kept
spec:
  maxReplicas: 4
  scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: web}
