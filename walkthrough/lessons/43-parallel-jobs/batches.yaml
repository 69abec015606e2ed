apiVersion: batch/v1
kind: Job
metadata: {name: batches}
spec:
  completions: 6
  parallelism: 2
  activeDeadlineSeconds: 140
  template:
    spec:
      restartPolicy: Never
      terminationGracePeriodSeconds: 1
      containers:
        - {name: work, image: busybox, command: [sleep, "60"]}
