apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata:
  name: web
spec:
  parentRefs:
    - name: edge
  hostnames: [web.example]
  rules:
    - backendRefs:
        - {name: stable, port: 80, weight: 9}
        - {name: canary, port: 80, weight: 1}
