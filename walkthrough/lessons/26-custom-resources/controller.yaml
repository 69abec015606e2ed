apiVersion: apps/v1
kind: Deployment
metadata:
  name: greeter
spec:
  strategy:
    type: Recreate  # two versions would undo each other's writes
  selector:
    matchLabels: {app: greeter}
  template:
    metadata:
      labels: {app: greeter}
    spec:
      serviceAccountName: greeter
      containers:
        - name: controller
          image: curlimages/curl
          command:
            - sh
            - -c
            - |
              account=/var/run/secrets/kubernetes.io/serviceaccount
              server=https://kubernetes.default.svc
              greetings=$server/apis/example.com/v1/namespaces/default/greetings
              configmaps=$server/api/v1/namespaces/default/configmaps

              api() {
                curl -sS --cacert $account/ca.crt \
                  -H "Authorization: Bearer $(cat $account/token)" \
                  -H "Accept: application/yaml" "$@"
              }

              # Prints the ConfigMap for a Greeting's $name, $uid and $message.
              desired() {
                echo "
                apiVersion: v1
                kind: ConfigMap
                metadata:
                  name: $name
                data:
                  message: $message"
              }

              # Server-side apply creates the ConfigMap or corrects it.
              reconcile() {
                reply=$(api -X PATCH --data-binary "$(desired)" \
                  -H "Content-Type: application/apply-patch+yaml" \
                  "$configmaps/$name?fieldManager=greeter&force=true")
                case $reply in
                  "" | *"status: Failure"*) echo "$name failed: $reply" ;;
                  *) echo "reconciled $name: $message" ;;
                esac
              }

              trap exit TERM
              while true; do
                # Keys arrive sorted, so the message ends each Greeting.
                api -f $greetings | while read -r key value; do
                  case $key in
                    name:) name=$value ;;
                    uid:) uid=$value ;;
                    message:) message=$value; reconcile ;;
                  esac
                done
                sleep 2 & wait
              done
