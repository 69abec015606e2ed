apiVersion: v1
kind: Pod
metadata: {name: db, labels: {app: db}}
spec:
  containers:
    - {name: redis, image: redis}
    - {name: admin, image: hashicorp/http-echo, args: ["-listen=:80", "-text=administration"]}
