# The object that "create" starts from, by resource. Pods select their scenario's nodes, and stay unscheduled without any.
namespaces: {apiVersion: v1, kind: Namespace, metadata: &cluster {labels: {scenario: $NS}}}
configmaps: {apiVersion: v1, kind: ConfigMap, metadata: &namespaced {namespace: $NS}}
secrets: {apiVersion: v1, kind: Secret, metadata: *namespaced}
serviceaccounts: {apiVersion: v1, kind: ServiceAccount, metadata: *namespaced}
events: {apiVersion: v1, kind: Event, metadata: *namespaced}
resourcequotas: {apiVersion: v1, kind: ResourceQuota, metadata: *namespaced}
leases: {apiVersion: coordination.k8s.io/v1, kind: Lease, metadata: {namespace: kube-node-lease}}
priorityclasses: {apiVersion: scheduling.k8s.io/v1, kind: PriorityClass, metadata: *cluster}
nodes:
  apiVersion: v1
  kind: Node
  metadata: {labels: {scenario: $NS, topology.kubernetes.io/region: $NS, topology.kubernetes.io/zone: a}}
  status:
    capacity: {cpu: "4", memory: 4Gi, pods: "10"}
    conditions: [{type: Ready, status: "True"}]

pods:
  apiVersion: v1
  kind: Pod
  metadata: {namespace: $NS, labels: &labels {app: web}}
  spec: &pod {nodeSelector: {scenario: $NS}, containers: [{name: c, image: nginx}]}
deployments: &workload
  apiVersion: apps/v1
  kind: Deployment
  metadata: *namespaced
  spec: {selector: {matchLabels: *labels}, template: {metadata: {labels: *labels}, spec: *pod}}
replicasets: {<<: *workload, kind: ReplicaSet}
statefulsets: {<<: *workload, kind: StatefulSet}
daemonsets: {<<: *workload, kind: DaemonSet}
jobs:
  apiVersion: batch/v1
  kind: Job
  metadata: *namespaced
  spec: &job {template: {metadata: {labels: *labels}, spec: {<<: *pod, restartPolicy: Never}}}
cronjobs: # due once a script sets an old lastScheduleTime
  {apiVersion: batch/v1, kind: CronJob, metadata: *namespaced, spec: {schedule: "@every 24h", jobTemplate: {spec: *job}}}
controllerrevisions: {apiVersion: apps/v1, kind: ControllerRevision, metadata: {namespace: $NS, labels: *labels}}
poddisruptionbudgets:
  {apiVersion: policy/v1, kind: PodDisruptionBudget, metadata: *namespaced, spec: {selector: {matchLabels: *labels}}}

services: {apiVersion: v1, kind: Service, metadata: *namespaced, spec: {selector: *labels, ports: [{port: 80}]}}
endpoints: {apiVersion: v1, kind: Endpoints, metadata: *namespaced}
endpointslices: {apiVersion: discovery.k8s.io/v1, kind: EndpointSlice, metadata: *namespaced}
servicecidrs: {apiVersion: networking.k8s.io/v1, kind: ServiceCIDR, metadata: *cluster}
ipaddresses: {apiVersion: networking.k8s.io/v1, kind: IPAddress, metadata: *cluster}

storageclasses: {apiVersion: storage.k8s.io/v1, kind: StorageClass, metadata: *cluster, provisioner: $NS}
csidrivers: {apiVersion: storage.k8s.io/v1, kind: CSIDriver, metadata: *cluster}
csinodes: {apiVersion: storage.k8s.io/v1, kind: CSINode, metadata: *cluster}
csistoragecapacities: {apiVersion: storage.k8s.io/v1, kind: CSIStorageCapacity, metadata: *namespaced, storageClassName: $NS}
persistentvolumes:
  apiVersion: v1
  kind: PersistentVolume
  metadata: *cluster
  spec: {storageClassName: $NS, accessModes: [ReadWriteOnce], capacity: {storage: 1Gi}, csi: {driver: $NS, volumeHandle: a}}
persistentvolumeclaims:
  apiVersion: v1
  kind: PersistentVolumeClaim
  metadata: *namespaced
  spec: {storageClassName: $NS, accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}

rays: {apiVersion: $NS.example.com/v1, kind: Ray, metadata: *namespaced}
customresourcedefinitions:
  apiVersion: apiextensions.k8s.io/v1
  kind: CustomResourceDefinition
  metadata: *cluster
  spec:
    group: $NS.example.com
    scope: Namespaced
    names: {plural: rays, kind: Ray}
    versions:
    - name: v1
      served: true
      storage: true
      schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}
      subresources: {scale: {specReplicasPath: .spec.size, statusReplicasPath: .status.size}}
validatingadmissionpolicies:
  apiVersion: admissionregistration.k8s.io/v1
  kind: ValidatingAdmissionPolicy
  metadata: *cluster
  spec:
    matchConstraints:
      resourceRules: [{apiGroups: [$NS.example.com], apiVersions: [v1], operations: [CREATE], resources: [rays]}]
validatingwebhookconfigurations:
  apiVersion: admissionregistration.k8s.io/v1
  kind: ValidatingWebhookConfiguration
  metadata: *cluster
  webhooks:
  - name: gone.example.com
    clientConfig: {service: {namespace: $NS, name: gone}}
    rules: [{apiGroups: [$NS.example.com], apiVersions: [v1], operations: [DELETE], resources: [rays]}]
    admissionReviewVersions: [v1]
    sideEffects: None
clusterroles:
  apiVersion: rbac.authorization.k8s.io/v1
  kind: ClusterRole
  metadata: *cluster
  rules: [{apiGroups: [""], resources: [pods], verbs: [get]}]
