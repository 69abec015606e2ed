# This script wrote the files beside it. It ran in an empty directory, with the c6a243f9 binary, Helm and a static busybox
# on the PATH, a Docker engine of its own, and this folder as its argument. Do not run it with a later build.
set -eu
files=$1

# A snapshot, with the data and the report of an earlier build's test.
mkdir .kuberow
gzip -dc "$files/../../dc085d83/cluster.db.gz" >.kuberow/cluster.db
kuberow serve --secure-port 0 &
server=$!
trap 'kill $server' EXIT
until kuberow kubectl exec db -- true; do sleep 1; done
kuberow kubectl exec db -- sh -c 'echo a later file >>/data/f'
kuberow kubectl patch loaf sunday --type merge -p '{"spec": {"grams": 900}}'
sh "$files/../../dc085d83/report.sh" >"$files/report.txt"
kuberow snapshot save snapshot.db
gzip -9n <snapshot.db >"$files/snapshot.db.gz"
kill $server
wait $server

# A recording of format 7.
cat >recording.txt <<'END'
$ helm install shop ./shop --wait
$ helm upgrade shop ./shop --set replicaCount=$(cat replicas) --wait
$ kubectl create secret generic db --from-literal password=$(od -An -N16 -tx1 /dev/urandom | tr -d ' ')
$ helm uninstall shop
END
mkdir -p shop/templates
echo '{apiVersion: v2, name: shop, version: 1.0.0}' >shop/Chart.yaml
echo 'replicaCount: 1' >shop/values.yaml
cat >shop/templates/deployment.yaml <<'END'
apiVersion: apps/v1
kind: Deployment
metadata: {name: shop}
spec:
  replicas: {{ .Values.replicaCount }}
  selector: {matchLabels: {app: shop}}
  template:
    metadata: {labels: {app: shop}}
    spec: {containers: [{name: web, image: nginx}]}
END
echo 2 >replicas
kuberow replay --update recording.txt
cp -R recording.txt shop "$files"

# A golden file of format 4.
cp "$files/op.sh" "$files/wait.sh" .
kuberow test --operator 'sh op.sh 2' --only clean --idle 1s --golden "$files/state.yaml" --update -- sh wait.sh

# A class. Ada has an extension for one assignment and a later one for all; Zoë has an override.
mkdir -p image/bin
cp "$(command -v busybox)" image/bin
for applet in $(busybox --list); do [ -e "image/bin/$applet" ] || ln -s busybox "image/bin/$applet"; done
tar -C image -c . | docker import - busybox:1.37
kuberow class serve --port 8123 2>hub.log &
server=$!
until key=$(grep -o 'teacher[^ ]*#[^ ]*' hub.log); do kill -0 $server; sleep 1; done
post() { curl --fail-with-body -sS -b cookies -c cookies --data-binary "$2" "http://127.0.0.1:8123/api/$1" >/dev/null; }
post login "{\"role\": \"teacher\", \"key\": \"${key##*[#=]}\"}"
post 'teacher/schedule?start=2030-03-18&timeZone=Europe/Berlin' \
  'weeks: [{title: A, exercises: [1]}, {title: B, exercises: [repair]}, {title: C, exercises: [3]}]'
post teacher/roster "$(printf 'Name,Login\nAda,al\nZoë,zb\n')"
post teacher/assignments/3/students/1/extension '{"until": "2030-04-20T12:00", "timeZone": "UTC"}'
post teacher/students/1/extension '{"until": "2030-04-02T12:00", "timeZone": "UTC"}'
post teacher/assignments/2/students/2/override '{"points": 3, "maximum": 20, "comment": "Too slow"}'
post teacher/assignments/4/students/2/override '{"excused": true}'
curl --fail -sS -b cookies http://127.0.0.1:8123/api/teacher/grades.csv >"$files/grades.csv"
trap - EXIT
kill $server
wait $server || true
sqlite3 class.db "VACUUM INTO 'packed.db'"
gzip -9n <packed.db >"$files/class.db.gz"
