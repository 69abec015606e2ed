# The application of every drill: Ingress shop -> web -> catalog and the Kubernetes API.
# Both Deployments use Recreate. A rolling update would keep the old pods, and hide a broken template from customers.
apiVersion: v1
kind: ConfigMap
metadata: {name: products}
data:
  products.txt: |
    Green tea   4.50
    Teapot     19.00
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: catalog-data}
spec:
  accessModes: [ReadWriteOnce]
  resources: {requests: {storage: 1Gi}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: catalog, labels: {app: catalog}}
spec:
  strategy: {type: Recreate}
  selector: {matchLabels: {app: catalog}}
  template:
    metadata: {labels: {app: catalog}}
    spec:
      initContainers:
        - name: import
          image: busybox:1.37
          command: [cp, /import/products.txt, /data/]
          resources: {requests: {cpu: 10m, memory: 16Mi}}
          volumeMounts:
            - {name: products, mountPath: /import}
            - {name: data, mountPath: /data}
      containers:
        - name: catalog
          image: nginx:1.29
          ports: [{name: http, containerPort: 80}]
          readinessProbe: {httpGet: {path: /products.txt, port: http}, periodSeconds: 1}
          resources: {requests: {cpu: 100m, memory: 64Mi}}
          volumeMounts: [{name: data, mountPath: /usr/share/nginx/html}]
      volumes:
        - {name: data, persistentVolumeClaim: {claimName: catalog-data}}
        - {name: products, configMap: {name: products}}
---
apiVersion: v1
kind: Service
metadata: {name: catalog}
spec:
  selector: {app: catalog}
  ports: [{name: http, port: 80, targetPort: http}]
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {name: catalog}
spec:
  podSelector: {matchLabels: {app: catalog}}
  ingress:
    - from: [{podSelector: {matchLabels: {app: web}}}]
      ports: [{port: 80}]
---
apiVersion: v1
kind: ConfigMap
metadata: {name: offers}
data: {today: Free shipping}
---
apiVersion: v1
kind: ServiceAccount
metadata: {name: web}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {name: read-offers}
rules: [{apiGroups: [""], resources: [configmaps], resourceNames: [offers], verbs: [get]}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: read-offers}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: read-offers}
subjects: [{kind: ServiceAccount, name: web, namespace: default}]
---
apiVersion: v1
kind: Secret
metadata: {name: session}
stringData: {signing-key: practice-only}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: web-config}
data: {CATALOG_URL: "http://catalog", LISTEN_ADDRESS: 0.0.0.0}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: web-code}
data:
  start.sh: |
    #!/bin/sh
    : "${SESSION_KEY:?}" "${CATALOG_URL:?}" "${LISTEN_ADDRESS:?}"
    if [ -n "$WARMUP_SECONDS" ]; then
      echo "warming up for $WARMUP_SECONDS seconds"
      sleep "$WARMUP_SECONDS"
    fi
    echo "listening on $LISTEN_ADDRESS:8080"
    exec nc -lk -s "$LISTEN_ADDRESS" -p 8080 -e sh /app/request.sh
  request.sh: |
    respond() {
      echo "$(date +%T) $method $path $1" >&2
      printf 'HTTP/1.0 %s\r\nContent-Type: text/plain\r\n\r\n' "$1"
      echo "$2"
      exit
    }
    fail() {
      echo "$(date +%T) error: $1" >&2
      respond '500 Internal Server Error' 'Sorry, something went wrong.'
    }
    read -r method path version || exit
    while read -r header && [ ${#header} -gt 1 ]; do :; done

    url=$CATALOG_URL/products.txt
    products=$(curl -fsS -m 2 "$url") || fail "cannot get $url"

    account=/var/run/secrets/kubernetes.io/serviceaccount
    token=$(cat $account/token) || fail 'no credentials for the API'
    api=https://kubernetes.default.svc/api/v1/namespaces/default
    offers=$(curl -fsS -m 2 --cacert $account/ca.crt \
      -H "Authorization: Bearer $token" $api/configmaps/offers) ||
      fail 'cannot get ConfigMap offers from the API'
    offer=$(echo "$offers" | sed -n 's/.*"today": *"\([^"]*\)".*/\1/p')

    respond '200 OK' "Tea shop
    $products
    Today: $offer"
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: web, labels: {app: web}}
spec:
  replicas: 2
  strategy: {type: Recreate}
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec:
      serviceAccountName: web
      containers:
        - name: web
          image: curlimages/curl:8.11.1
          command: [/app/start.sh]
          envFrom: [{configMapRef: {name: web-config}}]
          env: [{name: SESSION_KEY, valueFrom: {secretKeyRef: {name: session, key: signing-key}}}]
          ports: [{name: http, containerPort: 8080}]
          readinessProbe: {tcpSocket: {port: http}, periodSeconds: 1}
          resources: {requests: {cpu: 100m, memory: 64Mi}}
          volumeMounts: [{name: code, mountPath: /app}]
      volumes: [{name: code, configMap: {name: web-code, defaultMode: 0755}}]
---
apiVersion: v1
kind: Service
metadata: {name: web}
spec:
  selector: {app: web}
  ports: [{name: http, port: 80, targetPort: 8080}]
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata: {name: shop}
spec:
  ingressClassName: kuberow
  rules:
    - host: shop.example
      http:
        paths: [{path: /, pathType: Prefix, backend: {service: {name: web, port: {number: 80}}}}]
