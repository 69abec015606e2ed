apiVersion: v1
kind: Pod
metadata: {name: scratch}
spec:
  containers:
  - name: main
    image: kuberow.test/lifecycle:1
    command:
    - sh
    - -c
    - |
      trap 'echo saved | tee /scratch/file; exit 0' TERM
      echo found: $(cat /scratch/file).
      sleep 999 & wait
    volumeMounts: [{name: scratch, mountPath: /scratch}]
  volumes: [{name: scratch, emptyDir: {}}]
