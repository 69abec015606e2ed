# The end state that kuberow test expects. Rewrite it with --update.
format: 2
secrets/default/token:
  data.namespace: <sha256 113c1a4ab79f>
  data.token: <sha256 303c365d39d2>
  data[ca.crt]: <sha256 f59a4f18eda7>
  metadata.annotations[kubernetes.io/service-account.name]: default
  metadata.annotations[kubernetes.io/service-account.uid]: <uid of default>
  type: kubernetes.io/service-account-token
