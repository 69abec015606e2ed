apiVersion: apps/v1
kind: Deployment
metadata:
  name: provisioner
spec:
  strategy:
    type: Recreate
  selector:
    matchLabels: {app: provisioner}
  template:
    metadata:
      labels: {app: provisioner}
    spec:
      serviceAccountName: provisioner
      containers:
        - name: controller
          image: curlimages/curl
          command:
            - sh
            - -c
            - |
              reconcile() {
                if ! exists secrets; then
                  create secrets "stringData: {password: p$RANDOM$RANDOM}"
                  create configmaps "data: {user: $name}"
                fi
                echo "reconciled $name"
              }

              # Leave the rest as it is.
              credentials=/var/run/secrets/kubernetes.io/serviceaccount
              server=https://kubernetes.default.svc
              accounts=$server/apis/example.com/v1/namespaces/default/accounts
              objects=$server/api/v1/namespaces/default

              api() {
                curl -sf --cacert $credentials/ca.crt \
                  -H "Authorization: Bearer $(cat $credentials/token)" \
                  -H "Accept: application/yaml" "$@"
              }

              exists() { api $objects/$1/$name >/dev/null; }

              # Does nothing if the object exists. Crashes after every write.
              create() {
                uid=$(api $accounts/$name | sed -n 's/^  uid: //p')
                owner="{apiVersion: example.com/v1, kind: Account, name: $name, uid: $uid}"
                api $objects/$1 -H "Content-Type: application/yaml" >/dev/null \
                  --data-binary "{metadata: {name: $name, ownerReferences: [$owner]}, $2}" || return
                echo "created $1/$name, and now the process crashes"
                exit 3
              }

              trap exit TERM
              while true; do
                for name in $(api $accounts | sed -n 's/^    name: //p'); do
                  reconcile
                done
                sleep 1 & wait
              done
