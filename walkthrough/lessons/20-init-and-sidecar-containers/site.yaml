apiVersion: v1
kind: Pod
metadata:
  name: site
spec:
  initContainers:
    - name: logger
      image: busybox
      restartPolicy: Always
      command: [sh, -c, "touch /logs/access.log; tail -f /logs/access.log"]
      volumeMounts:
        - {name: logs, mountPath: /logs}
    - name: fetch
      image: busybox
      command:
        - sh
        - -c
        - until wget -qO /page/index.html content; do sleep 5; done
      volumeMounts:
        - {name: page, mountPath: /page}
  containers:
    - name: server
      image: nginx
      volumeMounts:
        - {name: page, mountPath: /usr/share/nginx/html}
        - {name: logs, mountPath: /var/log/nginx}
  volumes:
    - {name: page, emptyDir: {}}
    - {name: logs, emptyDir: {}}
