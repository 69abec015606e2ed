resources: [../base]
nameSuffix: -next
labels:
  - pairs: {version: next}
    includeSelectors: true
configMapGenerator:
  - name: settings
    behavior: merge
    literals: [COLOR=green]
patches:
  - patch: |
      apiVersion: apps/v1
      kind: Deployment
      metadata: {name: web}
      spec: {replicas: 2}
