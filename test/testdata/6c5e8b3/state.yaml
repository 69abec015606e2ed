# The end state that kuberow test expects. Rewrite it with --update.
format: 3
secrets/default/db:
  data.notes: <sha256 6cb4c9e920c5>
  data.password: <varies>
  data.password.<pattern>: <varies>
  data.user: <sha256 dab99c84b2cc>
  type: Opaque
