apiVersion: v1
kind: ConfigMap
metadata:
  name: theme
data:
  color: green
