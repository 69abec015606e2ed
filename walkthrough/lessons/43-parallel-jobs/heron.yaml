apiVersion: batch/v1
kind: CronJob
metadata: {name: heron}
spec:
  schedule: 0 3 1 7 *
  jobTemplate:
    spec:
      activeDeadlineSeconds: 100
      template:
        spec:
          restartPolicy: Never
          containers:
            - {name: work, image: busybox, command: [sleep, "60"]}
