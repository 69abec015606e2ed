resources:
  - base
namespace: production
images:
  - name: server
    newTag: "1.27"
