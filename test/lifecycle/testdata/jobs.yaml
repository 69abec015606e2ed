# The work of a container named "work" ends when the test sends it SIGUSR1.
---
# Its sidecar is still running when the cluster stops.
apiVersion: batch/v1
kind: Job
metadata: {name: succeeds}
spec:
  backoffLimit: 0
  template:
    spec:
      restartPolicy: Never
      initContainers:
      - name: sidecar
        image: kuberow.test/lifecycle:1
        restartPolicy: Always
        command: [sh, -c, 'trap "exit 1" TERM; echo started; sleep 999 & wait']
      containers:
      - name: work
        image: kuberow.test/lifecycle:1
        command: [sh, -c, 'trap "echo -n seeded >/dev/termination-log; exit 0" USR1; echo started; sleep 999 & wait']
---
# Its main container must never start.
apiVersion: batch/v1
kind: Job
metadata: {name: fails}
spec:
  backoffLimit: 0
  template:
    spec:
      restartPolicy: Never
      initContainers:
      - name: work
        image: kuberow.test/lifecycle:1
        command: [sh, -c, 'trap "exit 3" USR1; echo started; sleep 999 & wait']
      containers:
      - name: main
        image: kuberow.test/lifecycle:1
        command: [sh, -c, 'true']
---
# It finishes during its grace period.
apiVersion: batch/v1
kind: Job
metadata: {name: late}
spec:
  backoffLimit: 0
  template:
    spec:
      restartPolicy: Never
      containers:
      - name: main
        image: kuberow.test/lifecycle:1
        command: [sh, -c, 'trap "exit 0" TERM; echo started; sleep 999 & wait']
