apiVersion: apps/v1
kind: Deployment
metadata:
  name: heron
spec:
  selector:
    matchLabels: {app: heron}
  template:
    metadata:
      labels: {app: heron}
    spec:
      initContainers:
        - name: refresh
          image: busybox
          command:
            - sh
            - -c
            - |
              trap exit TERM
              while true; do
                echo "Prices as of $(date)" >/page/index.html
                sleep 10 & wait
              done
          volumeMounts:
            - {name: page, mountPath: /page}
      containers:
        - name: server
          image: nginx
          volumeMounts:
            - {name: page, mountPath: /var/www}
      volumes:
        - {name: page, emptyDir: {}}
