# Pods that use most fields between them. Mutate changes the first two items of
# a list, so that what has many alternatives (volumes, handlers) is spread over
# several pods. They want the service accounts default and runner, and the
# priority class high and runtime class sandboxed (objects/prerequisites.jsonl).
apiVersion: v1
kind: Pod
metadata:
  name: pod-main
  labels: {app: web, tier: front}
  annotations: {note: first}
spec:
  automountServiceAccountToken: false
  serviceAccountName: runner
  enableServiceLinks: false
  restartPolicy: Always
  terminationGracePeriodSeconds: 20
  activeDeadlineSeconds: 600
  hostname: web
  subdomain: sites
  setHostnameAsFQDN: false
  shareProcessNamespace: true
  schedulerName: other-scheduler
  priorityClassName: high
  preemptionPolicy: PreemptLowerPriority
  nodeSelector: {disk: ssd}
  imagePullSecrets: [{name: pull}]
  readinessGates: [{conditionType: example.com/ready}]
  hostAliases: [{ip: 10.1.2.3, hostnames: [db.internal, db]}]
  dnsPolicy: None
  dnsConfig:
    nameservers: [192.0.2.1, "2001:db8::1"]
    searches: [a.example, b.example]
    options: [{name: ndots, value: "2"}, {name: edns0}]
  os: {name: linux}
  securityContext:
    runAsUser: 1000
    runAsGroup: 3000
    runAsNonRoot: true
    fsGroup: 2000
    fsGroupChangePolicy: OnRootMismatch
    supplementalGroups: [4000, 4001]
    supplementalGroupsPolicy: Merge
    sysctls: [{name: kernel.shm_rmid_forced, value: "0"}, {name: net.ipv4.tcp_syncookies, value: "1"}]
    seccompProfile: {type: RuntimeDefault}
    seLinuxOptions: {level: "s0:c123,c456", user: u, role: r, type: t}
    seLinuxChangePolicy: MountOption
    appArmorProfile: {type: Localhost, localhostProfile: web}
  tolerations:
  - {key: dedicated, operator: Equal, value: batch, effect: NoExecute, tolerationSeconds: 30}
  - {key: gpu, operator: Exists, effect: NoSchedule}
  volumes:
  - {name: data, emptyDir: {medium: Memory, sizeLimit: 64Mi}}
  - {name: conf, configMap: {name: cm, defaultMode: 416, optional: true, items: [{key: k, path: dir/k, mode: 256}]}}
  containers:
  - name: web
    image: registry.example/web:1.2
    command: [/web]
    args: [--port, "8080"]
    workingDir: /srv
    imagePullPolicy: IfNotPresent
    stdin: true
    stdinOnce: true
    tty: true
    terminationMessagePath: /tmp/end
    terminationMessagePolicy: FallbackToLogsOnError
    ports:
    - {name: http, containerPort: 8080, protocol: TCP}
    - {name: dns, containerPort: 53, protocol: UDP, hostPort: 5353, hostIP: 127.0.0.1}
    env:
    - {name: A, value: "1"}
    - {name: POD_IP, valueFrom: {fieldRef: {apiVersion: v1, fieldPath: status.podIP}}}
    - {name: CPU, valueFrom: {resourceFieldRef: {resource: limits.cpu, divisor: 1m, containerName: web}}}
    envFrom:
    - {configMapRef: {name: cm, optional: true}}
    - {secretRef: {name: sec, optional: false}, prefix: S_}
    resources:
      limits: {cpu: 500m, memory: 128Mi, ephemeral-storage: 1Gi, example.com/gpu: "1"}
      requests: {cpu: 100m, memory: 64Mi}
    resizePolicy:
    - {resourceName: cpu, restartPolicy: NotRequired}
    - {resourceName: memory, restartPolicy: RestartContainer}
    volumeMounts:
    - {name: data, mountPath: /data, subPath: web, mountPropagation: None}
    - {name: conf, mountPath: /conf, readOnly: true, recursiveReadOnly: IfPossible}
    livenessProbe:
      httpGet: {path: /live, port: http, scheme: HTTPS, host: example.com, httpHeaders: [{name: X-A, value: b}]}
      initialDelaySeconds: 1
      timeoutSeconds: 2
      periodSeconds: 3
      failureThreshold: 4
      terminationGracePeriodSeconds: 5
    readinessProbe: {tcpSocket: {port: 8080, host: 127.0.0.1}, successThreshold: 2}
    startupProbe: {exec: {command: [cat, /x]}}
    lifecycle:
      postStart: {exec: {command: [sh, -c, "true"]}}
      preStop: {sleep: {seconds: 5}}
    securityContext:
      allowPrivilegeEscalation: false
      privileged: false
      readOnlyRootFilesystem: true
      runAsNonRoot: true
      runAsUser: 1001
      runAsGroup: 3001
      procMount: Default
      capabilities: {add: [NET_ADMIN], drop: [ALL]}
      seccompProfile: {type: Localhost, localhostProfile: profiles/web.json}
      seLinuxOptions: {level: s0}
      appArmorProfile: {type: RuntimeDefault}
  - name: side
    image: busybox
    volumeMounts: [{name: data, mountPath: /data, subPathExpr: $(A)}]
    env: [{name: A, value: x}]
status:
  phase: Running
  message: text
  reason: Why
  hostIP: 192.0.2.10
  hostIPs: [{ip: 192.0.2.10}, {ip: "2001:db8::10"}]
  podIP: 10.1.2.3
  podIPs: [{ip: 10.1.2.3}, {ip: "2001:db8:1::3"}]
  nominatedNodeName: node-1
  startTime: "2026-01-02T03:04:05Z"
  qosClass: Burstable
  observedGeneration: 1
  conditions:
  - {type: Ready, status: "False", reason: ContainersNotReady, message: text, lastTransitionTime: "2026-01-02T03:04:05Z", lastProbeTime: "2026-01-02T03:04:05Z", observedGeneration: 1}
  - {type: example.com/ready, status: "True"}
  containerStatuses:
  - name: web
    image: registry.example/web:1.2
    imageID: sha256:abc
    containerID: docker://abc
    ready: true
    started: true
    restartCount: 2
    state: {running: {startedAt: "2026-01-02T03:04:05Z"}}
    lastState: {terminated: {exitCode: 1, reason: Error, message: text, signal: 9, startedAt: "2026-01-02T03:04:05Z", finishedAt: "2026-01-02T03:04:06Z", containerID: docker://abc}}
    allocatedResources: {cpu: 100m, memory: 64Mi}
    resources: {requests: {cpu: 100m, memory: 64Mi}, limits: {cpu: 500m}}
    volumeMounts: [{name: data, mountPath: /data, readOnly: true, recursiveReadOnly: Enabled}]
    user: {linux: {uid: 1001, gid: 3001, supplementalGroups: [1, 2]}}
    allocatedResourcesStatus: [{name: example.com/gpu, resources: [{resourceID: a, health: Healthy}, {resourceID: b, health: Unhealthy, message: text}]}]
  - {name: side, image: busybox, imageID: "", ready: false, restartCount: 0, state: {waiting: {reason: CrashLoopBackOff, message: text}}}
---
apiVersion: v1
kind: Pod
metadata:
  name: pod-plain
spec:
  automountServiceAccountToken: false
  containers:
  - {name: c, image: nginx}
---
apiVersion: v1
kind: Pod
metadata:
  name: pod-init
  labels: {app: init}
spec:
  automountServiceAccountToken: false
  restartPolicy: OnFailure
  initContainers:
  - name: setup
    image: busybox:1.36
    command: [sh, -c, "true"]
    resources: {limits: {cpu: "1", memory: 1Gi}, requests: {cpu: "1", memory: 1Gi}}
    env: [{name: A, value: a}, {name: B, value: $(A)-b}]
    volumeMounts: [{name: cache, mountPath: /cache}]
  - name: sidecar
    image: busybox:1.36
    restartPolicy: Always
    ports: [{containerPort: 9000, name: side}]
    startupProbe: {grpc: {port: 9000, service: health}}
    livenessProbe: {httpGet: {port: 9000}}
    lifecycle: {preStop: {httpGet: {path: /stop, port: side}}, postStart: {tcpSocket: {port: 9000}}}
    resources: {requests: {cpu: 50m}}
  containers:
  - name: main
    image: busybox:1.36
    restartPolicy: Never
    restartPolicyRules:
    - {action: Restart, exitCodes: {operator: In, values: [42, 43]}}
    volumeMounts: [{name: cache, mountPath: /cache}]
    livenessProbe: {grpc: {port: 1234}}
  volumes:
  - {name: cache, emptyDir: {}}
status:
  phase: Succeeded
  qosClass: Burstable
  containerStatuses:
  - {name: main, image: busybox, imageID: x, ready: false, restartCount: 0, state: {terminated: {exitCode: 7}}}
  initContainerStatuses:
  - {name: setup, image: busybox, imageID: x, ready: true, restartCount: 0, state: {terminated: {exitCode: 0}}}
  - {name: sidecar, image: busybox, imageID: x, ready: true, restartCount: 0, state: {terminated: {exitCode: 0}}}
---
apiVersion: v1
kind: Pod
metadata:
  name: pod-affinity
  labels: {app: near, version: "2"}
spec:
  automountServiceAccountToken: false
  schedulingGates: [{name: example.com/first}, {name: second}]
  nodeSelector: {zone: a}
  affinity:
    nodeAffinity:
      requiredDuringSchedulingIgnoredDuringExecution:
        nodeSelectorTerms:
        - matchExpressions:
          - {key: disk, operator: In, values: [ssd, nvme]}
          - {key: cores, operator: Gt, values: ["4"]}
          matchFields: [{key: metadata.name, operator: In, values: [node-1]}]
        - matchExpressions: [{key: gpu, operator: Exists}]
      preferredDuringSchedulingIgnoredDuringExecution:
      - {weight: 10, preference: {matchExpressions: [{key: a, operator: NotIn, values: [b]}]}}
    podAffinity:
      requiredDuringSchedulingIgnoredDuringExecution:
      - topologyKey: kubernetes.io/hostname
        labelSelector: {matchLabels: {app: db}, matchExpressions: [{key: tier, operator: In, values: [x]}]}
        namespaces: [other]
        namespaceSelector: {matchLabels: {team: a}}
        matchLabelKeys: [version]
        mismatchLabelKeys: [team]
      preferredDuringSchedulingIgnoredDuringExecution:
      - weight: 5
        podAffinityTerm: {topologyKey: zone, labelSelector: {matchLabels: {app: web}}}
    podAntiAffinity:
      requiredDuringSchedulingIgnoredDuringExecution:
      - topologyKey: kubernetes.io/hostname
        labelSelector: {matchExpressions: [{key: app, operator: Exists}]}
      preferredDuringSchedulingIgnoredDuringExecution:
      - weight: 100
        podAffinityTerm: {topologyKey: zone, namespaceSelector: {}}
  topologySpreadConstraints:
  - maxSkew: 1
    topologyKey: topology.kubernetes.io/zone
    whenUnsatisfiable: DoNotSchedule
    labelSelector: {matchLabels: {app: near}}
    minDomains: 2
    nodeAffinityPolicy: Honor
    nodeTaintsPolicy: Ignore
    matchLabelKeys: [version]
  - {maxSkew: 2, topologyKey: rack, whenUnsatisfiable: ScheduleAnyway}
  containers:
  - {name: c, image: nginx}
---
apiVersion: v1
kind: Pod
metadata:
  name: pod-host
spec:
  automountServiceAccountToken: false
  hostNetwork: true
  hostPID: true
  hostIPC: true
  nodeName: node-1
  dnsPolicy: ClusterFirstWithHostNet
  volumes:
  - {name: host, hostPath: {path: /var/log, type: DirectoryOrCreate}}
  - {name: disk, persistentVolumeClaim: {claimName: disk, readOnly: true}}
  containers:
  - name: c
    image: nginx@sha256:0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef
    ports: [{containerPort: 80, hostPort: 80}, {containerPort: 443}]
    securityContext: {privileged: true}
    volumeMounts: [{name: host, mountPath: /log, mountPropagation: Bidirectional}]
    volumeDevices: [{name: disk, devicePath: /dev/xvda}]
---
apiVersion: v1
kind: Pod
metadata:
  name: pod-windows
spec:
  automountServiceAccountToken: false
  os: {name: windows}
  hostNetwork: true
  securityContext:
    windowsOptions: {hostProcess: true, runAsUserName: "NT AUTHORITY\\SYSTEM", gmsaCredentialSpecName: gmsa, gmsaCredentialSpec: spec}
  containers:
  - name: c
    image: win
    securityContext: {windowsOptions: {runAsUserName: "dom\\user"}}
---
apiVersion: v1
kind: Pod
metadata:
  name: pod-resources
spec:
  automountServiceAccountToken: false
  runtimeClassName: sandboxed
  resources:
    limits: {cpu: "2", memory: 1Gi, hugepages-2Mi: 8Mi}
    requests: {cpu: "1", memory: 512Mi, hugepages-2Mi: 8Mi}
  resourceClaims:
  - {name: gpu, resourceClaimName: claim}
  - {name: nic, resourceClaimTemplateName: template}
  containers:
  - name: c
    image: nginx
    resources:
      limits: {cpu: "1", memory: 256Mi, hugepages-2Mi: 4Mi, example.com/dev: "2"}
      requests: {cpu: 500m, memory: 128Mi}
      claims: [{name: gpu, request: one}, {name: nic}]
    volumeMounts: [{name: huge, mountPath: /huge}]
  volumes:
  - {name: huge, emptyDir: {medium: HugePages-2Mi}}
status:
  phase: Pending
  qosClass: Burstable
  resourceClaimStatuses: [{name: nic, resourceClaimName: pod-resources-nic}, {name: gpu}]
  extendedResourceClaimStatus: {resourceClaimName: pod-resources-extended, requestMappings: [{containerName: c, resourceName: example.com/dev, requestName: r}]}
---
apiVersion: v1
kind: Pod
metadata:
  name: pod-user-namespace
spec:
  automountServiceAccountToken: false
  hostUsers: false
  hostnameOverride: other.name.example
  volumes:
  - name: all
    projected:
      defaultMode: 292
      sources:
      - configMap: {name: cm, optional: true, items: [{key: a, path: a}]}
      - secret: {name: sec, items: [{key: b, path: b, mode: 384}]}
  - name: more
    projected:
      sources:
      - serviceAccountToken: {audience: vault, expirationSeconds: 600, path: token}
      - downwardAPI: {items: [{path: labels, fieldRef: {fieldPath: metadata.labels}}, {path: cpu, mode: 256, resourceFieldRef: {containerName: c, resource: requests.cpu}}]}
  - name: certs
    projected:
      sources:
      - clusterTrustBundle: {name: bundle, path: ca.pem, optional: true}
  serviceAccountName: runner
  containers:
  - name: c
    image: nginx
    securityContext: {procMount: Unmasked}
    volumeMounts: [{name: all, mountPath: /all}, {name: more, mountPath: /more}]
---
apiVersion: v1
kind: Pod
metadata:
  name: pod-trust
spec:
  automountServiceAccountToken: false
  serviceAccountName: runner
  volumes:
  - name: a
    projected:
      sources:
      - clusterTrustBundle: {signerName: example.com/signer, labelSelector: {matchLabels: {a: b}}, path: ca.pem}
      - podCertificate: {signerName: example.com/signer, keyType: ED25519, maxExpirationSeconds: 86400, credentialBundlePath: bundle.pem}
  - name: b
    downwardAPI:
      defaultMode: 420
      items:
      - {path: labels, fieldRef: {fieldPath: "metadata.labels['app']"}, mode: 256}
      - {path: mem, resourceFieldRef: {containerName: c, resource: limits.memory, divisor: 1Mi}}
  containers: [{name: c, image: nginx, resources: {limits: {memory: 1Gi}}}]
---
apiVersion: v1
kind: Pod
metadata:
  name: pod-claims
spec:
  automountServiceAccountToken: false
  volumes:
  - name: scratch
    ephemeral:
      volumeClaimTemplate:
        metadata: {labels: {a: b}, annotations: {c: d}}
        spec:
          accessModes: [ReadWriteOnce]
          storageClassName: fast
          volumeMode: Filesystem
          resources: {requests: {storage: 1Gi}, limits: {storage: 2Gi}}
          selector: {matchLabels: {x: z}}
          dataSource: {apiGroup: snapshot.storage.k8s.io, kind: VolumeSnapshot, name: snap}
  - {name: inline, csi: {driver: csi.example.com, readOnly: true, fsType: ext4, volumeAttributes: {a: b}, nodePublishSecretRef: {name: s}}}
  containers: [{name: c, image: nginx}]
---
apiVersion: v1
kind: Pod
metadata:
  name: pod-images
spec:
  automountServiceAccountToken: false
  volumes:
  - {name: img, image: {reference: "registry.example/models:1", pullPolicy: IfNotPresent}}
  - {name: sec, secret: {secretName: sec, defaultMode: 256, optional: false, items: [{key: a, path: a, mode: 256}, {key: b, path: b}]}}
  containers:
  - name: c
    image: nginx
    volumeMounts: [{name: img, mountPath: /img, subPath: sub}]
    env:
    - {name: S, valueFrom: {secretKeyRef: {name: sec, key: a, optional: true}}}
    - {name: C, valueFrom: {configMapKeyRef: {name: cm, key: a}}}
---
apiVersion: v1
kind: Pod
metadata:
  name: pod-network-volumes
spec:
  automountServiceAccountToken: false
  volumes:
  - {name: nfs, nfs: {server: nfs.example, path: /export, readOnly: true}}
  - {name: iscsi, iscsi: {targetPortal: "10.0.2.15:3260", iqn: "iqn.2001-04.com.example:storage.disk1", lun: 0, fsType: ext4, chapAuthSession: true, chapAuthDiscovery: true, secretRef: {name: chap}, initiatorName: "iqn.1996-04.com.example:ini", portals: ["10.0.2.16:3260"]}}
  containers: [{name: c, image: nginx}]
---
apiVersion: v1
kind: Pod
metadata:
  name: pod-rbd
spec:
  automountServiceAccountToken: false
  volumes:
  - {name: rbd, rbd: {monitors: ["10.16.154.78:6789"], image: foo, pool: kube, user: admin, keyring: /etc/ceph/keyring, fsType: ext4, readOnly: true, secretRef: {name: s}}}
  - {name: ceph, cephfs: {monitors: ["10.16.154.78:6789"], path: /some, user: admin, secretFile: /etc/s, secretRef: {name: s}, readOnly: true}}
  containers: [{name: c, image: nginx}]
---
apiVersion: v1
kind: Pod
metadata:
  name: pod-cloud
spec:
  automountServiceAccountToken: false
  volumes:
  - {name: gce, gcePersistentDisk: {pdName: d, fsType: ext4, partition: 1, readOnly: true}}
  - {name: aws, awsElasticBlockStore: {volumeID: v, fsType: ext4, partition: 1}}
  containers: [{name: c, image: nginx}]
---
apiVersion: v1
kind: Pod
metadata:
  name: pod-azure
spec:
  automountServiceAccountToken: false
  volumes:
  - {name: disk, azureDisk: {diskName: d, diskURI: "https://blob.example/d.vhd", cachingMode: ReadWrite, fsType: ext4, kind: Shared}}
  - {name: file, azureFile: {secretName: s, shareName: share, readOnly: true}}
  containers: [{name: c, image: nginx}]
---
apiVersion: v1
kind: Pod
metadata:
  name: pod-others
spec:
  automountServiceAccountToken: false
  volumes:
  - {name: fc, fc: {targetWWNs: ["500a0982991b8dc5"], lun: 2, fsType: ext4}}
  - {name: cinder, cinder: {volumeID: v, fsType: ext4, secretRef: {name: s}}}
  containers: [{name: c, image: nginx}]
---
apiVersion: v1
kind: Pod
metadata:
  name: pod-vendors
spec:
  automountServiceAccountToken: false
  volumes:
  - {name: px, portworxVolume: {volumeID: v, fsType: ext4}}
  - {name: scale, scaleIO: {gateway: "https://g", system: s, secretRef: {name: s}, volumeName: v, storageMode: ThinProvisioned, protectionDomain: p, storagePool: q, fsType: xfs}}
  containers: [{name: c, image: nginx}]
---
apiVersion: v1
kind: Pod
metadata:
  name: pod-oldest
spec:
  automountServiceAccountToken: false
  volumes:
  - {name: flex, flexVolume: {driver: example/d, fsType: ext4, secretRef: {name: s}, options: {a: b}}}
  - {name: vsphere, vsphereVolume: {volumePath: p, fsType: ext4, storagePolicyName: gold}}
  containers: [{name: c, image: nginx}]
---
apiVersion: v1
kind: Pod
metadata:
  name: pod-gone
spec:
  automountServiceAccountToken: false
  volumes:
  - {name: q, quobyte: {registry: "reg:7861", volume: v, user: u, group: g}}
  - {name: s, storageos: {volumeName: v, volumeNamespace: ns, fsType: ext4, secretRef: {name: s}}}
  containers: [{name: c, image: nginx}]
---
apiVersion: v1
kind: Pod
metadata:
  name: pod-gone-too
spec:
  automountServiceAccountToken: false
  volumes:
  - {name: p, photonPersistentDisk: {pdID: p, fsType: ext4}}
  - {name: g, glusterfs: {endpoints: e, path: p}}
  - {name: git, gitRepo: {repository: "https://git.example/r.git", directory: d, revision: main}}
  - {name: f, flocker: {datasetName: d}}
  containers: [{name: c, image: nginx}]
---
apiVersion: v1
kind: Pod
metadata:
  name: pod-git
spec:
  automountServiceAccountToken: false
  volumes:
  - {name: git, gitRepo: {repository: "https://git.example/r.git", directory: d, revision: main}}
  - {name: f, flocker: {datasetName: d}}
  containers: [{name: c, image: nginx}]
