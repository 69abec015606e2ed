# Valid objects of storage.k8s.io, each with as many fields as can stand together.
apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata: {name: fast, annotations: {storageclass.kubernetes.io/is-default-class: "true"}}
provisioner: csi.example.com
parameters: {type: ssd, iops: "100"}
reclaimPolicy: Retain
mountOptions: [noatime, ro]
allowVolumeExpansion: true
volumeBindingMode: WaitForFirstConsumer
allowedTopologies:
- matchLabelExpressions: [{key: topology.kubernetes.io/zone, values: [a, b]}, {key: rack, values: ["1"]}]
- matchLabelExpressions: [{key: topology.kubernetes.io/zone, values: [c]}]
---
apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata: {name: plain}
provisioner: example.com/plain
---
apiVersion: storage.k8s.io/v1
kind: CSIDriver
metadata: {name: csi.example.com}
spec:
  attachRequired: false
  podInfoOnMount: true
  volumeLifecycleModes: [Persistent, Ephemeral]
  storageCapacity: true
  fsGroupPolicy: File
  tokenRequests: [{audience: vault, expirationSeconds: 3600}, {audience: ""}]
  requiresRepublish: true
  seLinuxMount: true
  nodeAllocatableUpdatePeriodSeconds: 30
  serviceAccountTokenInSecrets: true
---
apiVersion: storage.k8s.io/v1
kind: CSIDriver
metadata: {name: plain.example.com}
spec: {}
---
apiVersion: storage.k8s.io/v1
kind: CSINode
metadata: {name: node-a}
spec:
  drivers:
  - {name: csi.example.com, nodeID: i-1, topologyKeys: [example.com/zone, rack], allocatable: {count: 20}}
  - {name: other.example.com, nodeID: i-2}
---
apiVersion: storage.k8s.io/v1
kind: CSIStorageCapacity
metadata: {name: cap-1, namespace: default}
storageClassName: fast
nodeTopology: {matchLabels: {zone: a}, matchExpressions: [{key: rack, operator: In, values: ["1"]}]}
capacity: 100Gi
maximumVolumeSize: 10Gi
---
apiVersion: storage.k8s.io/v1
kind: VolumeAttributesClass
metadata: {name: gold}
driverName: csi.example.com
parameters: {iops: "5000", throughput: "200"}
---
apiVersion: storage.k8s.io/v1
kind: VolumeAttachment
metadata: {name: by-name}
spec: {attacher: csi.example.com, nodeName: node-a, source: {persistentVolumeName: pv-1}}
---
apiVersion: storage.k8s.io/v1
kind: VolumeAttachment
metadata: {name: in-line}
spec:
  attacher: csi.example.com
  nodeName: node-a
  source:
    inlineVolumeSpec:
      accessModes: [ReadWriteOnce]
      persistentVolumeReclaimPolicy: Retain
      volumeMode: Filesystem
      mountOptions: [ro]
      csi: {driver: csi.example.com, volumeHandle: vol-1, fsType: ext4, readOnly: true, volumeAttributes: {a: b}, nodePublishSecretRef: {name: s, namespace: default}}
