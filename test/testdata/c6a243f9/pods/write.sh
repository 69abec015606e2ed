# This script wrote the files beside it, apart from report.sh. It ran in an empty directory, with the c6a243f9 binary on
# the PATH, and this folder as its argument. Do not run it with a later build.
set -eu
files=$1

kuberow serve --secure-port 0 --container-runtime simulated --nodes 1 &
server=$!
until kuberow kubectl run web --image=nginx; do sleep 1; done
kuberow kubectl run cache --image=redis
kuberow kubectl apply -f - <<END
apiVersion: v1
kind: Pod
metadata: {name: box}
spec:
  containers: [{name: c, image: busybox, command: [sleep, infinity], volumeMounts: [{name: work, mountPath: /work}]}]
  volumes: [{name: work, emptyDir: {}}]
END
kuberow kubectl wait --for=condition=Ready pods --all --timeout=5m
kuberow kubectl exec box -- sh -c 'cd /work; echo mine >note; chmod 4750 note; chown 7 note; mkdir dir; touch dir/empty
  ln -s note link; head -c 300 /dev/urandom >/tmp/binary'
kuberow kubectl exec web -- sh -c 'cd /usr/share/nginx/html; echo edited >page; rm index.html'
kuberow kubectl exec cache -- sh -c 'redis-cli set saved 1; redis-cli save; redis-cli set unsaved 2'
sh "$files/report.sh" >"$files/report.txt"
kill $server
wait $server
cp .kuberow/container-files.json "$files"
gzip -9n <.kuberow/cluster.db >"$files/cluster.db.gz"
