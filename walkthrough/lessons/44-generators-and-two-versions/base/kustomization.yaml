resources: [deployment.yaml]
labels:
  - pairs: {version: first}
    includeSelectors: true
configMapGenerator:
  - name: settings
    literals: [COLOR=blue, SIZE=large]
