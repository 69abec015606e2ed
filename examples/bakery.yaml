# Proxies the Loaf API to a second server on this machine. See docs/extensions.md, "Aggregated API servers".
apiVersion: v1
kind: Service
metadata:
  name: bakery
spec:
  type: ExternalName
  externalName: localhost
---
apiVersion: apiregistration.k8s.io/v1
kind: APIService
metadata:
  name: v1.bakery.example.com
spec:
  group: bakery.example.com
  version: v1
  groupPriorityMinimum: 1000
  versionPriority: 100
  service: {namespace: default, name: bakery, port: 7443}
  insecureSkipTLSVerify: true # its certificate is for localhost, not for bakery.default.svc
