# The format is described in docs/writing-lessons.md.
version: 2
podSimulation: full
names:
  heron: [heron, raven, crane]
  otter: [otter, badger, marten]
  ibex: [ibex, bison, okapi]

# Every pod starts before the key and the ConfigMap are removed.
setup:
  - kubectl create configmap settings --from-literal=url=db.example --from-literal=mode=live
  - kubectl create configmap pages --from-literal=index.html=hello
  - kubectl create configmap old-pages --from-literal=index.html=hello
  - kubectl create secret generic login --from-literal=user=shop --from-literal=password=example
  - kubectl apply -f shop.yaml
  - kubectl wait --for=condition=Available deployment --all --timeout=2m
  - |
    kubectl patch deployment ibex -p 'spec: {template: {spec: {volumes: [{name: pages, configMap: {name: settings}}]}}}'
  - kubectl rollout status deployment/ibex
  - |
    kubectl patch secret login -p 'data: {password: null}'
  - kubectl delete configmap pages old-pages

# A submission does not include the student's views, so the checks are commands.
checks:
  - fact: at_risk lists the Deployment that needs a missing key
    run: kuberow sql -o csv "SELECT count(*) > 0 AS found FROM at_risk WHERE name = 'heron'"
    output: '\b1\b'
    sees: &view >
      SELECT iif(EXISTS (SELECT * FROM sqlite_schema WHERE name = 'at_risk'),
        'SELECT * FROM at_risk shows what it lists', 'there is no view at_risk')
    hints:
      - Which view knows whether a Secret has a key, and not only whether it exists?
      - Begin with the query of `missing_keys`, in `kuberow sql "CREATE VIEW at_risk AS SELECT name FROM ..."`.

  - fact: at_risk lists the Deployment whose volume is missing
    run: kuberow sql -o csv "SELECT count(*) > 0 AS found FROM at_risk WHERE name = 'otter'"
    output: '\b1\b'
    sees: *view
    hints:
      - A volume is not a variable. Which rows of `object_references` have a `target_exists` of 0?
      - Add a second `SELECT` on `object_references`, and put `UNION` between the two.

  - fact: at_risk lists nothing else
    run: kuberow sql -o csv "SELECT count(*) = 0 AS exact FROM at_risk WHERE name NOT IN ('heron', 'otter')"
    output: '\b1\b'
    sees: *view
    hints:
      - Does a pod start if a reference that is marked `optional` is missing? Will an old ReplicaSet create the next pod?
      - Add `kind = 'Deployment' AND NOT optional` to each `WHERE`.

  - fact: the text of at_risk names no Deployment
    run: >
      kuberow sql -o csv "SELECT count(*) AS general FROM sqlite_schema WHERE name = 'at_risk'
      AND sql NOT LIKE '%heron%' AND sql NOT LIKE '%otter%' AND sql NOT LIKE '%ibex%' AND sql NOT LIKE '%web%'"
    output: '\b1\b'
    sees: >
      SELECT iif(EXISTS (SELECT * FROM sqlite_schema WHERE name = 'at_risk'),
        'it would be wrong in another cluster', 'there is no view at_risk')
    hints:
      - Which column tells the Deployments that are at risk from the one that is not?
      - Replace the condition on `name` with `NOT optional`.

solution: >
  `container_env` finds missing keys, and `object_references` finds missing objects, including those of volumes. Both
  have a row for each pod and ReplicaSet too, and for optional references.

solve:
  - |
    kuberow sql "CREATE VIEW at_risk AS SELECT name FROM container_env WHERE kind = 'Deployment' AND NOT source_exists AND NOT optional UNION SELECT name FROM object_references WHERE kind = 'Deployment' AND NOT target_exists AND NOT optional"
  - |
    kuberow sql "CREATE VIEW at_risk AS SELECT kind, name FROM (SELECT kind, name, optional FROM container_env WHERE source_exists = 0 UNION ALL SELECT kind, name, optional FROM pod_volumes AS v WHERE type IN ('configMap', 'secret') AND NOT EXISTS (SELECT * FROM all_objects AS o WHERE o.kind LIKE v.type AND o.namespace = v.namespace AND o.name = v.source)) WHERE kind = 'Deployment' AND NOT optional"

wrong:
  # The start of the exercise.
  - red:
      - at_risk lists the Deployment that needs a missing key
      - at_risk lists the Deployment whose volume is missing
      - at_risk lists nothing else
      - the text of at_risk names no Deployment
  - type: |
      kuberow sql "CREATE VIEW at_risk AS SELECT name FROM object_references WHERE kind = 'Deployment' AND NOT target_exists AND NOT optional"
    red: at_risk lists the Deployment that needs a missing key
  - type: |
      kuberow sql "CREATE VIEW at_risk AS SELECT name FROM container_env WHERE kind = 'Deployment' AND NOT source_exists AND NOT optional"
    red: at_risk lists the Deployment whose volume is missing
  # The optional variable of ibex is missing, but its pods start.
  - type: |
      kuberow sql "CREATE VIEW at_risk AS SELECT name FROM missing_keys UNION SELECT name FROM object_references WHERE kind = 'Deployment' AND NOT target_exists"
    red: at_risk lists nothing else
  - type: |
      kuberow sql "CREATE VIEW at_risk AS SELECT name FROM deployments WHERE name IN ('heron', 'otter')"
    red: the text of at_risk names no Deployment
  - type: kuberow sql "CREATE VIEW at_risk AS SELECT name FROM deployments WHERE name <> 'otter'"
    red:
      - at_risk lists the Deployment whose volume is missing
      - at_risk lists nothing else
      - the text of at_risk names no Deployment
  - type: kuberow sql "CREATE VIEW at_risk AS SELECT name FROM deployments WHERE name <> 'heron'"
    red:
      - at_risk lists the Deployment that needs a missing key
      - at_risk lists nothing else
      - the text of at_risk names no Deployment
  - type: kuberow sql "CREATE VIEW at_risk AS SELECT name FROM missing_keys WHERE name = 'ibex' AND 0"
    red:
      - at_risk lists the Deployment that needs a missing key
      - at_risk lists the Deployment whose volume is missing
      - the text of at_risk names no Deployment
  - type: kuberow sql "CREATE VIEW at_risk AS SELECT name FROM pods"
    red:
      - at_risk lists the Deployment that needs a missing key
      - at_risk lists the Deployment whose volume is missing
      - at_risk lists nothing else
  - type: kuberow sql "CREATE VIEW at_risk AS SELECT name FROM deployments WHERE name <> 'web'"
    red:
      - at_risk lists nothing else
      - the text of at_risk names no Deployment

debrief: >
  A good rule is as careful about what it leaves out: old ReplicaSets, copies in pods and optional references. To see
  rules of `kuberow diagnose`, run `kuberow sql ".schema config_problems"`.

can: You can turn a troubleshooting step into a query that checks every workload.
