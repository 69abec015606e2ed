resources:
  - ../base
namespace: staging
replicas:
  - name: web
    count: 2
images:
  - name: nginx
    newTag: "1.29"
