# The pod reports its own address and its client's. Port 80 admits the host and the Ingress proxy, and port 81 only the
# host.
apiVersion: v1
kind: Pod
metadata: {name: web, labels: {app: web}}
spec:
  containers:
  - name: web
    image: kuberow.test/lifecycle:1
    env: [{name: POD_IP, valueFrom: {fieldRef: {fieldPath: status.podIP}}}]
    command:
    - sh
    - -c
    - |
      mkdir -p /tmp/cgi-bin; cd /tmp
      printf '#!/bin/sh\necho; echo "%s saw $REMOTE_ADDR."\n' $POD_IP >cgi-bin/index.cgi
      busybox chmod +x cgi-bin/index.cgi
      trap exit TERM; httpd -f -p 0.0.0.0:80 & httpd -f -p 0.0.0.0:81 & wait
    readinessProbe: {tcpSocket: {port: 80}, periodSeconds: 1}
---
apiVersion: v1
kind: Service
metadata: {name: node-port}
spec: {type: NodePort, selector: {app: web}, ports: [{name: a, port: 80}, {name: b, port: 81}]}
---
apiVersion: v1
kind: Service
metadata: {name: balanced}
spec: {type: LoadBalancer, selector: {app: web}, ports: [{port: 18081, targetPort: 81}]}
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata: {name: open}
spec:
  rules:
  - host: open.test
    http: {paths: [{path: /, pathType: Prefix, backend: {service: {name: node-port, port: {number: 80}}}}]}
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata: {name: blocked}
spec:
  rules:
  - host: blocked.test
    http: {paths: [{path: /, pathType: Prefix, backend: {service: {name: node-port, port: {number: 81}}}}]}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {name: web}
spec:
  podSelector: {matchLabels: {app: web}}
  ingress:
  - from: [{ipBlock: {cidr: 10.96.0.8/32}}]
  - from: [{namespaceSelector: {}, podSelector: {matchLabels: {app.kubernetes.io/name: kuberow-ingress}}}]
    ports: [{port: 80}]
