# The format is described in docs/lessons.md.
version: 2

names:
  "44": SELECT create_revision FROM kv WHERE key = '/registry/configmaps/default/menu'

setup:
  - kubectl create configmap menu --from-literal=monday=soup
  - kubectl create configmap drinks --from-literal=tea=2 --from-literal=milk=1 --from-literal=juice=4
  - |
    kubectl patch configmap drinks -p '{"data":{"tea":"3","water":"0"}}'

checks:
  - fact: drinks has both of Carla's changes
    sql: |
      SELECT name FROM live JOIN kv USING (id)
      WHERE live.key = '/registry/configmaps/default/drinks'
        AND json_extract(value, '$.data.juice') = '5' AND json_extract(value, '$.data.coffee') = '3'
    sees: |
      SELECT 'drinks has ' || coalesce(group_concat(entry.key || '=' || entry.value, ', '), 'no data')
      FROM all_objects AS o, json_each(o.json, '$.data') AS entry WHERE o.key = '/registry/configmaps/default/drinks'
    hints:
      - >-
        `kuberow history configmap/drinks --diff` shows Ben's changes. Any other difference between `carla.yaml` and
        `drinks` is Carla's.
      - Change only those two keys, with `kubectl edit` or `kubectl patch`.

  # Every version since Carla's price was last introduced must have both of Ben's changes.
  - fact: drinks has Ben's changes, and has kept them since it last got Carla's price
    sql: |
      SELECT 'held' WHERE NOT EXISTS (
        SELECT * FROM kv WHERE key = '/registry/configmaps/default/drinks'
          AND mod_revision > (
            SELECT max(mod_revision) FROM kv
            WHERE key = '/registry/configmaps/default/drinks' AND version > 0 AND json_extract(value, '$.data.juice') IS NOT '5')
          AND (json_extract(value, '$.data.tea') IS NOT '3' OR json_extract(value, '$.data.water') IS NOT '0'))
      -- Not regraded:
      AND EXISTS (SELECT * FROM all_objects WHERE key = '/registry/configmaps/default/drinks'
        AND json ->> '$.data.tea' = '3' AND json ->> '$.data.water' = '0')
    sees: |
      SELECT 'at revision ' || mod_revision || CASE
        WHEN version = 0 THEN ' drinks was deleted'
        WHEN json_extract(value, '$.data.tea') IS NOT '3' THEN ' tea was ' || coalesce(json_extract(value, '$.data.tea'), 'missing')
        ELSE ' water was ' || coalesce(json_extract(value, '$.data.water'), 'missing') END
      FROM kv WHERE key = '/registry/configmaps/default/drinks'
        AND (id IN (SELECT id FROM live) OR mod_revision > (
          SELECT max(mod_revision) FROM kv
          WHERE key = '/registry/configmaps/default/drinks' AND version > 0 AND json_extract(value, '$.data.juice') IS NOT '5'))
        AND (json_extract(value, '$.data.tea') IS NOT '3' OR json_extract(value, '$.data.water') IS NOT '0')
      ORDER BY id LIMIT 1
    hints:
      - Carla's manifest predates Ben's write. Which of its values did she change, and which are just stale?
      - Run `kuberow lesson back`, and send only her changes with `kubectl edit` or `kubectl patch`.

solve:
  - |
    kubectl patch configmap drinks -p "data: {juice: '5', coffee: '3'}"
  # Recovers from a failed attempt, using SQL.
  - |
    kubectl apply -f carla.yaml
    kubectl patch configmap drinks -p '{"data":{"tea":"3","juice":"4"}}'
    kuberow sql "INSERT INTO proposal (key, value) VALUES ('/registry/configmaps/default/drinks', '{\"apiVersion\":\"v1\",\"kind\":\"ConfigMap\",\"metadata\":{\"name\":\"drinks\"},\"data\":{\"tea\":\"3\",\"milk\":\"1\",\"water\":\"0\",\"juice\":\"5\",\"coffee\":\"3\"}}')"

wrong:
  # The start of the exercise.
  - red: drinks has both of Carla's changes
  - type: kubectl replace -f carla.yaml
    red: drinks has Ben's changes, and has kept them since it last got Carla's price
  # The file also contains the stale price of tea.
  - type: kubectl patch configmap drinks --patch-file carla.yaml
    red: drinks has Ben's changes, and has kept them since it last got Carla's price
  # The result is right, but tea briefly had its old price.
  - type: |
      kubectl apply -f carla.yaml
      kubectl patch configmap drinks -p '{"data":{"tea":"3"}}'
    red: drinks has Ben's changes, and has kept them since it last got Carla's price
  # The result is right, but the object was briefly missing.
  - type: |
      kubectl delete configmap drinks
      kubectl create configmap drinks --from-literal=tea=3 --from-literal=water=0 --from-literal=milk=1 --from-literal=juice=5 --from-literal=coffee=3
    red: drinks has Ben's changes, and has kept them since it last got Carla's price
  - type: |
      kubectl patch configmap drinks -p '{"data":{"coffee":"3"}}'
    red: drinks has both of Carla's changes
  # Takes back Carla's price, and Ben's with it.
  - type: |
      kubectl patch configmap drinks -p '{"data":{"juice":"5"}}'
      kubectl patch configmap drinks -p '{"data":{"juice":"4","tea":"2"}}'
    red:
      - drinks has both of Carla's changes
      - drinks has Ben's changes, and has kept them since it last got Carla's price

debrief: >-
  To merge safely, compare three versions: the original, the edited copy and the live object. Then send only the edits.
  Carla's whole file would have restored the old price of tea.

can: You can now explain a 409 Conflict, and update a shared object without losing changes.
