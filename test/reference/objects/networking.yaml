apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: full
spec:
  ingressClassName: ic
  defaultBackend: {service: {name: fallback, port: {name: http}}}
  tls:
  - {hosts: [a.example.com, "*.example.org"], secretName: tls-a}
  - {secretName: tls-b}
  rules:
  - host: a.example.com
    http:
      paths:
      - {path: /, pathType: Prefix, backend: {service: {name: web, port: {number: 80}}}}
      - {path: /exact, pathType: Exact, backend: {service: {name: web, port: {name: http}}}}
      - {pathType: ImplementationSpecific, backend: {resource: {apiGroup: example.com, kind: Bucket, name: b}}}
  - host: "*.example.org"
    http:
      paths:
      - {path: /foo.*, pathType: ImplementationSpecific, backend: {service: {name: web, port: {number: 8080}}}}
  - host: c.example.com
status:
  loadBalancer:
    ingress:
    - {ip: 192.0.2.1, ports: [{port: 80, protocol: TCP}, {port: 443, protocol: TCP, error: example.com/BadPort}]}
    - {hostname: lb.example.com}
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: backend
  annotations: {kubernetes.io/ingress.class: old}
spec:
  defaultBackend: {resource: {apiGroup: example.com, kind: Bucket, name: b}}
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: hostless
spec:
  rules:
  - http: {paths: [{path: /a, pathType: Prefix, backend: {service: {name: web, port: {number: 80}}}}]}
---
apiVersion: networking.k8s.io/v1
kind: IngressClass
metadata:
  name: scoped
  annotations: {ingressclass.kubernetes.io/is-default-class: "false"}
spec:
  controller: example.com/ingress-controller
  parameters: {apiGroup: example.com, kind: Params, name: p, scope: Namespace, namespace: default}
---
apiVersion: networking.k8s.io/v1
kind: IngressClass
metadata:
  name: wide
spec:
  controller: example.com/ingress
  parameters: {kind: ConfigMap, name: p}
---
apiVersion: networking.k8s.io/v1
kind: IngressClass
metadata:
  name: bare
spec: {controller: example.com/ingress}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: full
spec:
  podSelector:
    matchLabels: {app: web}
    matchExpressions: [{key: tier, operator: Exists}]
  policyTypes: [Ingress, Egress]
  ingress:
  - from:
    - ipBlock: {cidr: 10.0.0.0/8, except: [10.1.0.0/16, 10.2.3.0/24]}
    - namespaceSelector: {matchLabels: {team: a}}
      podSelector: {matchLabels: {app: client}}
    - podSelector: {}
    ports:
    - {protocol: TCP, port: 80}
    - {protocol: UDP, port: dns}
    - {protocol: SCTP, port: 1000, endPort: 2000}
    - {}
  - {}
  egress:
  - to:
    - ipBlock: {cidr: "fd00::/8", except: ["fd00:1::/32"]}
    - namespaceSelector: {}
    ports: [{port: 443}]
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: egress
spec:
  podSelector: {}
  egress: [{}]
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: deny
spec: {podSelector: {}}
---
apiVersion: networking.k8s.io/v1
kind: ServiceCIDR
metadata:
  name: dual
spec: {cidrs: [10.97.0.0/24, "fd00:1234::/112"]}
status:
  conditions: [{type: Ready, status: "True", reason: r, message: m, observedGeneration: 1, lastTransitionTime: "2026-01-01T00:00:00Z"}]
---
apiVersion: networking.k8s.io/v1
kind: ServiceCIDR
metadata:
  name: six
spec: {cidrs: ["fd00:1235::/112"]}
---
apiVersion: networking.k8s.io/v1
kind: IPAddress
metadata:
  name: 10.97.0.9
spec: {parentRef: {group: "", resource: services, namespace: default, name: web}}
---
apiVersion: networking.k8s.io/v1
kind: IPAddress
metadata:
  name: "fd00::9"
spec: {parentRef: {group: gateway.networking.k8s.io, resource: gateways, name: gw}}
