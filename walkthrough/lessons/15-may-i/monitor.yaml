apiVersion: apps/v1
kind: Deployment
metadata:
  name: monitor
spec:
  strategy:
    type: Recreate
  selector:
    matchLabels:
      app: monitor
  template:
    metadata:
      labels:
        app: monitor
    spec:
      containers:
      - name: monitor
        image: nicolaka/netshoot
        command: [sleep, infinity]
        volumeMounts:
        - name: app
          mountPath: /app
      volumes:
      - name: app
        configMap:
          name: monitor
