# Objects that refer to each other by UID.
apiVersion: v1
kind: List
items:
- {apiVersion: v1, kind: Namespace, metadata: {name: shop, uid: ns}}
- {apiVersion: project.openshift.io/v1, kind: Project, metadata: {name: shop, uid: ns}}
- {apiVersion: v1, kind: Node, metadata: {name: node, uid: n1}}
- {apiVersion: apps/v1, kind: Deployment, metadata: {name: web, uid: d1, namespace: shop}}
- {apiVersion: apps/v1, kind: Deployment, metadata: {name: db, uid: d2, namespace: shop}}
- {apiVersion: apps/v1, kind: ReplicaSet, metadata: {name: web-1, uid: r1, namespace: shop,
    ownerReferences: [{apiVersion: apps/v1, kind: Deployment, name: web, uid: d1}]}}
- {apiVersion: apps/v1, kind: ReplicaSet, metadata: {name: db-1, uid: r2, namespace: shop,
    ownerReferences: [{apiVersion: extensions/v1beta1, kind: Deployment, name: db, uid: d2}]}}
- {apiVersion: apps/v1, kind: ReplicaSet, metadata: {name: db-1, uid: r3, namespace: other}}
- {apiVersion: v1, kind: Pod, metadata: {name: web-1-a, uid: p1, namespace: shop,
    ownerReferences: [{apiVersion: apps/v1, kind: ReplicaSet, name: web-1, uid: r1}]}}
- {apiVersion: v1, kind: Pod, metadata: {name: db-1-a, uid: p2, namespace: shop,
    ownerReferences: [{apiVersion: apps/v1, kind: ReplicaSet, name: db-1, uid: r2}]}}
- {apiVersion: v1, kind: Pod, metadata: {name: orphan, uid: p3, namespace: shop,
    ownerReferences: [{apiVersion: apps/v1, kind: ReplicaSet, name: gone, uid: r4}]}}
- {apiVersion: v1, kind: Pod, metadata: {name: static, uid: p4, namespace: shop,
    ownerReferences: [{apiVersion: v1, kind: Node, name: node, uid: n1}]}}
- {apiVersion: events.k8s.io/v1, kind: Event, metadata: {name: pulled, uid: e1, namespace: shop},
    regarding: {apiVersion: v1, kind: Pod, name: db-1-a, uid: p2, namespace: shop}}
- {apiVersion: discovery.k8s.io/v1, kind: EndpointSlice, metadata: {name: web, uid: s1, namespace: shop},
    endpoints: [{targetRef: {kind: Pod, name: web-1-a, uid: p1, namespace: shop}}, {addresses: [10.0.0.1]}]}
- {apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: data, uid: c1, namespace: shop}}
- {apiVersion: v1, kind: PersistentVolume, metadata: {name: bound, uid: v1}, status: {phase: Bound},
    spec: {claimRef: {kind: PersistentVolumeClaim, name: data, uid: c1, namespace: shop}}}
- {apiVersion: v1, kind: PersistentVolume, metadata: {name: released, uid: v2}, status: {phase: Released},
    spec: {claimRef: {kind: PersistentVolumeClaim, name: data, uid: c2, namespace: shop}}}
- {apiVersion: v1, kind: ServiceAccount, metadata: {name: robot, uid: a1, namespace: shop}}
- {apiVersion: v1, kind: ServiceAccount, metadata: {name: default, uid: a2, namespace: shop}}
- {apiVersion: v1, kind: Secret, metadata: {name: token, uid: t1, namespace: shop,
    annotations: {kubernetes.io/service-account.name: robot, kubernetes.io/service-account.uid: a1}}}
