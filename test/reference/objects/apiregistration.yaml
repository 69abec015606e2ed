# Valid API services.
apiVersion: apiregistration.k8s.io/v1
kind: APIService
metadata: {name: v1.mutate.example.com}
spec: {group: mutate.example.com, version: v1, groupPriorityMinimum: 1000, versionPriority: 15, insecureSkipTLSVerify: true, service: {name: api, namespace: default, port: 8443}}
---
apiVersion: apiregistration.k8s.io/v1
kind: APIService
metadata: {name: v2.mutate.example.com}
spec: {group: mutate.example.com, version: v2, groupPriorityMinimum: 1000, versionPriority: 15}
