# A Gateway of the built-in class, and a route to the Service in web.yaml. Run kuberow install gateway-api first.
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata:
  name: edge
spec:
  gatewayClassName: kuberow
  listeners:
    - {name: http, protocol: HTTP, port: 80}
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata:
  name: shop
spec:
  parentRefs:
    - name: edge
  hostnames: [shop.example]
  rules:
    - backendRefs:
        - {name: web, port: 80}
