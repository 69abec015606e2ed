apiVersion: v1
kind: Pod
metadata: {name: slow}
spec:
  terminationGracePeriodSeconds: 3600
  containers:
  - name: main
    image: kuberow.test/lifecycle:1
    command: [sh, -c, 'trap "echo signaled" TERM; echo trapped; while true; do sleep 999 & wait; done']
