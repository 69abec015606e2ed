# Students hand in a repository of manifests. See `kuberow docs grading-manifests`.
manifests: true
check: true

# These run after the manifests are applied. grade.sql finds their results in lab_steps.
steps:
  - name: request
    run: kubectl exec client -- wget -qO- -T 5 web.shop:8080
  - run: kubectl delete pods --all -n shop
  - name: page
    run: kubectl exec -n shop deployment/web -- curl -sS localhost

# For `kuberow lab test`. An answer is a folder, followed by any edits to it.
right:
  - answers/plain
  - answers/kustomize

wrong:
  - type: |
      answers/plain
      edit service.yaml 'targetPort: 80' 'targetPort: 8080'
    red: [the Service responds]
  - type: |
      answers/plain
      edit deployment.yaml /usr/share/nginx/html /var/www/html
    red: [the Service responds, new pods serve the page]
  - type: |
      answers/plain
      edit deployment.yaml nginx:1.27 example/shop:1
    red: [the Service responds, new pods serve the page]
  - type: |
      answers/plain
      edit deployment.yaml readinessProbe livenessProbe
    red: [two pods pass a readiness probe]
