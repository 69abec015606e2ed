# This script wrote the files beside it, apart from report.sh and the lab in web. It ran in an empty directory, with
# the dc085d83 binary and kubectl 1.37 on the PATH, and this folder as its argument. Do not run it with a later build.
set -eu
files=$1

# A database. pki/ is left out.
kuberow serve --secure-port 0 --container-runtime simulated --nodes 1 --node-capacity pods=17 \
  --cluster-domain example.test &
server=$!
trap 'kill $server' EXIT
until kuberow kubectl get --raw /readyz; do sleep 1; done
kuberow kubectl apply -f - <<END
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: loaves.example.com}
spec:
  group: example.com
  scope: Namespaced
  names: {plural: loaves, kind: Loaf}
  versions:
  - name: v1
    served: true
    storage: true
    schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}
    additionalPrinterColumns:
    - {name: Flour, type: string, jsonPath: .spec.flour}
    - {name: Grams, type: integer, jsonPath: .spec.grams}
END
kuberow kubectl wait --for condition=Established --timeout 5m crd/loaves.example.com
kuberow kubectl apply -f - <<END
apiVersion: example.com/v1
kind: Loaf
metadata: {name: sunday, labels: {day: sunday}}
spec: {flour: rye, grams: 800}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: data}
spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
---
apiVersion: v1
kind: Pod
metadata: {name: db}
spec:
  containers: [{name: db, image: busybox, command: [sleep, infinity], volumeMounts: [{name: data, mountPath: /data}]}]
  volumes: [{name: data, persistentVolumeClaim: {claimName: data}}]
END
kuberow kubectl create secret generic login --from-literal password=stored-value
kuberow kubectl create job once --image busybox -- echo stored log line
kuberow kubectl create configmap gone
kuberow kubectl label configmap gone step=2
kuberow kubectl delete configmap gone
kuberow sql "INSERT INTO proposal (key, value) VALUES ('/registry/configmaps/default/from-sql', '{}')"
sqlite3 -cmd '.timeout 60000' .kuberow/cluster.db "
  CREATE VIEW my_loaves AS SELECT name, grams * 2 AS doubled FROM loaves;
  CREATE TABLE my_notes (note TEXT);
  INSERT INTO my_notes VALUES ('stored note')"
kuberow kubectl wait --for condition=Ready --timeout 5m pod/db
kuberow kubectl wait --for condition=Complete --timeout 5m job/once
kuberow kubectl exec db -- sh -c 'echo stored file >/data/f'
sh "$files/report.sh" >"$files/report.txt"
trap - EXIT
kill $server
wait $server
gzip -9n <.kuberow/cluster.db >"$files/cluster.db.gz"

# In format 5, the cd and the variable of one line do not reach the next. In format 6, they do.
mkdir deploy
echo replicas=2 >values.env
echo replicas=3 >deploy/values.env
for format in 5 6; do
  cat >recording$format.txt <<END
# kuberow recording, format $format
\$ cd deploy && NAME=shop && kubectl create configmap first --from-env-file values.env
\$ kubectl create configmap \${NAME:-second} --from-env-file values.env
\$ kubectl create secret generic db --from-literal password=\$(od -An -N16 -tx1 /dev/urandom | tr -d ' ')
\$ kubectl delete configmap missing
\$ echo \$?
END
  kuberow replay --update recording$format.txt
  cp recording$format.txt "$files"
done

# Ada's Service has the wrong port.
cp -R "$files/web" web
SHELL=/bin/sh kuberow lab start ./web --student ada <<'END'
web=$(kubectl get deployments -o name)
kubectl scale $web --replicas 2
kubectl expose $web --port 8080
kubectl create secret generic api --from-literal key=stored-value
kubectl rollout status $web
kuberow lab submit
END
cp web-ada/ada.handin "$files"
kuberow lab grade ./web web-ada/ada.handin --csv --timeout 5m >"$files/grade.csv"
