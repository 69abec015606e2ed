apiVersion: apps/v1
kind: Deployment
metadata:
  name: heron
  namespace: shop
spec:
  # There is no replica count, so applying this file does not override the HPA.
  strategy:
    type: Recreate  # a rolling update would need spare quota
  selector:
    matchLabels: {app: heron}
  template:
    metadata:
      labels: {app: heron}
    spec:
      containers:
        - name: app
          image: registry.k8s.io/hpa-example
          resources: {}
---
apiVersion: v1
kind: Service
metadata:
  name: heron
  namespace: shop
spec:
  selector: {app: heron}
  ports:
    - port: 80
---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata:
  name: heron
  namespace: shop
spec:
  scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: heron}
  minReplicas: 1
  maxReplicas: 4
  metrics:
    - type: Resource
      resource:
        name: cpu
        target: {type: Utilization, averageUtilization: 40}
