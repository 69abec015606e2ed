# A PersistentVolume for each kind of volume that there is or was.
apiVersion: v1
kind: PersistentVolume
metadata: {name: pv-hostpath}
spec:
  capacity: {storage: 1Gi}
  accessModes: [ReadWriteOnce]
  hostPath: {path: /data, type: DirectoryOrCreate}
---
apiVersion: v1
kind: PersistentVolume
metadata: {name: pv-nfs}
spec:
  capacity: {storage: 1Gi}
  accessModes: [ReadWriteOnce]
  nfs: {server: nfs.example.com, path: /share, readOnly: true}
---
apiVersion: v1
kind: PersistentVolume
metadata: {name: pv-csi}
spec:
  capacity: {storage: 1Gi}
  accessModes: [ReadWriteOnce]
  csi:
    driver: csi.example.com
    volumeHandle: vol-1
    readOnly: false
    fsType: ext4
    volumeAttributes: {a: b}
    controllerPublishSecretRef: {name: s, namespace: default}
    nodeStageSecretRef: {name: s, namespace: default}
    nodePublishSecretRef: {name: s, namespace: default}
    controllerExpandSecretRef: {name: s, namespace: default}
    nodeExpandSecretRef: {name: s, namespace: default}
  storageClassName: gold
  volumeMode: Filesystem
  mountOptions: [hard, ro]
  volumeAttributesClassName: fast
  claimRef: {kind: PersistentVolumeClaim, apiVersion: v1, namespace: default, name: data}
status: {phase: Available, message: m, reason: r}
---
apiVersion: v1
kind: PersistentVolume
metadata: {name: pv-local}
spec:
  capacity: {storage: 1Gi}
  accessModes: [ReadWriteOnce]
  local: {path: /mnt/disk, fsType: ext4}
  nodeAffinity:
    required:
      nodeSelectorTerms:
      - matchExpressions: [{key: kubernetes.io/hostname, operator: In, values: [node-1]}]
        matchFields: [{key: metadata.name, operator: In, values: [node-1]}]
---
apiVersion: v1
kind: PersistentVolume
metadata: {name: pv-gce}
spec:
  capacity: {storage: 1Gi}
  accessModes: [ReadWriteOnce]
  gcePersistentDisk: {pdName: d, fsType: ext4, partition: 1, readOnly: true}
---
apiVersion: v1
kind: PersistentVolume
metadata: {name: pv-aws}
spec:
  capacity: {storage: 1Gi}
  accessModes: [ReadWriteOnce]
  awsElasticBlockStore: {volumeID: v, fsType: ext4, partition: 1, readOnly: true}
---
apiVersion: v1
kind: PersistentVolume
metadata: {name: pv-iscsi}
spec:
  capacity: {storage: 1Gi}
  accessModes: [ReadWriteOnce]
  iscsi: {targetPortal: "10.0.0.1:3260", iqn: "iqn.2001-04.com.example:storage", lun: 1, iscsiInterface: default, fsType: ext4, portals: ["10.0.0.2:3260"], chapAuthDiscovery: true, chapAuthSession: true, secretRef: {name: s, namespace: default}, initiatorName: "iqn.1994-05.com.redhat:1"}
---
apiVersion: v1
kind: PersistentVolume
metadata: {name: pv-fc}
spec:
  capacity: {storage: 1Gi}
  accessModes: [ReadWriteOnce]
  fc: {targetWWNs: ["50060e801049cfd1"], lun: 0, fsType: ext4}
---
apiVersion: v1
kind: PersistentVolume
metadata: {name: pv-rbd}
spec:
  capacity: {storage: 1Gi}
  accessModes: [ReadWriteOnce]
  rbd: {monitors: [a, b], image: i, pool: p, user: u, keyring: /k, fsType: ext4, secretRef: {name: s, namespace: default}}
---
apiVersion: v1
kind: PersistentVolume
metadata: {name: pv-cephfs}
spec:
  capacity: {storage: 1Gi}
  accessModes: [ReadWriteOnce]
  cephfs: {monitors: [a, b], path: /p, user: u, secretFile: /f, secretRef: {name: s, namespace: default}}
---
apiVersion: v1
kind: PersistentVolume
metadata: {name: pv-cinder}
spec:
  capacity: {storage: 1Gi}
  accessModes: [ReadWriteOnce]
  cinder: {volumeID: v, fsType: ext4, secretRef: {name: s, namespace: default}}
---
apiVersion: v1
kind: PersistentVolume
metadata: {name: pv-glusterfs}
spec:
  capacity: {storage: 1Gi}
  accessModes: [ReadWriteOnce]
  glusterfs: {endpoints: e, path: p, endpointsNamespace: default}
---
apiVersion: v1
kind: PersistentVolume
metadata: {name: pv-flex}
spec:
  capacity: {storage: 1Gi}
  accessModes: [ReadWriteOnce]
  flexVolume: {driver: example.com/d, fsType: ext4, options: {a: b}, secretRef: {name: s, namespace: default}}
---
apiVersion: v1
kind: PersistentVolume
metadata: {name: pv-azuredisk}
spec:
  capacity: {storage: 1Gi}
  accessModes: [ReadWriteOnce]
  azureDisk: {diskName: d, diskURI: /subscriptions/x, kind: Managed, cachingMode: ReadWrite, fsType: ext4}
---
apiVersion: v1
kind: PersistentVolume
metadata: {name: pv-azurefile}
spec:
  capacity: {storage: 1Gi}
  accessModes: [ReadWriteOnce]
  azureFile: {secretName: s, shareName: x, secretNamespace: default}
---
apiVersion: v1
kind: PersistentVolume
metadata: {name: pv-vsphere}
spec:
  capacity: {storage: 1Gi}
  accessModes: [ReadWriteOnce]
  vsphereVolume: {volumePath: "[ds] x.vmdk", fsType: ext4, storagePolicyName: p, storagePolicyID: i}
---
apiVersion: v1
kind: PersistentVolume
metadata: {name: pv-portworx}
spec:
  capacity: {storage: 1Gi}
  accessModes: [ReadWriteOnce]
  portworxVolume: {volumeID: v, fsType: ext4}
---
apiVersion: v1
kind: PersistentVolume
metadata: {name: pv-quobyte}
spec:
  capacity: {storage: 1Gi}
  accessModes: [ReadWriteOnce]
  quobyte: {registry: "r:1", volume: v, user: u, group: g, tenant: t}
---
apiVersion: v1
kind: PersistentVolume
metadata: {name: pv-scaleio}
spec:
  capacity: {storage: 1Gi}
  accessModes: [ReadWriteOnce]
  scaleIO: {gateway: "https://g", system: s, volumeName: v, storageMode: ThinProvisioned, protectionDomain: d, storagePool: p, secretRef: {name: s, namespace: default}}
---
apiVersion: v1
kind: PersistentVolume
metadata: {name: pv-storageos}
spec:
  capacity: {storage: 1Gi}
  accessModes: [ReadWriteOnce]
  storageos: {volumeName: v, volumeNamespace: space, fsType: ext4, secretRef: {name: s, namespace: default, kind: Secret}}
---
apiVersion: v1
kind: PersistentVolume
metadata: {name: pv-photon}
spec:
  capacity: {storage: 1Gi}
  accessModes: [ReadWriteOnce]
  photonPersistentDisk: {pdID: x, fsType: ext4}
---
apiVersion: v1
kind: PersistentVolume
metadata: {name: pv-flocker}
spec:
  capacity: {storage: 1Gi}
  accessModes: [ReadWriteOnce]
  flocker: {datasetName: d}
