# Valid objects of resource.k8s.io, each with as many fields as can stand together.
apiVersion: resource.k8s.io/v1
kind: DeviceClass
metadata: {name: gpu.example.com, labels: {team: graphics}}
spec:
  selectors:
  - cel: {expression: 'device.driver == "gpu.example.com" && device.attributes["gpu.example.com"].model == "a100"'}
  - cel: {expression: 'device.capacity["gpu.example.com"].memory.compareTo(quantity("10Gi")) >= 0'}
  config:
  - opaque: {driver: gpu.example.com, parameters: {apiVersion: gpu.example.com/v1, kind: Mode, sharing: time}}
  extendedResourceName: example.com/gpu
---
apiVersion: resource.k8s.io/v1
kind: DeviceClass
metadata: {name: any-device}
spec: {}
---
apiVersion: resource.k8s.io/v1
kind: ResourceClaim
metadata: {name: exact, namespace: default, annotations: {note: one}}
spec:
  devices:
    requests:
    - name: big
      exactly:
        deviceClassName: gpu.example.com
        selectors: [{cel: {expression: 'device.attributes["gpu.example.com"].index > 2'}}]
        allocationMode: ExactCount
        count: 2
        tolerations:
        - {key: gpu.example.com/broken, operator: Exists, effect: NoSchedule}
        - {key: slow, operator: Equal, value: "very", effect: NoExecute, tolerationSeconds: 30}
        capacity: {requests: {memory: 1Gi}}
    - name: all
      exactly: {deviceClassName: nic.example.com, allocationMode: All}
    constraints:
    - {requests: [big], matchAttribute: gpu.example.com/numa}
    - {distinctAttribute: gpu.example.com/board}
    config:
    - {requests: [big, all], opaque: {driver: gpu.example.com, parameters: {a: 1}}}
---
apiVersion: resource.k8s.io/v1
kind: ResourceClaim
metadata: {name: either, namespace: default}
spec:
  devices:
    requests:
    - name: card
      firstAvailable:
      - {name: large, deviceClassName: gpu.example.com, count: 1, selectors: [{cel: {expression: "true"}}], tolerations: [{operator: Exists}]}
      - {name: small, deviceClassName: gpu-small.example.com, allocationMode: All}
    constraints:
    - {requests: [card/large], matchAttribute: gpu.example.com/numa}
    config:
    - {requests: [card], opaque: {driver: gpu.example.com, parameters: {}}}
---
apiVersion: resource.k8s.io/v1
kind: ResourceClaimTemplate
metadata: {name: from-template, namespace: default}
spec:
  metadata: {labels: {app: train}, annotations: {note: two}}
  spec:
    devices:
      requests:
      - name: card
        exactly:
          deviceClassName: gpu.example.com
          selectors: [{cel: {expression: "device.allowMultipleAllocations == true"}}]
          tolerations: [{key: slow, value: "yes"}]
      - name: other
        firstAvailable: [{name: one, deviceClassName: nic.example.com}]
      constraints: [{requests: [card, other/one], matchAttribute: example.com/numa}]
      config: [{requests: [card], opaque: {driver: gpu.example.com, parameters: {a: {b: c}}}}]
---
apiVersion: resource.k8s.io/v1
kind: ResourceSlice
metadata: {name: node-a-gpus}
spec:
  driver: gpu.example.com
  nodeName: node-a
  pool: {name: node-a/pool, generation: 1, resourceSliceCount: 1}
  devices:
  - name: gpu-0
    attributes:
      model: {string: a100}
    capacity:
      memory: {value: 40Gi, requestPolicy: {default: 10Gi, validValues: [5Gi, 10Gi, 20Gi]}}
    allowMultipleAllocations: true
    bindsToNode: true
    bindingConditions: [gpu.example.com/ready]
    bindingFailureConditions: [gpu.example.com/failed]
    taints: [{key: gpu.example.com/broken, value: fan, effect: NoSchedule, timeAdded: "2026-01-02T03:04:05Z"}]
  - name: gpu-1
    attributes:
      gpu.example.com/driverVersion: {version: 1.2.3-alpha.1}
    capacity:
      gpu.example.com/memory: {value: "80", requestPolicy: {default: "10", validRange: {min: "5", max: "40", step: "5"}}}
    allowMultipleAllocations: true
---
apiVersion: resource.k8s.io/v1
kind: ResourceSlice
metadata: {name: everywhere}
spec:
  driver: nic.example.com
  perDeviceNodeSelection: true
  pool: {name: shared, generation: 3, resourceSliceCount: 2}
  devices:
  - name: nic-0
    nodeName: node-a
    attributes: {index: {int: 7}}
    consumesCounters: [{counterSet: board, counters: {lanes: {value: "2"}}}]
  - name: nic-1
    nodeSelector: {nodeSelectorTerms: [{matchExpressions: [{key: zone, operator: In, values: [a]}]}]}
    attributes: {fast: {bool: true}}
  - {name: nic-2, allNodes: true}
---
apiVersion: resource.k8s.io/v1
kind: ResourceSlice
metadata: {name: counters}
spec:
  driver: nic.example.com
  nodeSelector: {nodeSelectorTerms: [{matchExpressions: [{key: zone, operator: In, values: [a]}]}]}
  pool: {name: shared, generation: 3, resourceSliceCount: 2}
  sharedCounters:
  - {name: board, counters: {lanes: {value: "16"}}}
  - {name: other, counters: {lanes: {value: "16"}}}
---
apiVersion: resource.k8s.io/v1
kind: DeviceTaintRule
metadata: {name: broken-fan}
spec:
  deviceSelector: {driver: gpu.example.com, pool: node-a/pool, device: gpu-0}
  taint: {key: gpu.example.com/broken, value: fan, effect: NoExecute, timeAdded: "2026-01-02T03:04:05Z"}
