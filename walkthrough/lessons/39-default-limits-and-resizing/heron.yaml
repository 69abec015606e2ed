apiVersion: v1
kind: Pod
metadata: {name: heron}
spec:
  containers:
    - name: store
      image: redis
      resources: {limits: {memory: 64Mi}}
