apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata:
  name: heron
  namespace: shop
spec:
  parentRefs:
    - {name: edge, namespace: default}
  hostnames: [heron.example]
  rules:
    - backendRefs:
        - {name: heron, port: 80}
    - matches:
        - headers:
            - {name: X-Beta, value: "on"}
      backendRefs:
        - {name: heron-beta, namespace: labs, port: 80}
