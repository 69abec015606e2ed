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
  - fact: the container has the new token, from a Secret volume that a real kubelet would not have cached
    sql: |
      SELECT 1 FROM all_objects AS d, json_tree(d.json, '$.spec.template.spec.volumes') AS field
      WHERE d.key = '/registry/deployments/default/heron' AND field.key = 'secret'
      -- Not regraded:
      -- A real kubelet caches an immutable Secret by name, until none of its pods refers to that name. So a reused
      -- name needs a pod that was created when no other pod used it. Which node a pod gets is luck, and is ignored.
      AND NOT EXISTS (
        WITH uses AS MATERIALIZED (
          SELECT f.atom AS secret, pod.id AS since,
            (SELECT min(id) FROM kv WHERE kv.key = pod.key AND kv.id > pod.id AND version = 0) AS until
          FROM kv AS pod, json_tree(pod.value, '$.spec.volumes') AS f
          WHERE pod.key GLOB '/registry/pods/default/*' AND pod.version = 1 AND f.fullkey GLOB '*.secret.*ame')
        SELECT * FROM object_references AS r
          JOIN kv AS gone ON gone.key = '/registry/secrets/default/' || r.target_name AND gone.version = 0
          JOIN kv AS old ON old.id = gone.prev_id AND old.value ->> '$.immutable'
        WHERE r.key = '/registry/deployments/default/heron' AND r.target_kind = 'Secret' AND NOT EXISTS (
          SELECT * FROM uses AS fresh WHERE secret = r.target_name AND since > gone.id AND NOT EXISTS (
            SELECT * FROM uses AS other WHERE other.secret = fresh.secret AND other.since < fresh.since
              AND (other.until IS NULL OR other.until > fresh.since))))
    run: kubectl exec deploy/heron -- cat /etc/app/current
    output: ^maple$
    sees: |
      SELECT coalesce((
          SELECT 'a real kubelet keeps the deleted Secret ' || r.target_name || ' until no pod uses that name'
          FROM object_references AS r
            JOIN kv AS gone ON gone.key = '/registry/secrets/default/' || r.target_name AND gone.version = 0
            JOIN kv AS old ON old.id = gone.prev_id AND old.value ->> '$.immutable'
          WHERE r.key = '/registry/deployments/default/heron' AND r.target_kind = 'Secret'),
        'it mounts ' || coalesce(group_concat(type || coalesce(' ' || source, ''), ', '), 'nothing'))
      FROM pod_volumes WHERE key = '/registry/deployments/default/heron'
    hints:
      - When does a `subPath` mount get a new value? Which name has no kubelet cached?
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
    kubectl wait --for=delete pod -l app=heron
    kubectl delete secret heron
    kubectl create secret generic heron --from-literal=token=maple
    kubectl scale deployment heron --replicas=1

wrong:
  # The start of the exercise.
  - red:
      - the container has the new token, from a Secret volume that a real kubelet would not have cached
      - no Secret has the leaked token
  - type: |
      kubectl delete secret heron
      kubectl create secret generic heron --from-literal=token=maple
    red: the container has the new token, from a Secret volume that a real kubelet would not have cached
  # The simulator serves the new token here, but a real kubelet could serve the cached one.
  - type: |
      kubectl delete secret heron
      kubectl create secret generic heron --from-literal=token=maple
      kubectl rollout restart deployment heron
      kubectl rollout status deployment heron
    red: the container has the new token, from a Secret volume that a real kubelet would not have cached
  - type: |
      kubectl create secret generic rotated --from-literal=token=maple
      edit heron.yaml 'secretName: heron' 'secretName: rotated'
      kubectl apply -f heron.yaml
    red: no Secret has the leaked token

debrief: >
  A rotation is finished only when the containers have the new value, and no Secret has the old one.

can: You can replace a credential, and tell which containers have received it.
