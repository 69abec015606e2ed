apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: data}
spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Mi}}}
---
apiVersion: v1
kind: Service
metadata: {name: db}
spec: {selector: {app: db}, ports: [{port: 80}]}
---
# Each container appends its name when it stops, and those that must stop first take longer.
# The main container fetches its name from a sidecar, through DNS and a Service.
apiVersion: v1
kind: Pod
metadata: {name: db, labels: {app: db}}
spec:
  terminationGracePeriodSeconds: 100
  initContainers:
  - name: first
    image: &image kuberow.test/lifecycle:1
    restartPolicy: Always
    command: [sh, -c, 'trap "echo first >>/data/order; exit" TERM; cd /tmp; echo main >index.html; httpd -f & wait']
    volumeMounts: &mounts [{name: data, mountPath: /data}]
  - name: second
    image: *image
    restartPolicy: Always
    command: [sh, -c, 'trap "sleep 0.5; echo second >>/data/order; exit" TERM; echo trapped; sleep 999 & wait']
    volumeMounts: *mounts
  containers:
  - name: main
    image: *image
    command:
    - sh
    - -c
    - |
      trap 'sleep 1; wget -qO- db.default.svc.cluster.local. >>/data/order; exit' TERM
      echo trapped, found: $(cat /data/order).
      sleep 999 & wait
    volumeMounts: *mounts
  volumes: [{name: data, persistentVolumeClaim: {claimName: data}}]
---
apiVersion: v1
kind: Pod
metadata: {name: deaf}
spec:
  terminationGracePeriodSeconds: 3
  restartPolicy: Never
  containers: [{name: main, image: "kuberow.test/lifecycle:1", command: [sleep, "999"]}]
