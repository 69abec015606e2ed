# The end state that kuberow test expects. Rewrite it with --update.
format: 2
secrets/default/db:
  data.password: <varies>
  data.password.<pattern>: <varies>
  data.user: <sha256 dab99c84b2cc>
  type: Opaque
