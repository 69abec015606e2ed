# The faults that TestEveryContainer tries in each kind of container. containers.txt has upstream's responses.
#
# name            the group's namespace
# metadata, spec  fields of each pod
# valid           fields of the containers that have no fault
# policy          requests that configure admission
# rejects         a fault in create that shows that upstream has loaded the policy
# header          of each request with a fault
# create, update, resize, status   faults by name, as fields of the container or its status

- name: validation
  spec:
    automountServiceAccountToken: false
    volumes: [{name: dir, emptyDir: {}}, {name: disk, persistentVolumeClaim: {claimName: disk}}]
  create:
    none: {}
    name: {name: Not_A_Label}
    name of a container: {name: main}
    name of an init container: {name: setup}
    no image: {image: ""}
    space around the image: {image: " subject:1"}
    pull policy that admission replaces: {imagePullPolicy: Never}
    terminal: {command: [sh], args: [-i], workingDir: /tmp, stdin: true, stdinOnce: true, tty: true}
    termination message: {terminationMessagePath: /end, terminationMessagePolicy: Never}
    port defaults: {ports: [{containerPort: 80}]}
    invalid ports: {ports: [{containerPort: 0, name: Bad, protocol: ICMP, hostPort: 70000}]}
    host port twice: {ports: [{containerPort: 80, hostPort: 80}, {containerPort: 81, hostPort: 80}]}
    container port twice: {ports: [{containerPort: 80}, {containerPort: 80}]}
    variable defaults: {env: [{name: A, valueFrom: {fieldRef: {fieldPath: metadata.name}}}]}
    variable twice: {env: [{name: A}, {name: A}]}
    invalid variables:
      env:
        - {name: A=B}
        - {name: C, value: c, valueFrom: {fieldRef: {fieldPath: spec.unknown}}}
        - {name: D, valueFrom: {resourceFieldRef: {resource: limits.gpu}}}
        - {name: E, valueFrom: {secretKeyRef: {name: s}}}
    variable from a missing volume: {env: [{name: A, valueFrom: {fileKeyRef: {volumeName: none, path: a, key: A}}}]}
    variable from a claim: {env: [{name: A, valueFrom: {fileKeyRef: {volumeName: disk, path: a, key: A}}}]}
    two sources of variables: {envFrom: [{secretRef: {name: s}, configMapRef: {name: c}}]}
    limits become requests: {resources: {limits: {cpu: 1, memory: 1Gi}}}
    request above the limit: {resources: {requests: {cpu: 2}, limits: {cpu: 1}}}
    fractional bytes: {resources: {requests: {memory: 100m, cpu: "0.0001"}}}
    huge pages alone: {resources: {limits: {hugepages-2Mi: 3Mi}}}
    extended resource: {resources: {limits: {example.com/gpu: 1}}}
    unknown claim: {resources: {claims: [{name: none}]}}
    resize policy: {resizePolicy: [{resourceName: cpu, restartPolicy: RestartContainer}]}
    invalid resize policy: {resizePolicy: [{resourceName: gpu, restartPolicy: Never}]}
    restart policy: {restartPolicy: Sometimes}
    restart rule: {restartPolicyRules: [{action: Restart, exitCodes: {operator: In, values: [1]}}]}
    invalid restart rule: {restartPolicy: Never, restartPolicyRules: [{action: Stop}]}
    mount of a missing volume: {volumeMounts: [{name: none, mountPath: /a}]}
    mount path twice: {volumeMounts: [{name: dir, mountPath: /a}, {name: disk, mountPath: /a}]}
    subpath: {volumeMounts: [{name: dir, mountPath: /a, subPath: a}]}
    subpath outside: {volumeMounts: [{name: dir, mountPath: /a, subPathExpr: ../a}]}
    mount propagation: {volumeMounts: [{name: dir, mountPath: /a, mountPropagation: Bidirectional}]}
    device: {volumeDevices: [{name: dir, devicePath: /dev/a}]}
    probe defaults: {readinessProbe: {httpGet: {port: 80}}}
    liveness probe: {livenessProbe: {exec: {command: [a]}, successThreshold: 2}}
    readiness probe: {readinessProbe: {tcpSocket: {port: 80}, terminationGracePeriodSeconds: 1}}
    startup probe: {startupProbe: {}}
    hook defaults: {lifecycle: {postStart: {httpGet: {port: 80}}}}
    hook beyond the grace period: {lifecycle: {preStop: {sleep: {seconds: 31}}}}
    host cgroup namespace: {hostCgroupNamespace: true}
    stop signal: {lifecycle: {stopSignal: SIGUSR1}}
    user: {securityContext: {runAsUser: -1, runAsGroup: -1}}
    privileged without escalation: {securityContext: {privileged: true, allowPrivilegeEscalation: false}}
    profiles: {securityContext: {seccompProfile: {type: Localhost}, appArmorProfile: {type: Localhost}}}
    proc mount: {securityContext: {procMount: Unmasked}}
    host process: {securityContext: {windowsOptions: {hostProcess: true}}}
  update:
    image: {image: "subject:2"}
    no image: {image: ""}
    space around the image: {image: " subject:2"}
    command: {command: [sh]}
  status:
    user: {user: {linux: {uid: -1, gid: -1}}}
    health of an unknown resource: {allocatedResourcesStatus: [{name: example.com/gpu}]}

- name: linux
  spec: {automountServiceAccountToken: false, os: {name: linux}, hostUsers: false, restartPolicy: Never,
    volumes: [{name: disk, persistentVolumeClaim: {claimName: disk}}]}
  create:
    Windows options: {securityContext: {windowsOptions: {runAsUserName: a}}}
    device in a user namespace: {volumeDevices: [{name: disk, devicePath: /dev/a}]}
    restart on resize: {resizePolicy: [{resourceName: cpu, restartPolicy: RestartContainer}]}

- name: windows
  spec: {automountServiceAccountToken: false, os: {name: windows}}
  create:
    Linux options: {securityContext: {runAsUser: 1, capabilities: {}, readOnlyRootFilesystem: true}}

- name: host-network
  spec: {automountServiceAccountToken: false, hostNetwork: true}
  create:
    default host port: {ports: [{containerPort: 80}]}
    other host port: {ports: [{containerPort: 80, hostPort: 81}]}

- name: pod-resources
  spec: {automountServiceAccountToken: false, resources: {limits: {cpu: 1}}}
  create:
    request that the pod inherits: {resources: {requests: {cpu: 500m}}}
    limit above the pod's: {resources: {requests: {cpu: 500m}, limits: {cpu: 2}}}
    request above the pod's limit: {resources: {requests: {cpu: 2}}}

- name: resize
  spec: {automountServiceAccountToken: false, nodeName: small}
  valid: {resources: {requests: {cpu: 100m}, limits: {cpu: 4}}}
  resize:
    larger: {resources: {requests: {cpu: 200m}}}
    larger than the node: {resources: {requests: {cpu: 3}}}
    without a limit: {resources: {limits: null}}
    storage: {resources: {requests: {ephemeral-storage: 1Gi}}}

- name: limit-defaults
  spec: {automountServiceAccountToken: false}
  policy:
    - "POST $NAMESPACE/limitranges {metadata: {name: l},
      spec: {limits: [{type: Container, default: {cpu: 1}, defaultRequest: {cpu: 500m}}]}}"
  rejects: request above the default limit
  create:
    none: {}
    request above the default limit: {resources: {requests: {cpu: 2}}}

- name: limit-bounds
  spec: {automountServiceAccountToken: false}
  valid: {resources: {requests: {cpu: 500m, memory: 1Gi}, limits: {cpu: 500m, memory: 1Gi}}}
  policy:
    - "POST $NAMESPACE/limitranges {metadata: {name: l}, spec: {limits: [
      {type: Container, min: {cpu: 100m}, max: {cpu: 1}, maxLimitRequestRatio: {cpu: 2}},
      {type: Pod, max: {memory: 3Gi}}]}}"
  rejects: maximum
  create:
    minimum: {resources: {limits: {cpu: 50m}}}
    maximum: {resources: {limits: {cpu: 2}}}
    ratio: {resources: {requests: {cpu: 100m}, limits: {cpu: 1}}}
    sum of the pod: {resources: {limits: {memory: 2560Mi}}}
  resize:
    maximum: {resources: {requests: {cpu: 2}, limits: {cpu: 2}}}

- name: quota
  spec: {automountServiceAccountToken: false}
  valid: {resources: {requests: {cpu: 500m}}}
  policy:
    - "POST $NAMESPACE/resourcequotas {metadata: {name: q}, spec: {hard: {cpu: 2}}}"
    - "PATCH $NAMESPACE/resourcequotas/q/status {status: {hard: {cpu: 2}, used: {cpu: 0}}}"
  rejects: alone too large
  create:
    no request: {}
    alone too large: {resources: {requests: {cpu: 3}}}
    together too large: {resources: {requests: {cpu: 1800m}}}
  resize:
    too large: {resources: {requests: {cpu: 3}}}

- name: quota-scope
  spec: {automountServiceAccountToken: false}
  policy:
    - "POST $NAMESPACE/resourcequotas {metadata: {name: q}, spec: {hard: {pods: 0}, scopes: [NotBestEffort]}}"
    - "PATCH $NAMESPACE/resourcequotas/q/status {status: {hard: {pods: 0}, used: {pods: 0}}}"
  rejects: request
  create:
    request: {resources: {requests: {cpu: 1}}}

- name: baseline
  spec: {automountServiceAccountToken: false}
  policy:
    - "PATCH $NAMESPACE {metadata: {labels:
      {pod-security.kubernetes.io/enforce: baseline, pod-security.kubernetes.io/audit: baseline}}}"
  rejects: privileged
  create:
    privileged: {securityContext: {privileged: true}}
    capability: {securityContext: {capabilities: {add: [SYS_ADMIN]}}}

- name: restricted-warning
  spec: {automountServiceAccountToken: false,
    securityContext: {runAsNonRoot: true, seccompProfile: {type: RuntimeDefault}}}
  valid: {securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}}
  policy:
    - "PATCH $NAMESPACE {metadata: {labels: {pod-security.kubernetes.io/enforce: baseline,
      pod-security.kubernetes.io/warn: restricted, pod-security.kubernetes.io/audit: restricted}}}"
  rejects: privileged
  create:
    privileged: {securityContext: {privileged: true}}
    no security context: {}
  update:
    image: {image: "subject:2"}

- name: service-account
  policy:
    - "PATCH $NAMESPACE/serviceaccounts/default
      {metadata: {annotations: {kubernetes.io/enforce-mountable-secrets: 'true'}}, secrets: [{name: listed}]}"
  rejects: variable from another Secret
  create:
    listed Secret: {envFrom: [{secretRef: {name: listed}}]}
    variable from another Secret: {env: [{name: A, valueFrom: {secretKeyRef: {name: other, key: a}}}]}
    all of another Secret: {envFrom: [{secretRef: {name: other}}]}

- name: mirror
  metadata:
    annotations: {kubernetes.io/config.mirror: hash}
    ownerReferences: [{apiVersion: v1, kind: Node, name: small, uid: $NODE_UID, controller: true}]
  spec: {nodeName: small}
  header: {Impersonate-User: ["system:node:small"], Impersonate-Group: ["system:nodes", "system:masters"]}
  create:
    none: {}
    Secret: {envFrom: [{secretRef: {name: s}}]}
    ConfigMap: {env: [{name: A, valueFrom: {configMapKeyRef: {name: c, key: a}}}]}
