# A small shop with several mistakes in it. docs/cookbook.md finds them with SQL.
apiVersion: v1
kind: Namespace
metadata: {name: shop}
---
apiVersion: v1
kind: List
items:
- apiVersion: v1
  kind: ServiceAccount
  metadata: {name: api, namespace: shop}
- apiVersion: v1
  kind: ResourceQuota
  metadata: {name: budget, namespace: shop}
  spec:
    hard: {pods: "10", requests.storage: 20Gi}
- apiVersion: v1
  kind: Secret
  metadata: {name: db-login, namespace: shop}
  stringData: {password: example}
- apiVersion: v1
  kind: ConfigMap
  metadata: {name: old-prices, namespace: shop}
- apiVersion: v1
  kind: PersistentVolumeClaim
  metadata: {name: db-data, namespace: shop}
  spec:
    accessModes: [ReadWriteOnce]
    resources: {requests: {storage: 1536Mi}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: api, namespace: shop}
spec:
  replicas: 2
  selector: {matchLabels: {app: api}}
  template:
    metadata: {labels: {app: api}}
    spec:
      serviceAccountName: api
      containers:
      - name: api
        image: nginx:1.29
        ports: [{name: http, containerPort: 80}]
        readinessProbe: {tcpSocket: {port: http}}
        envFrom: [{secretRef: {name: db-login}}]
        resources:
          requests: {cpu: 250m, memory: 128Mi}
          limits: {memory: 256Mi}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: db, namespace: shop}
spec:
  strategy: {type: Recreate}
  selector: {matchLabels: {app: db}}
  template:
    metadata: {labels: {app: db}}
    spec:
      containers:
      - name: db
        image: redis
        ports: [{name: redis, containerPort: 6379}]
        volumeMounts: [{name: data, mountPath: /data}]
        resources: {requests: {cpu: 500m, memory: 1Gi}}
      volumes: [{name: data, persistentVolumeClaim: {claimName: db-data}}]
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: mailer, namespace: shop}
spec:
  selector: {matchLabels: {app: mailer}}
  template:
    metadata: {labels: {app: mailer}}
    spec:
      containers:
      - name: mailer
        image: busybox:1.37
        command: [sleep, infinity]
        envFrom: [{configMapRef: {name: mail-settings}}]
---
apiVersion: v1
kind: List
items:
- apiVersion: v1
  kind: Pod
  metadata: {name: debug, namespace: shop}
  spec:
    tolerations: [{key: maintenance, operator: Exists}]
    containers:
    - name: debug
      image: busybox:1.37
      command: [sleep, infinity]
      securityContext: {privileged: true}
      volumeMounts: [{name: scratch, mountPath: /scratch}]
    volumes: [{name: scratch, emptyDir: {}}]
- apiVersion: v1
  kind: Pod
  metadata: {name: report, namespace: shop}
  spec:
    containers:
    - {name: report, image: "busybox:1.37", command: [sleep, infinity], resources: {requests: {cpu: "500"}}}
- apiVersion: v1
  kind: Service
  metadata: {name: api, namespace: shop}
  spec:
    selector: {app: api}
    ports: [{name: http, port: 80, targetPort: http}, {name: metrics, port: 9090, targetPort: metrics}]
- apiVersion: v1
  kind: Service
  metadata: {name: db, namespace: shop}
  spec: {selector: {app: database}, ports: [{port: 6379}]}
- apiVersion: networking.k8s.io/v1
  kind: Ingress
  metadata: {name: shop, namespace: shop}
  spec:
    rules:
    - host: shop.example.com
      http:
        paths: [{path: /api, pathType: Prefix, backend: {service: {name: api, port: {number: 80}}}}]
- apiVersion: networking.k8s.io/v1
  kind: NetworkPolicy
  metadata: {name: default-deny, namespace: shop}
  spec: {podSelector: {}, policyTypes: [Ingress]}
- apiVersion: networking.k8s.io/v1
  kind: NetworkPolicy
  metadata: {name: api-to-db, namespace: shop}
  spec:
    podSelector: {matchLabels: {app: db}}
    ingress: [{from: [{podSelector: {matchLabels: {app: api}}}], ports: [{port: redis}]}]
- apiVersion: rbac.authorization.k8s.io/v1
  kind: Role
  metadata: {name: reader, namespace: shop}
  rules: [{apiGroups: [""], resources: ["*"], verbs: [get, list]}]
- apiVersion: rbac.authorization.k8s.io/v1
  kind: RoleBinding
  metadata: {name: api-reads, namespace: shop}
  roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: reader}
  subjects: [{kind: ServiceAccount, name: api}]
