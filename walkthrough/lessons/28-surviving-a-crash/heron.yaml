apiVersion: example.com/v1
kind: Account
metadata:
  name: heron
