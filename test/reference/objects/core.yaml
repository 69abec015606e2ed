# Objects of the core group but for pods and what holds pod templates.
apiVersion: v1
kind: ConfigMap
metadata:
  name: settings
  namespace: default
  labels: {app.kubernetes.io/name: shop}
  annotations: {example.com/owner: "team a"}
  finalizers: [example.com/keep]
data: {colour: blue, app.properties: "a=1\nb=2\n"}
binaryData: {logo: AAEC}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: settings-fixed, namespace: default}
data: {a: "1"}
binaryData: {b: AAEC}
immutable: true
---
apiVersion: v1
kind: Secret
metadata: {name: opaque, namespace: default}
data: {user: YWRtaW4=}
stringData: {password: "t0p"}
---
apiVersion: v1
kind: Secret
metadata: {name: opaque-fixed, namespace: default}
immutable: true
type: example.com/own
data: {user: YWRtaW4=}
---
apiVersion: v1
kind: Secret
metadata: {name: tls, namespace: default}
type: kubernetes.io/tls
data: {tls.crt: YQ==, tls.key: Yg==}
---
apiVersion: v1
kind: Secret
metadata: {name: registry, namespace: default}
type: kubernetes.io/dockerconfigjson
data: {.dockerconfigjson: eyJhdXRocyI6e319}
---
apiVersion: v1
kind: Secret
metadata: {name: registry-old, namespace: default}
type: kubernetes.io/dockercfg
data: {.dockercfg: e30=}
---
apiVersion: v1
kind: Secret
metadata: {name: basic, namespace: default}
type: kubernetes.io/basic-auth
stringData: {username: u, password: p}
---
apiVersion: v1
kind: Secret
metadata: {name: ssh, namespace: default}
type: kubernetes.io/ssh-auth
data: {ssh-privatekey: YQ==}
---
apiVersion: v1
kind: Secret
metadata:
  name: token
  namespace: default
  annotations: {kubernetes.io/service-account.name: default}
type: kubernetes.io/service-account-token
data: {token: YQ==}
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: builder
  namespace: default
  annotations: {kubernetes.io/enforce-mountable-secrets: "true"}
automountServiceAccountToken: false
imagePullSecrets: [{name: registry}]
secrets:
- {name: token, namespace: default, kind: Secret, apiVersion: v1}
---
apiVersion: v1
kind: LimitRange
metadata: {name: limits, namespace: default}
spec:
  limits:
  - type: Container
    max: {cpu: "2", memory: 1Gi, example.com/gpu: "4"}
    min: {cpu: 100m, memory: 64Mi, example.com/gpu: "1"}
    default: {cpu: "1", memory: 512Mi, example.com/gpu: "2"}
    defaultRequest: {cpu: 200m, memory: 128Mi, example.com/gpu: "2"}
    maxLimitRequestRatio: {cpu: "10"}
  - type: Pod
    max: {cpu: "4", memory: 2Gi}
    min: {cpu: 100m}
    maxLimitRequestRatio: {memory: "4"}
  - type: PersistentVolumeClaim
    max: {storage: 10Gi}
    min: {storage: 1Gi}
---
apiVersion: v1
kind: ResourceQuota
metadata: {name: quota, namespace: default}
spec:
  hard:
    cpu: "10"
    requests.memory: 20Gi
    limits.cpu: "20"
    pods: "10"
    services.nodeports: "2"
    persistentvolumeclaims: "4"
    requests.storage: 100Gi
    gold.storageclass.storage.k8s.io/requests.storage: 10Gi
    count/deployments.apps: "5"
    requests.example.com/gpu: "4"
status:
  hard: {cpu: "10"}
  used: {cpu: "1"}
---
apiVersion: v1
kind: ResourceQuota
metadata: {name: quota-scoped, namespace: default}
spec:
  hard: {pods: "10", cpu: "4"}
  scopes: [NotBestEffort, NotTerminating]
  scopeSelector:
    matchExpressions:
    - {scopeName: PriorityClass, operator: In, values: [high, low]}
    - {scopeName: CrossNamespacePodAffinity, operator: Exists}
---
apiVersion: v1
kind: ResourceQuota
metadata: {name: quota-best-effort, namespace: default}
spec:
  hard: {pods: "10"}
  scopes: [BestEffort, Terminating]
---
apiVersion: v1
kind: ResourceQuota
metadata: {name: quota-volumes, namespace: default}
spec:
  hard: {persistentvolumeclaims: "3", requests.storage: 1Gi}
  scopeSelector:
    matchExpressions:
    - {scopeName: VolumeAttributesClass, operator: In, values: [gold]}
---
apiVersion: v1
kind: Endpoints
metadata: {name: old-style, namespace: default}
subsets:
- addresses:
  - ip: 10.1.2.3
    hostname: a
    nodeName: node-1
    targetRef: {kind: Pod, namespace: default, name: web-1, uid: 7e5a0b6e-6d3a-4d4b-9a53-0d0b1d1b0001}
  - ip: "fd00::1"
  notReadyAddresses:
  - ip: 10.1.2.4
  ports:
  - {name: http, port: 8080, protocol: TCP, appProtocol: http}
  - {name: dns, port: 53, protocol: UDP}
- addresses: [{ip: 10.1.2.5}]
  ports: [{name: x, port: 1}]
---
apiVersion: v1
kind: Event
metadata: {name: seen, namespace: default}
involvedObject: {kind: Pod, namespace: default, name: web-1, apiVersion: v1, uid: 7e5a0b6e-6d3a-4d4b-9a53-0d0b1d1b0001, resourceVersion: "5", fieldPath: "spec.containers{a}"}
reason: Started
message: Started it
type: Normal
count: 2
firstTimestamp: "2024-01-01T00:00:00Z"
lastTimestamp: "2024-01-01T00:01:00Z"
source: {component: kubelet, host: node-1}
---
apiVersion: v1
kind: Event
metadata: {name: seen-new, namespace: default}
involvedObject: {kind: Pod, namespace: default, name: web-1}
reason: Started
action: Starting
message: Started it
type: Warning
eventTime: "2024-01-01T00:00:00.000000Z"
reportingComponent: example.com/worker
reportingInstance: worker-1
related: {kind: Node, name: node-1, apiVersion: v1}
series: {count: 3, lastObservedTime: "2024-01-01T00:00:00.000000Z"}
---
apiVersion: events.k8s.io/v1
kind: Event
metadata: {name: seen-series, namespace: default}
regarding: {kind: Pod, namespace: default, name: web-1}
reason: Started
action: Starting
note: Started it
type: Normal
eventTime: "2024-01-01T00:00:00.000000Z"
reportingController: example.com/worker
reportingInstance: worker-1
related: {kind: Node, name: node-1, apiVersion: v1}
series: {count: 3, lastObservedTime: "2024-01-01T00:00:00.000000Z"}
---
apiVersion: events.k8s.io/v1
kind: Event
metadata: {name: seen-cluster, namespace: default}
regarding: {kind: Node, name: node-1}
reason: Started
action: Starting
note: Started it
type: Warning
eventTime: "2024-01-01T00:00:00.000000Z"
reportingController: example.com/worker
reportingInstance: worker-1
---
apiVersion: v1
kind: Namespace
metadata:
  name: team-a
  labels: {team: a, pod-security.kubernetes.io/enforce: baseline, pod-security.kubernetes.io/enforce-version: latest}
spec:
  finalizers: [kubernetes, example.com/own]
status:
  phase: Active
---
apiVersion: v1
kind: Node
metadata:
  name: node-1
  labels: {kubernetes.io/hostname: node-1, node-role.kubernetes.io/control-plane: ""}
  annotations: {node.alpha.kubernetes.io/ttl: "0"}
spec:
  podCIDR: 10.244.1.0/24
  podCIDRs: [10.244.1.0/24, "fd00:1::/80"]
  providerID: cloud://one
  unschedulable: true
  taints:
  - {key: example.com/dedicated, value: infra, effect: NoSchedule}
  - {key: example.com/slow, effect: NoExecute, timeAdded: "2024-01-01T00:00:00Z"}
status:
  capacity: {cpu: "4", memory: 8Gi, pods: "110", example.com/gpu: "2"}
  allocatable: {cpu: "4", memory: 8Gi, pods: "110"}
  phase: Running
  conditions:
  - {type: Ready, status: "True", reason: KubeletReady, message: ready, lastHeartbeatTime: "2024-01-01T00:00:00Z", lastTransitionTime: "2024-01-01T00:00:00Z"}
  addresses: [{type: InternalIP, address: 10.0.0.1}, {type: Hostname, address: node-1}]
  daemonEndpoints: {kubeletEndpoint: {Port: 10250}}
  nodeInfo: {machineID: a, systemUUID: b, bootID: c, kernelVersion: "6", osImage: os, containerRuntimeVersion: x, kubeletVersion: v1.37.2, kubeProxyVersion: "", operatingSystem: linux, architecture: amd64}
  images: [{names: ["a:1"], sizeBytes: 5}]
  volumesInUse: [kubernetes.io/csi/a]
  volumesAttached: [{name: kubernetes.io/csi/a, devicePath: ""}]
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: data, namespace: default}
spec:
  accessModes: [ReadWriteOnce]
  resources: {requests: {storage: 1Gi}, limits: {storage: 2Gi}}
  storageClassName: gold
  volumeMode: Filesystem
  volumeName: ""
  selector: {matchLabels: {tier: a}, matchExpressions: [{key: zone, operator: In, values: [a, b]}]}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: data-cloned, namespace: default}
spec:
  accessModes: [ReadWriteOncePod]
  resources: {requests: {storage: 1Gi}}
  volumeAttributesClassName: fast
  dataSource: {kind: PersistentVolumeClaim, name: data}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: data-restored, namespace: default}
spec:
  accessModes: [ReadWriteMany, ReadOnlyMany]
  resources: {requests: {storage: 1Gi}}
  volumeMode: Block
  volumeName: pv-7
  dataSourceRef: {apiGroup: snapshot.storage.k8s.io, kind: VolumeSnapshot, name: s1}
status:
  phase: Bound
---
apiVersion: v1
kind: Service
metadata: {name: web, namespace: default}
spec:
  selector: {app: web}
  ports:
  - {name: http, port: 80, targetPort: http, protocol: TCP, appProtocol: kubernetes.io/h2c}
  - {name: dns, port: 53, targetPort: 5353, protocol: UDP}
  sessionAffinity: ClientIP
  sessionAffinityConfig: {clientIP: {timeoutSeconds: 600}}
  internalTrafficPolicy: Local
  ipFamilyPolicy: SingleStack
  ipFamilies: [IPv4]
  publishNotReadyAddresses: true
  externalIPs: [198.51.100.7]
  trafficDistribution: PreferClose
---
apiVersion: v1
kind: Service
metadata: {name: web-fixed, namespace: default}
spec:
  clusterIP: 10.96.0.77
  clusterIPs: [10.96.0.77]
  ports: [{port: 80}]
---
apiVersion: v1
kind: Service
metadata: {name: web-node, namespace: default}
spec:
  type: NodePort
  selector: {app: web}
  externalTrafficPolicy: Local
  ports:
  - {name: http, port: 80, nodePort: 30080}
  - {name: http-udp, port: 80, nodePort: 30080, protocol: UDP}
---
apiVersion: v1
kind: Service
metadata: {name: web-lb, namespace: default}
spec:
  type: LoadBalancer
  selector: {app: web}
  externalTrafficPolicy: Local
  healthCheckNodePort: 30082
  loadBalancerClass: example.com/lb
  loadBalancerIP: 203.0.113.9
  loadBalancerSourceRanges: [203.0.113.0/24]
  allocateLoadBalancerNodePorts: false
  ports: [{name: http, port: 80}]
status:
  loadBalancer: {ingress: [{ip: 203.0.113.9, ipMode: VIP, ports: [{port: 80, protocol: TCP}]}]}
---
apiVersion: v1
kind: Service
metadata: {name: web-lb-open, namespace: default}
spec:
  type: LoadBalancer
  ports: [{name: http, port: 80, nodePort: 30081}]
---
apiVersion: v1
kind: Service
metadata: {name: web-outside, namespace: default}
spec:
  type: ExternalName
  externalName: db.example.com
---
apiVersion: v1
kind: Service
metadata: {name: web-headless, namespace: default}
spec:
  clusterIP: None
  selector: {app: web}
  ports: [{port: 80}]
---
apiVersion: v1
kind: Service
metadata: {name: web-headless-own, namespace: default}
spec:
  clusterIP: None
  ipFamilyPolicy: RequireDualStack
  ipFamilies: [IPv6, IPv4]
---
apiVersion: v1
kind: Service
metadata: {name: web-prefer, namespace: default}
spec:
  ipFamilyPolicy: PreferDualStack
  ports: [{port: 443, targetPort: 8443}]
