# The end state that kuberow test expects. Rewrite it with --update.
configmaps/default/order: {}
configmaps/default/receipt: {}
secrets/default/payment:
  data.id: <varies>
  type: Opaque
