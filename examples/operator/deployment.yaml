apiVersion: apps/v1
kind: Deployment
metadata: {name: site-operator, namespace: default}
spec:
  selector:
    matchLabels: {app: site-operator}
  template:
    metadata:
      labels: {app: site-operator}
    spec:
      serviceAccountName: site-operator
      containers:
      - name: manager
        image: example.com/site-operator
        args: [--leader-elect, --webhook-host=$(POD_IP), --webhook-port=9443]
        env:
        - name: POD_IP
          valueFrom: {fieldRef: {fieldPath: status.podIP}}
        ports:
        - {name: webhook, containerPort: 9443}
        volumeMounts:
        - {name: certificate, mountPath: /tmp/k8s-webhook-server/serving-certs}
      volumes:
      - name: certificate
        secret: {secretName: site-operator}
---
apiVersion: v1
kind: ServiceAccount
metadata: {name: site-operator, namespace: default}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {name: site-operator}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: site-operator}
subjects:
- {kind: ServiceAccount, name: site-operator, namespace: default}
---
apiVersion: v1
kind: Service
metadata: {name: site-operator, namespace: default}
spec:
  selector: {app: site-operator}
  ports:
  - {port: 443, targetPort: webhook}
---
apiVersion: cert-manager.io/v1
kind: Issuer
metadata: {name: site-operator, namespace: default}
spec:
  selfSigned: {}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata: {name: site-operator, namespace: default}
spec:
  secretName: site-operator
  dnsNames: [site-operator.default.svc]
  issuerRef: {name: site-operator}
