# A draft. It has not been applied.
apiVersion: gateway.networking.k8s.io/v1
kind: ReferenceGrant
metadata: {name: beta, namespace: shop}
spec:
  from:
    - {group: gateway.networking.k8s.io, kind: HTTPRoute, namespace: shop}
  to:
    - {group: "", kind: Service, name: heron-beta}
