# Everything that can make an API server connect to another server. Tests replace PORT.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingWebhookConfiguration
metadata: {name: all}
webhooks:
- name: all.example.com
  admissionReviewVersions: [v1]
  sideEffects: None
  clientConfig: {url: "https://127.0.0.1:PORT"}
  rules:
  - {apiGroups: ["*"], apiVersions: ["*"], operations: ["*"], resources: ["*"]}
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: cakes.example.com}
spec:
  group: example.com
  scope: Cluster
  names: {plural: cakes, kind: Cake}
  conversion:
    strategy: Webhook
    webhook:
      conversionReviewVersions: [v1]
      clientConfig: {url: "https://127.0.0.1:PORT"}
  versions:
  - {name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object}}}
  - {name: v2, served: true, schema: {openAPIV3Schema: {type: object, properties: {flavor: {type: string}}}}}
---
apiVersion: example.com/v2
kind: Cake
metadata: {name: birthday}
flavor: lemon
---
apiVersion: v1
kind: Service
metadata: {name: outside}
spec:
  type: ExternalName
  externalName: 127.0.0.1
  ports: [{port: PORT}]
---
apiVersion: v1
kind: Node
metadata: {name: worker}
status:
  addresses: [{type: InternalIP, address: 127.0.0.1}]
  conditions:
  - {type: Ready, status: "True"}
---
apiVersion: v1
kind: Pod
metadata: {name: local}
spec:
  nodeName: worker
  containers: [{name: web, image: nginx}]
status:
  phase: Running
  podIP: 127.0.0.1
  podIPs: [{ip: 127.0.0.1}]
  containerStatuses:
  - {name: web, ready: true, started: true, state: {running: {startedAt: "2024-01-02T03:04:05Z"}}}
---
apiVersion: apiregistration.k8s.io/v1
kind: APIService
metadata: {name: v1.other.example.com}
spec:
  group: other.example.com
  version: v1
  groupPriorityMinimum: 100
  versionPriority: 100
  service: {namespace: default, name: outside, port: PORT}
status:
  conditions:
  - {type: Available, status: "True"}
