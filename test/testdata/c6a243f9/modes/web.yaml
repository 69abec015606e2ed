# nginx does not listen on the port of this probe.
apiVersion: v1
kind: Pod
metadata: {name: web}
spec:
  containers: [{name: c, image: "nginx:1.27", readinessProbe: {httpGet: {port: 8080}}}]
