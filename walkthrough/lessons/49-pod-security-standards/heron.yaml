apiVersion: apps/v1
kind: Deployment
metadata: {name: heron}
spec:
  selector:
    matchLabels: {app: heron}
  template:
    metadata:
      labels: {app: heron}
    spec:
      serviceAccountName: default
      containers:
        - name: app
          image: busybox
          command: [sleep, infinity]
          securityContext:
            runAsNonRoot: true
            readOnlyRootFilesystem: true
            allowPrivilegeEscalation: false
            seccompProfile: {type: Unconfined}
            capabilities: {add: [NET_ADMIN]}
