namespace: shop
resources:
  - web.yaml
labels:
  - pairs:
      app: storefront
    includeSelectors: true
configMapGenerator:
  - name: html
    files:
      - index.html
