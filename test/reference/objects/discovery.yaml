apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata:
  name: full
  labels: {kubernetes.io/service-name: web, endpointslice.kubernetes.io/managed-by: tests.example.com}
addressType: IPv4
endpoints:
- addresses: [10.1.2.3]
  conditions: {ready: true, serving: true, terminating: false}
  hostname: a
  nodeName: node-a
  zone: z1
  targetRef: {kind: Pod, namespace: default, name: web-1, uid: u1, apiVersion: v1, resourceVersion: "7", fieldPath: x}
  deprecatedTopology: {example.com/rack: r1}
  hints: {forZones: [{name: z1}], forNodes: [{name: node-a}]}
- addresses: [10.1.2.4, 10.1.2.5]
ports:
- {name: http, port: 80, protocol: TCP, appProtocol: http}
- {name: dns, port: 53, protocol: UDP}
- {name: "s", port: 9, protocol: SCTP, appProtocol: example.com/x}
---
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata: {name: six}
addressType: IPv6
endpoints: [{addresses: ["2001:db8::1"], conditions: {ready: false}}]
ports: [{port: 80}]
---
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata: {name: names}
addressType: FQDN
endpoints: [{addresses: [a.example.com]}]
ports: [{}]
---
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata: {name: empty}
addressType: IPv4
endpoints: []
