apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: data}
spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Mi}}}
---
# It keeps two counters in step, and would be restarted by one failed probe.
apiVersion: v1
kind: Pod
metadata: {name: writer}
spec:
  terminationGracePeriodSeconds: 0
  containers:
  - name: main
    image: kuberow.test/lifecycle:1
    command:
    - sh
    - -c
    - |
      if [ -e /data/count ]; then
        echo "behind=$(( $(busybox wc -l </data/count) - $(busybox wc -l </disk/count) > 1 ))"
      fi
      httpd -p 80 -h /data
      while echo >>/data/count; do echo >>/disk/count; sleep 0.05; done
    startupProbe: {httpGet: {port: 80, path: /count}, periodSeconds: 1, failureThreshold: 300}
    livenessProbe: {httpGet: {port: 80, path: /count}, periodSeconds: 1, timeoutSeconds: 5, failureThreshold: 1}
    volumeMounts: [{name: data, mountPath: /data}, {name: disk, mountPath: /disk}]
  volumes:
  - {name: data, persistentVolumeClaim: {claimName: data}}
  - {name: disk, hostPath: {path: /mnt/writer}}
