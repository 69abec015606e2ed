resources: [../base]
labels:
  - pairs: {version: trial}
    includeSelectors: true
# Add the name's prefix and the color here.
