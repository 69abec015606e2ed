apiVersion: v1
kind: Namespace
metadata: {name: alder}
---
apiVersion: v1
kind: Namespace
metadata: {name: birch}
---
apiVersion: v1
kind: Namespace
metadata: {name: cedar}
---
apiVersion: v1
kind: Namespace
metadata: {name: elm}
---
apiVersion: v1
kind: Namespace
metadata: {name: fir}
---
apiVersion: v1
kind: Namespace
metadata: {name: hazel}
---
apiVersion: v1
kind: Namespace
metadata: {name: juniper}
---
apiVersion: v1
kind: Namespace
metadata: {name: larch}
---
apiVersion: v1
kind: Namespace
metadata: {name: maple}
---
apiVersion: v1
kind: Namespace
metadata: {name: oak}
---
apiVersion: v1
kind: Namespace
metadata: {name: pine}
---
apiVersion: v1
kind: Namespace
metadata: {name: rowan}
---
apiVersion: v1
kind: Namespace
metadata: {name: spruce, labels: {pod-security.kubernetes.io/enforce: restricted}}
---
apiVersion: v1
kind: Namespace
metadata: {name: walnut}
---
apiVersion: v1
kind: Namespace
metadata: {name: willow}
---
apiVersion: v1
kind: Namespace
metadata: {name: yew}
---
apiVersion: v1
kind: Namespace
metadata: {name: yew-ops}
---
apiVersion: v1
kind: Namespace
metadata: {name: yew-test}
---
# Task 2
apiVersion: apps/v1
kind: Deployment
metadata: {name: ledger, namespace: birch}
spec:
  replicas: 1
  selector: {matchLabels: {app: ledger}}
  template:
    metadata: {labels: {app: ledger}}
    spec:
      containers:
        - name: app
          image: busybox:1.37
          command: [sh, -c, 'mkdir -p /var/log/app; while true; do date >>/var/log/app/out.log; sleep 30; done']
      terminationGracePeriodSeconds: 1
---
# Task 3
apiVersion: apps/v1
kind: Deployment
metadata: {name: gallery, namespace: cedar}
spec:
  replicas: 1
  selector: {matchLabels: {app: gallery}}
  template:
    metadata: {labels: {app: gallery}}
    spec:
      containers:
        - name: app
          image: nginx:1.27
          volumeMounts: [{name: data, mountPath: /uploads}]
      volumes: [{name: data, emptyDir: {}}]
---
# Task 4
apiVersion: apps/v1
kind: Deployment
metadata: {name: checkout, namespace: elm}
spec:
  replicas: 3
  selector: {matchLabels: {app: checkout}}
  template:
    metadata: {labels: {app: checkout}}
    spec:
      containers:
        - name: app
          image: nginx:1.26
          env: [{name: PRICES, value: net}]
---
# Task 5
apiVersion: apps/v1
kind: Deployment
metadata: {name: shop-blue, namespace: fir}
spec:
  replicas: 2
  selector: {matchLabels: {app: shop, slot: blue}}
  template:
    metadata: {labels: {app: shop, slot: blue}}
    spec:
      containers:
        - name: app
          image: nginx:1.27
---
apiVersion: v1
kind: Service
metadata: {name: shop, namespace: fir}
spec: {selector: {app: shop, slot: blue}, ports: [{port: 80}]}
---
# Task 7
apiVersion: apps/v1
kind: Deployment
metadata: {name: catalog, namespace: juniper}
spec:
  replicas: 1
  selector: {matchLabels: {app: catalog}}
  template:
    metadata: {labels: {app: catalog}}
    spec:
      containers:
        - name: app
          image: nginxinc/nginx-unprivileged:1.27
          ports: [{name: http, containerPort: 8080}]
---
# Task 8
apiVersion: v1
kind: ConfigMap
metadata: {name: settings, namespace: larch}
data: {relay.conf: relay=mail.example, batch-size: '50'}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: mailer, namespace: larch}
spec:
  replicas: 1
  selector: {matchLabels: {app: mailer}}
  template:
    metadata: {labels: {app: mailer}}
    spec:
      containers:
        - name: app
          image: busybox:1.37
          command: [sh, -c, 'grep relay= /etc/mailer/relay.conf && exec sleep infinity']
          volumeMounts: [{name: settings, mountPath: /etc/mail}]
      terminationGracePeriodSeconds: 1
      volumes: [{name: settings, configMap: {name: settings}}]
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: indexer, namespace: larch}
spec:
  replicas: 1
  selector: {matchLabels: {app: indexer}}
  template:
    metadata: {labels: {app: indexer}}
    spec:
      containers:
        - name: app
          image: busybox:1.37
          command: [sleep, infinity]
          env: [{name: BATCH_SIZE, valueFrom: {configMapKeyRef: {name: settings, key: batchsize}}}]
      terminationGracePeriodSeconds: 1
---
# Task 10
apiVersion: apps/v1
kind: Deployment
metadata: {name: portal, namespace: oak}
spec:
  replicas: 1
  selector: {matchLabels: {app: portal}}
  template:
    metadata: {labels: {app: portal}}
    spec:
      containers:
        - name: app
          image: nginx:1.27
---
# A submission has only hashes of Secrets, so the grader compares the student's with this one.
apiVersion: v1
kind: Secret
metadata: {name: exam-reference, namespace: kube-public}
stringData: {token: k7Qm2xVd}
---
# Task 11
apiVersion: v1
kind: ResourceQuota
metadata: {name: team, namespace: pine}
spec: {hard: {requests.cpu: 800m, limits.memory: 512Mi}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: render, namespace: pine}
spec:
  replicas: 0
  selector: {matchLabels: {app: render}}
  template:
    metadata: {labels: {app: render}}
    spec:
      containers:
        - name: app
          image: nginx:1.27
---
# Task 12
apiVersion: apps/v1
kind: Deployment
metadata: {name: reloader, namespace: rowan}
spec:
  replicas: 1
  selector: {matchLabels: {app: reloader}}
  template:
    metadata: {labels: {app: reloader}}
    spec:
      containers:
        - name: app
          image: nginx:1.27
---
# Task 13
apiVersion: apps/v1
kind: Deployment
metadata: {name: signer, namespace: spruce}
spec:
  replicas: 1
  selector: {matchLabels: {app: signer}}
  template:
    metadata: {labels: {app: signer}}
    spec:
      containers:
        - name: app
          image: busybox:1.37
          command: [sleep, infinity]
      terminationGracePeriodSeconds: 1
---
# Task 14
apiVersion: apps/v1
kind: Deployment
metadata: {name: quotes, namespace: walnut}
spec:
  replicas: 2
  selector: {matchLabels: {app: quotes, track: stable}}
  template:
    metadata: {labels: {app: quotes, track: stable}}
    spec:
      containers:
        - name: app
          image: nginxinc/nginx-unprivileged:1.27
          ports: [{name: http, containerPort: 8080}]
---
apiVersion: v1
kind: Pod
metadata: {name: preview, namespace: walnut, labels: {app: quotes, track: preview}}
spec: {containers: [{name: app, image: 'nginx:1.27'}]}
---
apiVersion: v1
kind: Service
metadata: {name: quotes, namespace: walnut}
spec: {selector: {app: quote}, ports: [{port: 80}]}
---
# Task 15
apiVersion: apps/v1
kind: Deployment
metadata: {name: site, namespace: willow}
spec:
  replicas: 1
  selector: {matchLabels: {app: site}}
  template:
    metadata: {labels: {app: site}}
    spec:
      containers:
        - name: app
          image: nginx:1.27
---
apiVersion: v1
kind: Service
metadata: {name: site, namespace: willow}
spec: {selector: {app: site}, ports: [{name: http, port: 80}]}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: api, namespace: willow}
spec:
  replicas: 1
  selector: {matchLabels: {app: api}}
  template:
    metadata: {labels: {app: api}}
    spec:
      containers:
        - name: app
          image: hashicorp/http-echo:1.0
          args: [-text=api]
---
apiVersion: v1
kind: Service
metadata: {name: api, namespace: willow}
spec: {selector: {app: api}, ports: [{name: http, port: 9000, targetPort: 5678}]}
---
apiVersion: v1
kind: Secret
metadata: {name: tours-tls, namespace: willow}
type: kubernetes.io/tls
stringData: {tls.crt: placeholder, tls.key: placeholder}
---
# Task 16
apiVersion: v1
kind: Pod
metadata: {name: cache, namespace: yew, labels: {role: cache}}
spec: {containers: [{name: app, image: 'redis:7'}]}
---
apiVersion: v1
kind: Pod
metadata: {name: api, namespace: yew, labels: {role: api}}
spec: {containers: [{name: app, image: 'nginx:1.27-alpine'}]}
---
apiVersion: v1
kind: Pod
metadata: {name: web, namespace: yew, labels: {role: web}}
spec: {containers: [{name: app, image: 'nginx:1.27-alpine'}]}
---
apiVersion: v1
kind: Pod
metadata: {name: backup, namespace: yew, labels: {role: backup}}
spec: {containers: [{name: app, image: 'nginx:1.27-alpine'}]}
---
apiVersion: v1
kind: Pod
metadata: {name: backup, namespace: yew-ops, labels: {role: backup}}
spec: {containers: [{name: app, image: 'nginx:1.27-alpine'}]}
---
apiVersion: v1
kind: Pod
metadata: {name: api, namespace: yew-ops, labels: {role: api}}
spec: {containers: [{name: app, image: 'nginx:1.27-alpine'}]}
---
apiVersion: v1
kind: Pod
metadata: {name: backup, namespace: yew-test, labels: {role: backup}}
spec: {containers: [{name: app, image: 'nginx:1.27-alpine'}]}
---
# The rest is for a copy that runs as an exam in the hub, where the user is student.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {name: student}
rules:
  - apiGroups: ['', apps, storage.k8s.io, networking.k8s.io]
    resources: [namespaces, nodes, pods, services, deployments, persistentvolumes, storageclasses, ingressclasses]
    verbs: [get, list, watch]
  # Task 16
  - apiGroups: ['']
    resources: [namespaces]
    resourceNames: [yew, yew-ops, yew-test]
    verbs: [patch, update]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {name: student}
roleRef: {kind: ClusterRole, name: student}
subjects: [{kind: User, name: student}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: student, namespace: default}
roleRef: {kind: ClusterRole, name: admin}
subjects: [{kind: User, name: student}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: student, namespace: alder}
roleRef: {kind: ClusterRole, name: admin}
subjects: [{kind: User, name: student}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: student, namespace: birch}
roleRef: {kind: ClusterRole, name: admin}
subjects: [{kind: User, name: student}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: student, namespace: cedar}
roleRef: {kind: ClusterRole, name: admin}
subjects: [{kind: User, name: student}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: student, namespace: elm}
roleRef: {kind: ClusterRole, name: admin}
subjects: [{kind: User, name: student}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: student, namespace: fir}
roleRef: {kind: ClusterRole, name: admin}
subjects: [{kind: User, name: student}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: student, namespace: hazel}
roleRef: {kind: ClusterRole, name: admin}
subjects: [{kind: User, name: student}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: student, namespace: juniper}
roleRef: {kind: ClusterRole, name: admin}
subjects: [{kind: User, name: student}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: student, namespace: larch}
roleRef: {kind: ClusterRole, name: admin}
subjects: [{kind: User, name: student}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: student, namespace: maple}
roleRef: {kind: ClusterRole, name: admin}
subjects: [{kind: User, name: student}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: student, namespace: oak}
roleRef: {kind: ClusterRole, name: admin}
subjects: [{kind: User, name: student}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: student, namespace: pine}
roleRef: {kind: ClusterRole, name: admin}
subjects: [{kind: User, name: student}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: student, namespace: rowan}
roleRef: {kind: ClusterRole, name: admin}
subjects: [{kind: User, name: student}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: student, namespace: spruce}
roleRef: {kind: ClusterRole, name: admin}
subjects: [{kind: User, name: student}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: student, namespace: walnut}
roleRef: {kind: ClusterRole, name: admin}
subjects: [{kind: User, name: student}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: student, namespace: willow}
roleRef: {kind: ClusterRole, name: admin}
subjects: [{kind: User, name: student}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: student, namespace: yew}
roleRef: {kind: ClusterRole, name: admin}
subjects: [{kind: User, name: student}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: student, namespace: yew-ops}
roleRef: {kind: ClusterRole, name: admin}
subjects: [{kind: User, name: student}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: student, namespace: yew-test}
roleRef: {kind: ClusterRole, name: admin}
subjects: [{kind: User, name: student}]
