apiVersion: example.com/v1
kind: Greeting
metadata:
  name: heron
spec:
  message: Goodbye
