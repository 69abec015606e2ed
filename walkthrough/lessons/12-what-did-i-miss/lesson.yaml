# The format is described in docs/lessons.md.
version: 2

names:
  "113": SELECT create_revision FROM kv WHERE key = '/registry/configmaps/default/cat'
  # The revision at which the last of the original ConfigMaps was created.
  "71": SELECT max(first) FROM (SELECT min(mod_revision) AS first FROM kv WHERE key LIKE '/registry/configmaps/attic/%' GROUP BY key)
  # Resolved when the exercise begins, so that a later compaction cannot change the answer.
  CREATIONS: SELECT count(*) FROM kv WHERE key LIKE '/registry/configmaps/attic/%' AND mod_revision > 71 AND version = 1
  UPDATES: SELECT count(*) FROM kv WHERE key LIKE '/registry/configmaps/attic/%' AND mod_revision > 71 AND version > 1
  DELETIONS: SELECT count(*) FROM kv WHERE key LIKE '/registry/configmaps/attic/%' AND mod_revision > 71 AND version = 0

# Of 24 ConfigMaps, most are modified, some are deleted, and three of those are recreated.
setup:
  - kuberow compact
  - kubectl create namespace attic
  - >
    kuberow sql "WITH RECURSIVE box(n) AS (SELECT 1 UNION ALL SELECT n + 1 FROM box WHERE n < 24)
    INSERT INTO proposal (key, value) SELECT '/registry/configmaps/attic/box-' || n, json_object('apiVersion', 'v1', 'kind', 'ConfigMap',
    'metadata', json_object('name', 'box-' || n, 'namespace', 'attic'), 'data', json_object('shelf', '1')) FROM box"
  - >
    kuberow sql "INSERT INTO proposal (key, patch) SELECT key, json_object('data', json_object('shelf', '2'))
    FROM live WHERE key LIKE '/registry/configmaps/attic/box-%' AND name NOT LIKE '%5'"
  - >
    kuberow sql "DELETE FROM all_objects
    WHERE key GLOB '/registry/configmaps/attic/box-2*'"
  - >
    kuberow sql "WITH RECURSIVE box(n) AS (SELECT 20 UNION ALL SELECT n + 1 FROM box WHERE n < 22)
    INSERT INTO proposal (key, value) SELECT '/registry/configmaps/attic/box-' || n, json_object('apiVersion', 'v1', 'kind', 'ConfigMap',
    'metadata', json_object('name', 'box-' || n, 'namespace', 'attic'), 'data', json_object('shelf', '3')) FROM box"
  - >
    kuberow sql "INSERT INTO proposal (key, patch) SELECT key, json_object('data', json_object('shelf', '4'))
    FROM live WHERE key LIKE '/registry/configmaps/attic/box-1%'"

checks:
  - fact: the key added has the number of ADDED events
    sql: |
      SELECT entry.value FROM live JOIN kv USING (id) JOIN json_each(kv.value, '$.data') AS entry
      WHERE live.key = '/registry/configmaps/default/missed' AND entry.key = 'added'
        AND trim(entry.value, char(32, 10, 13)) = 'CREATIONS'
    sees: |
      SELECT coalesce('you answered ' || answer,
        'the key added is missing; keys are case-sensitive')
      FROM (SELECT json_extract(json, '$.data.added') AS answer FROM all_objects
        WHERE key = '/registry/configmaps/default/missed')
    hints:
      - Replay the watch with `-n attic`, or query `kv`. Which column determines the type of an event?
      - In SQL, `sum(version = 1)` counts the ADDED events. The keys start with `/registry/configmaps/attic/`.

  - fact: the key modified has the number of MODIFIED events
    sql: |
      SELECT entry.value FROM live JOIN kv USING (id) JOIN json_each(kv.value, '$.data') AS entry
      WHERE live.key = '/registry/configmaps/default/missed' AND entry.key = 'modified'
        AND trim(entry.value, char(32, 10, 13)) = 'UPDATES'
    sees: |
      SELECT coalesce('you answered ' || answer,
        'the key modified is missing; keys are case-sensitive')
      FROM (SELECT json_extract(json, '$.data.modified') AS answer FROM all_objects
        WHERE key = '/registry/configmaps/default/missed')
    hints:
      - Count events, not objects. Some ConfigMaps were modified twice.

  - fact: the key deleted has the number of DELETED events
    sql: |
      SELECT entry.value FROM live JOIN kv USING (id) JOIN json_each(kv.value, '$.data') AS entry
      WHERE live.key = '/registry/configmaps/default/missed' AND entry.key = 'deleted'
        AND trim(entry.value, char(32, 10, 13)) = 'DELETIONS'
    sees: |
      SELECT coalesce('you answered ' || answer,
        'the key deleted is missing; keys are case-sensitive')
      FROM (SELECT json_extract(json, '$.data.deleted') AS answer FROM all_objects
        WHERE key = '/registry/configmaps/default/missed')
    hints:
      - A ConfigMap that exists now may have been deleted and recreated. A list can't show that, but a watch can.

solve:
  - |
    kuberow sql "SELECT sum(version = 1), sum(version > 1), sum(version = 0) FROM kv
      WHERE key LIKE '/registry/configmaps/attic/%' AND mod_revision > 71"
    kubectl create configmap missed --from-literal=added=CREATIONS --from-literal=modified=UPDATES --from-literal=deleted=DELETIONS
  # A count from a file ends in a line break.
  - |
    kuberow compact
    write added 'CREATIONS
    '
    kubectl create configmap missed --from-file=added --from-literal=modified=UPDATES --from-literal=deleted=DELETIONS
  # Counts and answers in one statement.
  - >
    kuberow sql "INSERT INTO proposal (key, value) SELECT '/registry/configmaps/default/missed', json_object(
    'apiVersion', 'v1', 'kind', 'ConfigMap', 'metadata', json_object('name', 'missed'), 'data', json_object(
    'added', CAST(sum(version = 1) AS TEXT), 'modified', CAST(sum(version > 1) AS TEXT), 'deleted', CAST(sum(version = 0) AS TEXT)))
    FROM kv WHERE key LIKE '/registry/configmaps/attic/%' AND mod_revision > 71"

wrong:
  # The start of the exercise.
  - red:
      - the key added has the number of ADDED events
      - the key modified has the number of MODIFIED events
      - the key deleted has the number of DELETED events
  # Comparing two lists misses the recreated objects.
  - type: kubectl create configmap missed --from-literal=added=0 --from-literal=modified=UPDATES --from-literal=deleted=DELETIONS
    red: the key added has the number of ADDED events
  - type: kubectl create configmap missed --from-literal=added=CREATIONS --from-literal=modified=UPDATES --from-literal=deleted=2
    red: the key deleted has the number of DELETED events
  - type: kubectl create configmap missed --from-literal=added=CREATIONS --from-literal=modified=0
    red:
      - the key modified has the number of MODIFIED events
      - the key deleted has the number of DELETED events
  - type: kubectl create configmap missed --from-literal=modified=UPDATES
    red:
      - the key added has the number of ADDED events
      - the key deleted has the number of DELETED events
  - type: kubectl create configmap missed --from-literal=deleted=DELETIONS
    red:
      - the key added has the number of ADDED events
      - the key modified has the number of MODIFIED events

debrief: >-
  A watch replays every change, but a new list shows only the end result. To see how much less that is, run
  `kuberow diff 71 --kind configmaps`.

can: You can now explain how controllers list, watch and recover from 410 Gone.
