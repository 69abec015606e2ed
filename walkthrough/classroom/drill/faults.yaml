# The kinds of fault; see the type fault for the fields.
#
# Faults combine because each breaks every request on its own, and no two write the same field. They are listed in the
# order in which a student can observe them, which is the order of the hints: a pod that cannot be scheduled has no log.
# Adding, renaming or removing one changes the drills of some seeds.

- name: ingress-class
  topic: Ingress
  objects: [Ingress/shop]
  set:
    /spec/ingressClassName: nginx
  related: [IngressClass]
  hints:
    - Start where requests enter the cluster. Run `kubectl describe ingress shop`.
    - Which controller serves the Ingress? Compare its class with `kubectl get ingressclasses`.
  cause: The Ingress named an IngressClass that no controller serves.
  fix: |-
    kubectl patch ingress/shop --type=json -p '
    - op: add
      path: /spec/ingressClassName
      value: kuberow'

- name: ingress-host
  topic: Ingress
  objects: [Ingress/shop]
  set:
    /spec/rules/0/host: staging.shop.example
  hints:
    - Start where requests enter the cluster. Run `kubectl describe ingress shop`.
    - Compare the rule with the address that customers use.
  cause: The Ingress had no rule for the host shop.example.
  fix: |-
    kubectl patch ingress/shop --type=json -p '
    - op: add
      path: /spec/rules/0/host
      value: shop.example'

- name: ingress-backend
  topic: Ingress
  objects: [Ingress/shop]
  set:
    /spec/rules/0/http/paths/0/backend/service/port/number: 8080
  related: [Service/web]
  hints:
    - Start where requests enter the cluster. Run `kubectl describe ingress shop`.
    - Compare the backend with `kubectl get service web`.
  cause: The Ingress named the container's port instead of the Service's port.
  fix: |-
    kubectl patch ingress/shop --type=json -p '
    - op: add
      path: /spec/rules/0/http/paths/0/backend/service/port/number
      value: 80'

- name: zero-replicas
  topic: Workloads
  objects: [Deployment/catalog]
  set:
    /spec/replicas: 0
  hints:
    - Does each Deployment have pods? Run `kubectl get deployments`.
    - READY shows ready and desired replicas. How many should `catalog` have?
  cause: The catalog Deployment was scaled to zero.
  fix: kubectl scale deployment/catalog --replicas=1

- name: missing-service-account
  topic: Workloads
  objects: [Deployment/catalog]
  set:
    /spec/template/spec/serviceAccountName: catalog
  related: [ServiceAccount]
  hints:
    - Does each Deployment have pods? Run `kubectl get deployments`.
    - A ReplicaSet records why it cannot create pods. Run `kubectl events --types=Warning`.
  cause: The catalog pod was rejected because its service account did not exist.
  fix: kubectl set serviceaccount deployment/catalog default

- name: quota
  topic: Admission
  objects: [ResourceQuota/budget]
  create:
    spec: {hard: {requests.memory: 4Mi}}
  restart: web
  related: [Deployment]
  hints:
    - Does each Deployment have pods? Run `kubectl get deployments`.
    - A ReplicaSet records why it cannot create pods. Run `kubectl events --types=Warning`.
  cause: A ResourceQuota allowed less memory than one web pod requests.
  fix: kubectl delete resourcequota/budget

- name: limit-range
  topic: Admission
  objects: [LimitRange/defaults]
  create:
    spec: {limits: [{type: Container, default: {cpu: 50m}}]}
  restart: web
  related: [Deployment]
  hints:
    - Does each Deployment have pods? Run `kubectl get deployments`.
    - >-
      A ReplicaSet records why it cannot create pods. Run `kubectl events --types=Warning`. Where does the limit come
      from? Try `kubectl describe namespace default`.
  cause: A LimitRange set a default CPU limit below the pods' request.
  fix: kubectl delete limitrange/defaults

- name: pod-security
  topic: Admission
  objects: [Namespace/default]
  set:
    /metadata/labels/pod-security.kubernetes.io~1enforce: restricted
  restart: web
  related: [Deployment]
  hints:
    - Does each Deployment have pods? Run `kubectl get deployments`.
    - >-
      A ReplicaSet records why it cannot create pods. Run `kubectl events --types=Warning`. Then look at the labels of
      the namespace.
  cause: The namespace enforced a Pod Security level that the pods did not meet.
  fix: kubectl label namespace default pod-security.kubernetes.io/enforce-

- name: cordon
  topic: Scheduling
  objects: [Node/node-1, Node/node-2, Node/node-3]
  set:
    /spec/unschedulable: true
  restart: web
  hints:
    - Does every pod have a node? Run `kubectl get pods -o wide`.
    - Look at the STATUS column of `kubectl get nodes`.
  cause: All nodes were cordoned, so new pods could not be scheduled.
  fix: kubectl uncordon node-1 node-2 node-3

- name: taint
  topic: Scheduling
  objects: [Node/node-1, Node/node-2, Node/node-3]
  set:
    /spec/taints: [{key: maintenance, effect: NoSchedule}]
  restart: web
  related: [Deployment]
  hints:
    - Does every pod have a node? Run `kubectl get pods -o wide`.
    - Read the events at the end of `kubectl describe pods -l app=web`. Then describe a node.
  cause: All nodes had a taint that the pods did not tolerate.
  fix: kubectl taint nodes --all maintenance-

- name: node-selector
  topic: Scheduling
  objects: [Deployment/web]
  set:
    /spec/template/spec/nodeSelector: {disk: ssd}
  related: [Node]
  hints:
    - Does every pod have a node? Run `kubectl get pods -o wide`.
    - Compare Node-Selectors in `kubectl describe deployment web` with `kubectl get nodes --show-labels`.
  cause: The web pods selected a label that no node had.
  fix: |-
    kubectl patch deployment/web --type=json -p '
    - op: remove
      path: /spec/template/spec/nodeSelector'

- name: cpu-request
  topic: Scheduling
  objects: [Deployment/catalog]
  set:
    /spec/template/spec/containers/0/resources/requests/cpu: "500"
  hints:
    - Does every pod have a node? Run `kubectl get pods -o wide`.
    - Read the events at the end of `kubectl describe pods -l app=catalog`. Check the units of the pod's requests.
  cause: The catalog pod requested 500 CPUs, more than any node has.
  fix: kubectl set resources deployment/catalog -c catalog --requests=cpu=100m

- name: missing-claim
  topic: Volumes
  objects: [Deployment/catalog]
  set:
    /spec/template/spec/volumes/0/persistentVolumeClaim/claimName: catalog-db
  related: [PersistentVolumeClaim]
  hints:
    - Does every pod have a node? Run `kubectl get pods -o wide`.
    - Read the events at the end of `kubectl describe pods -l app=catalog`. Compare them with `kubectl get pvc`.
  cause: The catalog pod named a PersistentVolumeClaim that did not exist.
  fix: |-
    kubectl patch deployment/catalog --type=json -p '
    - op: add
      path: /spec/template/spec/volumes/0/persistentVolumeClaim/claimName
      value: catalog-data'

- name: missing-configmap
  topic: Configuration
  objects: [Deployment/web]
  set:
    /spec/template/spec/volumes/0/configMap/name: web-code-v2
  related: [ConfigMap/web-code-v2]
  hints:
    - Look at the STATUS and RESTARTS columns of `kubectl get pods`.
    - Read the events at the end of `kubectl describe pods -l app=web`. Compare them with `kubectl get configmaps`.
  cause: The web pods mounted a ConfigMap that did not exist.
  fix: |-
    kubectl patch deployment/web --type=json -p '
    - op: add
      path: /spec/template/spec/volumes/0/configMap/name
      value: web-code'

- name: init-command
  topic: Init containers
  objects: [Deployment/catalog]
  set:
    /spec/template/spec/initContainers/0/command: [cp, /import/products.csv, /data/]
  related: [ConfigMap/products]
  hints:
    - Look at the STATUS and RESTARTS columns of `kubectl get pods`.
    - >-
      Init containers must succeed first. Run `kubectl logs deployment/catalog -c import`, and look at the ConfigMap
      `products`.
  cause: The init container copied a file that its ConfigMap did not contain.
  fix: |-
    kubectl patch deployment/catalog --type=json -p '
    - op: add
      path: /spec/template/spec/initContainers/0/command
      value: [cp, /import/products.txt, /data/]'

- name: init-waits
  topic: Init containers
  objects: [Deployment/web]
  set:
    /spec/template/spec/initContainers:
      - name: wait
        image: busybox:1.37
        command: [sh, -c, until nc -z db 5432; do sleep 5; done]
  hints:
    - Look at the STATUS and RESTARTS columns of `kubectl get pods`.
    - Run `kubectl logs deployment/web -c wait`. Does the shop have or need that Service?
  cause: An init container waited for a database that the shop does not have.
  fix: |-
    kubectl patch deployment/web --type=json -p '
    - op: remove
      path: /spec/template/spec/initContainers'

- name: read-only-mount
  topic: Volumes
  objects: [Deployment/catalog]
  set:
    /spec/template/spec/initContainers/0/volumeMounts/1/readOnly: true
  hints:
    - Look at the STATUS and RESTARTS columns of `kubectl get pods`.
    - >-
      Init containers must succeed first. Run `kubectl logs deployment/catalog -c import`, and look at that
      container's mounts.
  cause: The init container could not write to a volume that was mounted read-only.
  fix: |-
    kubectl patch deployment/catalog --type=json -p '
    - op: remove
      path: /spec/template/spec/initContainers/0/volumeMounts/1/readOnly'

- name: image-tag
  topic: Containers
  objects: [Deployment/catalog]
  set:
    /spec/template/spec/containers/0/image: nginx:1.91
  hints:
    - Look at the STATUS and RESTARTS columns of `kubectl get pods`.
    - >-
      Read the events at the end of `kubectl describe pods -l app=catalog`. `kubectl get replicasets -o wide` shows
      earlier images.
  cause: The catalog's image had a tag that does not exist.
  fix: kubectl set image deployment/catalog catalog=nginx:1.29

- name: secret-key
  topic: Configuration
  objects: [Secret/session]
  set:
    /data: {signing_key: cHJhY3RpY2Utb25seQ==}
  restart: web
  related: [Deployment/web]
  hints:
    - Look at the STATUS and RESTARTS columns of `kubectl get pods`.
    - >-
      Read the events at the end of `kubectl describe pods -l app=web`. Compare them with `kubectl describe secret
      session`.
  cause: A key of the Secret was renamed, but the web pods still used the old name.
  fix: |-
    kubectl patch secret/session -p 'stringData: {signing-key: practice-only}'

- name: run-as-non-root
  topic: Security contexts
  objects: [Deployment/catalog]
  set:
    /spec/template/spec/securityContext/runAsNonRoot: true
  hints:
    - Look at the STATUS and RESTARTS columns of `kubectl get pods`.
    - Read the events at the end of `kubectl describe pods -l app=catalog`. Then look at the pod's `securityContext`.
  cause: The catalog pod required a non-root user, but its images run as root.
  fix: |-
    kubectl patch deployment/catalog --type=json -p '
    - op: remove
      path: /spec/template/spec/securityContext/runAsNonRoot'

- name: command
  topic: Containers
  objects: [Deployment/web]
  set:
    /spec/template/spec/containers/0/command: [/app/server.sh]
  related: [ConfigMap/web-code]
  hints:
    - Look at the STATUS and RESTARTS columns of `kubectl get pods`.
    - >-
      Read the events at the end of `kubectl describe pods -l app=web`. The files in /app come from the ConfigMap
      `web-code`.
  cause: The web container's command named a file that did not exist.
  fix: |-
    kubectl patch deployment/web --type=json -p '
    - op: add
      path: /spec/template/spec/containers/0/command
      value: [/app/start.sh]'

- name: file-mode
  topic: Volumes
  objects: [Deployment/web]
  set:
    /spec/template/spec/volumes/0/configMap/defaultMode: 0644
  hints:
    - Look at the STATUS and RESTARTS columns of `kubectl get pods`.
    - >-
      Read the events at the end of `kubectl describe pods -l app=web`. Which permissions does the volume's
      `defaultMode` give the script?
  cause: >-
    The start script was not executable: its mode was 0644 (420), not 0755 (493).
  fix: |-
    kubectl patch deployment/web --type=json -p '
    - op: add
      path: /spec/template/spec/volumes/0/configMap/defaultMode
      value: 0755'

- name: read-only-root
  topic: Security contexts
  objects: [Deployment/catalog]
  set:
    /spec/template/spec/containers/0/securityContext: {readOnlyRootFilesystem: true}
  hints:
    - Look at the STATUS and RESTARTS columns of `kubectl get pods`.
    - Run `kubectl logs deployment/catalog`, and look at the container's `securityContext`.
  cause: nginx could not write its temporary files to a read-only root filesystem.
  fix: |-
    kubectl patch deployment/catalog --type=json -p '
    - op: remove
      path: /spec/template/spec/containers/0/securityContext'

- name: env-prefix
  topic: Configuration
  objects: [Deployment/web]
  set:
    /spec/template/spec/containers/0/envFrom/0/prefix: SHOP_
  hints:
    - Look at the STATUS and RESTARTS columns of `kubectl get pods`.
    - Run `kubectl logs -l app=web`. How does the Deployment turn `web-config` into environment variables?
  cause: A prefix renamed the environment variables that the application needs.
  fix: |-
    kubectl patch deployment/web --type=json -p '
    - op: remove
      path: /spec/template/spec/containers/0/envFrom/0/prefix'

- name: liveness-probe
  topic: Probes
  objects: [Deployment/web]
  set:
    /spec/template/spec/containers/0/livenessProbe: {tcpSocket: {port: http}, periodSeconds: 1}
    /spec/template/spec/containers/0/env/-: {name: WARMUP_SECONDS, value: "15"}
  hints:
    - Look at the STATUS and RESTARTS columns of `kubectl get pods`.
    - >-
      Read the events at the end of `kubectl describe pods -l app=web`. Compare the probe's timing with the
      container's log.
  cause: The liveness probe restarted the web container before it had warmed up.
  fix: |-
    kubectl patch deployment/web --type=json -p '
    - op: add
      path: /spec/template/spec/containers/0/livenessProbe/initialDelaySeconds
      value: 30'

- name: startup-probe
  topic: Probes
  objects: [Deployment/web]
  set:
    /spec/template/spec/containers/0/startupProbe: {tcpSocket: {port: 80}, periodSeconds: 2, failureThreshold: 30}
  hints:
    - A Service sends traffic only to ready pods. Look at the READY column of `kubectl get pods`.
    - Read the events at the end of `kubectl describe pods -l app=web`. Which port does the container listen on?
  cause: The startup probe checked a port that the web container does not listen on.
  fix: |-
    kubectl patch deployment/web --type=json -p '
    - op: add
      path: /spec/template/spec/containers/0/startupProbe/tcpSocket/port
      value: 8080'

- name: readiness-probe
  topic: Probes
  objects: [Deployment/catalog]
  set:
    /spec/template/spec/containers/0/readinessProbe/httpGet/path: /healthz
  hints:
    - A Service sends traffic only to ready pods. Look at the READY column of `kubectl get pods`.
    - >-
      Read the events at the end of `kubectl describe pods -l app=catalog`. Which files does nginx have in
      /usr/share/nginx/html?
  cause: The readiness probe requested a path that the catalog does not serve.
  fix: |-
    kubectl patch deployment/catalog --type=json -p '
    - op: add
      path: /spec/template/spec/containers/0/readinessProbe/httpGet/path
      value: /products.txt'

- name: mount-path
  topic: Volumes
  objects: [Deployment/catalog]
  set:
    /spec/template/spec/containers/0/volumeMounts/0/mountPath: /var/www/html
  hints:
    - A Service sends traffic only to ready pods. Look at the READY column of `kubectl get pods`.
    - Compare the path in `kubectl logs deployment/catalog` with the container's mounts.
  cause: The product data was mounted outside the directory that nginx serves.
  fix: |-
    kubectl patch deployment/catalog --type=json -p '
    - op: add
      path: /spec/template/spec/containers/0/volumeMounts/0/mountPath
      value: /usr/share/nginx/html'

- name: listen-address
  topic: Configuration
  objects: [ConfigMap/web-config]
  set:
    /data/LISTEN_ADDRESS: 127.0.0.1
  restart: web
  related: [Deployment/web]
  hints:
    - A Service sends traffic only to ready pods. Look at the READY column of `kubectl get pods`.
    - Run `kubectl logs -l app=web`. Can a client outside the pod reach that address? It comes from a ConfigMap.
  cause: The web server listened only on its pod's loopback address.
  fix: |-
    kubectl patch configmap/web-config -p 'data: {LISTEN_ADDRESS: 0.0.0.0}'

- name: service-selector
  topic: Services
  objects: [Service/web]
  set:
    /spec/selector/app: frontend
  hints:
    - Where does each Service send traffic? Run `kubectl get endpointslices`.
    - Compare `kubectl get services -o wide` with `kubectl get pods --show-labels`.
  cause: The selector of the web Service matched no pods.
  fix: kubectl set selector service/web app=web

- name: target-port
  topic: Services
  objects: [Service/web]
  set:
    /spec/ports/0/targetPort: 80
  hints:
    - Where does each Service send traffic? Run `kubectl get endpointslices`.
    - Compare TargetPort in `kubectl describe service web` with the container's port.
  cause: The web Service sent traffic to a port that its pods do not listen on.
  fix: |-
    kubectl patch service/web --type=json -p '
    - op: add
      path: /spec/ports/0/targetPort
      value: 8080'

- name: default-deny
  topic: NetworkPolicy
  objects: [NetworkPolicy/default-deny]
  create:
    spec: {podSelector: {}, policyTypes: [Ingress]}
  related: [NetworkPolicy]
  hints:
    - A timeout often means that packets are dropped. Run `kubectl describe networkpolicies`.
    - Which policy lets the Ingress proxy, in the namespace kube-system, reach the `web` pods?
  cause: A NetworkPolicy isolated all pods, and none allowed traffic to web.
  fix: kubectl delete networkpolicy/default-deny

- name: wrong-image
  topic: Containers
  objects: [Deployment/web]
  set:
    /spec/template/spec/containers/0/image: busybox:1.37
  hints:
    - The application logs why a request failed. Run `kubectl logs -l app=web`.
    - A program is missing from the image. `kubectl get replicasets -o wide` shows earlier images.
  cause: The web pods ran an image without curl, which the application needs.
  fix: kubectl set image deployment/web web=curlimages/curl:8.11.1

- name: dns-policy
  topic: DNS
  objects: [Deployment/web]
  set:
    /spec/template/spec/dnsPolicy: Default
  hints:
    - The application logs why a request failed. Run `kubectl logs -l app=web`.
    - Run `kubectl exec deployment/web -- cat /etc/resolv.conf`, and read `kubectl explain pod.spec.dnsPolicy`.
  cause: With dnsPolicy Default, the web pods used the node's DNS server.
  fix: |-
    kubectl patch deployment/web --type=json -p '
    - op: add
      path: /spec/template/spec/dnsPolicy
      value: ClusterFirst'

- name: dns-egress
  topic: NetworkPolicy
  objects: [NetworkPolicy/web-egress]
  create:
    spec:
      podSelector: {matchLabels: {app: web}}
      policyTypes: [Egress]
      egress: [{ports: [{protocol: TCP}]}]
  related: [NetworkPolicy]
  hints:
    - The application logs why a request failed. Run `kubectl logs -l app=web`.
    - Which protocol does a DNS lookup use? Run `kubectl describe networkpolicies`.
  cause: An egress policy allowed only TCP, and so blocked DNS lookups over UDP.
  fix: |-
    kubectl patch networkpolicy/web-egress --type=json -p '
    - op: add
      path: /spec/egress/0/ports/-
      value: {protocol: UDP, port: 53}'

- name: dns-name
  topic: DNS
  objects: [ConfigMap/web-config]
  set:
    /data/CATALOG_URL: http://catalog.prod.svc
  restart: web
  related: [Deployment/web]
  hints:
    - The application logs why a request failed. Run `kubectl logs -l app=web`.
    - A Service's DNS name includes its namespace. Compare the ConfigMap `web-config` with `kubectl get services -A`.
  cause: The catalog's URL named the wrong namespace.
  fix: |-
    kubectl patch configmap/web-config -p 'data: {CATALOG_URL: http://catalog}'

- name: service-port
  topic: Services
  objects: [Service/catalog]
  set:
    /spec/ports/0/port: 8000
  related: [ConfigMap/web-config, Deployment/web]
  hints:
    - The application logs why a request failed. Run `kubectl logs -l app=web`.
    - Compare the URL in the log with `kubectl get service catalog`.
  cause: The catalog Service moved to another port, but web still used port 80.
  fix: |-
    kubectl patch service/catalog --type=json -p '
    - op: add
      path: /spec/ports/0/port
      value: 80'

- name: port-name
  topic: Services
  objects: [Service/catalog]
  set:
    /spec/ports/0/targetPort: api
  related: [Deployment/catalog]
  hints:
    - Where does each Service send traffic? Run `kubectl get endpointslices`.
    - Compare TargetPort in `kubectl describe service catalog` with the name of the container's port.
  cause: The catalog Service targeted a port name that its pod did not declare.
  fix: |-
    kubectl patch service/catalog --type=json -p '
    - op: add
      path: /spec/ports/0/targetPort
      value: http'

- name: policy-peer
  topic: NetworkPolicy
  objects: [NetworkPolicy/catalog]
  set:
    /spec/ingress/0/from/0/podSelector/matchLabels/app: storefront
  related: [NetworkPolicy]
  hints:
    - The application logs why a request failed. Run `kubectl logs -l app=web`.
    - Which pods may connect to the catalog? Run `kubectl describe networkpolicy catalog`.
  cause: The catalog's NetworkPolicy did not allow traffic from the web pods.
  fix: |-
    kubectl patch networkpolicy/catalog --type=json -p '
    - op: add
      path: /spec/ingress/0/from/0/podSelector/matchLabels/app
      value: web'

- name: token-not-mounted
  topic: RBAC
  objects: [ServiceAccount/web]
  set:
    /automountServiceAccountToken: false
  restart: web
  related: [Deployment/web]
  hints:
    - The application logs why a request failed. Run `kubectl logs -l app=web`.
    - Why do the pods have no token? Run `kubectl get serviceaccount web -o yaml`.
  cause: The service account's token was not mounted in the web pods.
  fix: |-
    kubectl patch serviceaccount/web --type=json -p '
    - op: remove
      path: /automountServiceAccountToken'

- name: role-verb
  topic: RBAC
  objects: [Role/read-offers]
  set:
    /rules/0/verbs: [list]
  related: [Role, RoleBinding, ClusterRole, ClusterRoleBinding]
  hints:
    - The application logs why a request failed. Run `kubectl logs -l app=web`.
    - Status 403 means that RBAC denied the request. Run `kubectl describe role read-offers`.
  cause: The Role allowed list, but reading one object needs get.
  fix: |-
    kubectl patch role/read-offers --type=json -p '
    - op: add
      path: /rules/0/verbs
      value: [get]'

- name: binding-subject
  topic: RBAC
  objects: [RoleBinding/read-offers]
  set:
    /subjects/0/namespace: staging
  related: [Role, RoleBinding, ClusterRole, ClusterRoleBinding]
  hints:
    - The application logs why a request failed. Run `kubectl logs -l app=web`.
    - Status 403 means that RBAC denied the request. Run `kubectl describe rolebinding read-offers`.
  cause: The RoleBinding named a service account in another namespace.
  fix: |-
    kubectl patch rolebinding/read-offers --type=json -p '
    - op: add
      path: /subjects/0/namespace
      value: default'
