# The format is described in docs/writing-lessons.md.
version: 2
podSimulation: full
names:
  heron: [heron, otter, raven]

setup:
  - kubectl create configmap flags --from-literal=THEME=light --save-config
  - kubectl create secret generic login --from-literal=TOKEN=old --from-literal=SPARE=old
  - kubectl create secret generic heron --from-literal=token=leaked
  - |
    kubectl patch secret heron -p 'immutable: true'
  - kubectl apply -f heron.yaml

checks:
  - fact: the container has the new token, from a Secret
    sql: |
      SELECT 1 FROM all_objects AS d, json_tree(d.json, '$.spec.template.spec.volumes') AS field
      WHERE d.key = '/registry/deployments/default/heron' AND field.key = 'secret'
    run: kubectl exec deploy/heron -- cat /etc/app/current
    output: ^maple$
    sees: |
      SELECT 'volumes: ' || coalesce(group_concat(type || coalesce(' ' || source, ''), ', '), 'none')
      FROM pod_volumes WHERE key = '/registry/deployments/default/heron'
    hints:
      - When does a `subPath` mount get a new value?
      - Create another Secret with the key `token`, and name it in `heron.yaml`.

  - fact: no Secret has the leaked token
    sql: |
      SELECT 1 WHERE NOT EXISTS (SELECT 1 FROM all_objects AS s, json_each(s.json, '$.data') AS entry
        WHERE s.key LIKE '/registry/secrets/%' AND entry.value = 'bGVha2Vk')
    sees: |
      SELECT 'it is in ' || coalesce(group_concat('the key ' || entry.key || ' of ' || s.name, ', '), 'none')
      FROM all_objects AS s, json_each(s.json, '$.data') AS entry
      WHERE s.key LIKE '/registry/secrets/%' AND entry.value = 'bGVha2Vk'
    hints:
      - An immutable Secret can still be deleted.

solve:
  - |
    kubectl create secret generic rotated --from-literal=token=maple
    edit heron.yaml 'secretName: heron' 'secretName: rotated'
    kubectl apply -f heron.yaml
    kubectl delete secret heron
  # The name is safe to reuse once no pod refers to it.
  - |
    kubectl scale deployment heron --replicas=0
    kubectl delete secret heron
    kubectl create secret generic heron --from-literal=token=maple
    kubectl scale deployment heron --replicas=1

wrong:
  - type: |
      kubectl delete secret heron
      kubectl create secret generic heron --from-literal=token=maple
    red: the container has the new token, from a Secret

debrief: >
  A rotation is finished only when the containers have the new value, and no Secret has the old one. Check the
  strategy before a rollout: `Recreate` stops every pod first.

can: You can replace a credential, and tell which containers have received it.
