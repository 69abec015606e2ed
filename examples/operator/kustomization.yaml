# The operator as it would be deployed, with cert-manager. Test it with --deploy .
resources: [crd.yaml, rbac.yaml, webhook.yaml, deployment.yaml]
patches:
- patch: |
    apiVersion: admissionregistration.k8s.io/v1
    kind: MutatingWebhookConfiguration
    metadata:
      name: site-operator
      annotations: {cert-manager.io/inject-ca-from: default/site-operator}
