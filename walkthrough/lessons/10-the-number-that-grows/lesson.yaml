# The format is described in docs/lessons.md.
version: 2

names:
  "45": SELECT create_revision FROM kv WHERE key = '/registry/configmaps/default/nest'
  heron: [heron, otter, raven, ibex]

setup:
  - kubectl create configmap heron --from-literal=eggs=3

checks:
  - fact: heron is at version 4
    sql: SELECT version FROM kv JOIN live USING (id) WHERE live.key = '/registry/configmaps/default/heron' AND version = 4
    sees: SELECT 'it is at version ' || version FROM kv JOIN live USING (id) WHERE live.key = '/registry/configmaps/default/heron'
    hints:
      - You need three writes, and each must change something. If you overshoot, run `kuberow lesson back`.
      - "`kubectl label --help` shows how to add, change and remove a label."

  # Compares every field except the annotation that kubectl apply adds.
  - fact: its content is the same as at version 1
    sql: |
      WITH content(version, at, text) AS (
        SELECT version, create_revision, (
          SELECT group_concat(fullkey || '=' || atom, char(10)) FROM json_tree(kv.value)
          WHERE atom IS NOT NULL AND fullkey NOT LIKE '%last-applied-configuration%')
        FROM kv WHERE key = '/registry/configmaps/default/heron'
      )
      SELECT 'same' FROM live JOIN kv USING (id)
        JOIN content AS first ON first.at = kv.create_revision AND first.version = 1
        JOIN content AS last ON last.at = kv.create_revision AND last.version = kv.version
      WHERE live.key = '/registry/configmaps/default/heron' AND last.text = first.text
    sees: |
      SELECT field || ' changed from ' || coalesce(was, 'unset') || ' to ' || coalesce(now, 'unset')
      FROM changes WHERE object = 'configmaps/default/heron' ORDER BY revision DESC LIMIT 1
    hints:
      - The version only increases, but the content can change back. Which write would undo the other two?
      - Run `kuberow lesson back`, and plan three writes to one label.

solve:
  - |
    kubectl label configmap heron tree=oak
    kubectl label configmap heron tree=elm --overwrite
    kubectl label configmap heron tree-
  # Overshoots, then recreates the object.
  - |
    kubectl label configmap heron a=1 b=2
    kubectl label configmap heron a-
    kubectl label configmap heron b-
    kubectl label configmap heron c=1
    kubectl delete configmap heron
    kubectl create configmap heron --from-literal=eggs=3
    kubectl patch configmap heron -p '{"data":{"eggs":"4"}}'
    kubectl patch configmap heron -p '{"data":{"eggs":"5"}}'
    kubectl patch configmap heron -p '{"data":{"eggs":"3"}}'

wrong:
  # The start of the exercise.
  - red: heron is at version 4
  - type: |
      kubectl label configmap heron tree=oak
      kubectl label configmap heron tree=elm --overwrite
      kubectl label configmap heron tree=ash --overwrite
    red: its content is the same as at version 1
  # The second command writes nothing.
  - type: |
      kubectl label configmap heron tree=oak
      kubectl label configmap heron tree=oak --overwrite
      kubectl label configmap heron tree-
    red: heron is at version 4
  # Recreating the object restarts its version.
  - type: |
      kubectl label configmap heron tree=oak
      kubectl delete configmap heron
      kubectl create configmap heron --from-literal=eggs=3
    red: heron is at version 4

debrief: >-
  Content can change back, but a resourceVersion never does. Versions 1 and 4 look identical, and only that number
  reveals the writes in between.

can: You can now explain what a resourceVersion means, and how a cluster detects a failed node.
