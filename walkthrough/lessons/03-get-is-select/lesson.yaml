# The format is described in docs/lessons.md.
version: 2

names:
  Lima: [Lima, Oslo, Quito, Turin]
  # Used by the sample answers.
  CLOSED: SELECT group_concat(name, ' ') FROM live JOIN kv USING (id) WHERE json_extract(value, '$.data.city') = 'Lima'

# 24 shops in six cities. One shop in another city is on a street named after Lima.
setup:
  - >
    kuberow sql "WITH RECURSIVE shop(n) AS (SELECT 1 UNION ALL SELECT n + 1 FROM shop WHERE n < 24)
    INSERT INTO proposal (key, value) SELECT '/registry/configmaps/default/shop-' || n, json_object(
    'apiVersion', 'v1', 'kind', 'ConfigMap', 'metadata', json_object('name', 'shop-' || n, 'namespace', 'default'), 'data', json_object(
    'city', json_array('Lima', 'Accra', 'Bern', 'Cork', 'Dakar', 'Hanoi') ->> (n * n * 11 % 41 % 6),
    'street', iif(n = 17, 'Lima', json_array('Church', 'Mill', 'Park') ->> (n % 3)) || ' Road')) FROM shop"

# first is each shop's original version, so changing its city does not count as deleting it.
checks:
  - fact: the other shops exist, and their data is unchanged
    sql: |
      WITH first AS (SELECT key, value, min(id) FROM kv WHERE key LIKE '/registry/configmaps/default/shop-%' GROUP BY key),
        now AS (SELECT live.key, value FROM live JOIN kv USING (id))
      SELECT 'kept' WHERE NOT EXISTS (
        SELECT * FROM first LEFT JOIN now USING (key) WHERE json_extract(first.value, '$.data.city') <> 'Lima'
          AND json_extract(now.value, '$.data') IS NOT json_extract(first.value, '$.data'))
    sees: |
      WITH first AS (SELECT key, value, min(id) FROM kv WHERE key LIKE '/registry/configmaps/default/shop-%' GROUP BY key),
        now AS (SELECT live.key, value FROM live JOIN kv USING (id))
      SELECT replace(key, '/registry/configmaps/default/', '') || ' was in ' || json_extract(first.value, '$.data.city')
      FROM first LEFT JOIN now USING (key) WHERE json_extract(first.value, '$.data.city') <> 'Lima'
        AND json_extract(now.value, '$.data') IS NOT json_extract(first.value, '$.data')
    hints:
      - A city's name can appear in more than one field. Which field did you search?
      - "`kuberow lesson back` restores the shops. Then list them with a column for the city."

  - fact: the shops in Lima are deleted
    sql: |
      WITH first AS (SELECT key, value, min(id) FROM kv WHERE key LIKE '/registry/configmaps/default/shop-%' GROUP BY key)
      SELECT 'gone' WHERE NOT EXISTS (
        SELECT * FROM first JOIN live USING (key) WHERE json_extract(value, '$.data.city') = 'Lima')
    sees: |
      WITH first AS (SELECT key, value, min(id) FROM kv WHERE key LIKE '/registry/configmaps/default/shop-%' GROUP BY key)
      SELECT count(*) || ' remaining' FROM first JOIN live USING (key) WHERE json_extract(value, '$.data.city') = 'Lima'
    hints:
      - Look at one shop with `-o yaml`. Which field holds the city?
      - >-
        `-o custom-columns` accepts several columns, separated by commas. You need `.metadata.name` and the city.
        `kubectl delete configmap` accepts several names.

solve:
  - |
    kubectl get configmaps -o custom-columns=NAME:.metadata.name,CITY:.data.city
    kubectl delete configmap CLOSED
  - kuberow sql "DELETE FROM configmaps WHERE name IN (SELECT name FROM live JOIN kv USING (id) WHERE value -> 'data' ->> 'city' = 'Lima')"

wrong:
  # The start of the exercise.
  - red: the shops in Lima are deleted
  # Also matches the street.
  - type: kuberow sql "DELETE FROM configmaps WHERE name IN (SELECT name FROM live JOIN kv USING (id) WHERE value LIKE '%Lima%')"
    red: the other shops exist, and their data is unchanged
  # Changes the shops instead of deleting them.
  - type: >
      kuberow sql "INSERT INTO proposal (key, patch) SELECT live.key, json_object('data', json_object('city', 'closed'))
      FROM live JOIN kv USING (id) WHERE value -> 'data' ->> 'city' = 'Lima'"
    red: the shops in Lima are deleted

debrief: >-
  The default table hides most of an object. When it can't answer your question, find the field in the YAML, and make
  it a column.

can: You can now read an object's YAML, and list any field as a column.
