# It needs longer than the engine's default of 10 seconds, and would also die with its sandbox.
apiVersion: v1
kind: Pod
metadata: {name: saving}
spec:
  shareProcessNamespace: true
  containers:
  - name: main
    image: kuberow.test/lifecycle:1
    command: [sh, -c, 'trap "sleep 12; echo saved; exit" TERM; echo trapped; sleep 999 & wait']
