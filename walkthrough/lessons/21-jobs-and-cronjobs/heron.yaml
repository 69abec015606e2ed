apiVersion: batch/v1
kind: CronJob
metadata:
  name: heron
spec:
  schedule: "5 * * * *"
  concurrencyPolicy: Allow
  jobTemplate:
    spec:
      template:
        spec:
          restartPolicy: Always
          containers:
            - name: backup
              image: busybox
              command: [sh, -c, "echo copying; sleep 20; echo done"]
