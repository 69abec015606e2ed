-- 7 points for the watch, 7 for the lost update and 6 for field ownership. Expected values come from the student's
-- own history.
WITH
past AS MATERIALIZED (
  SELECT ref, name, json AS now, previous AS was, at_start, revision, user
  FROM object_versions JOIN request ON revision = since WHERE kind = 'ConfigMap' AND NOT in_lab
),
edit AS (SELECT *, row_number() OVER (ORDER BY revision) AS version FROM past WHERE ref = 'ConfigMap default/routes'),
actual AS (SELECT name, item, value FROM config_entries WHERE ref GLOB 'ConfigMap default/*' AND is_current),

question(position, item, criterion, points, expected, hint) AS (
  -- A watch with a selector reports a write if the old or the new version matches.
  SELECT 1, 'events', 'the number of missed events', 2, count(*),
    'Which writes match the selector before or after the change? Is the event at synced-to sent again?'
  FROM past WHERE 'yes' IN (now ->> '$.metadata.labels.sale', was ->> '$.metadata.labels.sale')
    AND revision > (SELECT max(now ->> '$.metadata.annotations.synced-to') + 0 FROM past)
  UNION ALL SELECT 2, 'alive', 'the product that left the selector', 1, 'bread',
    'What must a watch send when an object stops matching?'
  UNION ALL SELECT 3, 'unseen', 'the product that a list would miss', 1, 'honey',
    'Which product went on sale and was then deleted?'
  UNION ALL SELECT 4, 'reborn', 'the recreated product', 1, 'cheese', 'Which key has two values of create_revision?'
  UNION ALL SELECT 6, 'overwrite', 'the stale write', 1, revision,
    'In which version do several keys return to earlier values?' FROM edit WHERE user = 'dana'
  UNION ALL SELECT 7, 'base', 'the version that the script read', 2, revision,
    'Which earlier version equals the stale write, apart from one key?' FROM edit WHERE version = 3
  UNION ALL SELECT 8, 'victims', 'the users who lost changes', 1, 'ben,carla',
    'Who changed the data between the read and the write?'
),
-- Only the list of victims can be in another order.
answer AS (
  SELECT item, value AS typed,
    replace(lower(replace(trim(value, ', ' || char(10)), ' ', '')), 'carla,ben', 'ben,carla') AS given
  FROM actual WHERE name = 'answer'
),

wanted(name, key, value) AS (
  SELECT 'display', name, now ->> '$.data.price' FROM past WHERE at_start AND now ->> '$.metadata.labels.sale' = 'yes'
  -- The data before the stale write, with the script's key and the one later write of setup.txt.
  UNION ALL SELECT 'routes', d.key, d.value FROM edit, json_each(json_patch(was -> 'data',
    '{"gifts": "gifts-v1", "search": "search-v4", "help": null, "faq": "faq-v1"}')) AS d WHERE user = 'dana'
),
difference AS (
  SELECT name, 'missing, wrong or extra: ' || group_concat(DISTINCT key) AS fault
  FROM (SELECT * FROM (SELECT * FROM wanted UNION ALL SELECT * FROM actual) GROUP BY 1, 2, 3 HAVING count(*) = 1)
  GROUP BY name
),
mine AS NOT MATERIALIZED (SELECT *, since AS revision FROM object_versions WHERE in_lab),

-- The versions of the Deployment that were written during the lab.
app AS MATERIALIZED (
  SELECT *, json ->> '$.spec.replicas' AS replicas, json ->> '$.spec.template.spec.containers[0].image' AS image,
    (SELECT json_group_object(e.value ->> 'name', e.value ->> 'value')
      FROM json_each(mine.json, '$.spec.template.spec.containers[0].env') AS e) AS env
  FROM mine WHERE ref = 'Deployment default/pricing'
),
owned(manager, field) AS MATERIALIZED (
  SELECT m.value ->> 'manager', iif(f.key GLOB 'k:*', substr(f.key, 3) ->> 'name', substr(f.key, 3))
  FROM app JOIN kv ON mod_revision = revision, json_each(managed_fields) AS m,
    json_tree(m.value, '$.fieldsV1."f:spec"') AS f
  WHERE is_current AND (f.key IN ('f:replicas', 'f:image') OR f.value -> '$."f:value"' IS NOT NULL)
    AND (m.value ->> 'operation' = 'Apply' OR f.key = 'f:replicas')
),
shipped AS MATERIALIZED (
  SELECT env, ready AND spec ->> 'paused' IS NOT 1 AS rolled_out, CASE
    WHEN replace(replace(image, 'docker.io/', ''), 'library/', '') IS NOT 'nginx:1.28'
      THEN 'it does not have the new image'
    WHEN env ->> 'LOG_LEVEL' IS NOT 'info' THEN 'LOG_LEVEL is not info'
    WHEN ('pipeline', 'image') NOT IN owned OR ('pipeline', 'LOG_LEVEL') NOT IN owned
      THEN 'pipeline has not applied both fields' END AS fault
  FROM lab LEFT JOIN app ON is_current LEFT JOIN lab_objects USING (ref)
),

result(position, criterion, points, fault, hint) AS (
  SELECT 5, 'the cache is up to date', 2, coalesce(
      (SELECT 'you changed a product at revision ' || min(revision) FROM mine
        WHERE namespace = 'shelf' AND name <> 'kube-root-ca.crt' AND ref IN (SELECT ref FROM past)),
      (SELECT fault FROM difference WHERE name = 'display')),
    'A resumed watch and a new list end in the same state. Which entries must leave the cache?'
  UNION ALL SELECT 9, 'the lost changes are merged', 3, coalesce(
      (SELECT 'you deleted it at revision ' || revision FROM mine
        WHERE ref = 'ConfigMap default/routes' AND json IS NULL),
      (SELECT fault FROM difference WHERE name = 'routes')),
    'Removing a key is a change too. What was written after the stale write?'
  UNION ALL SELECT 10, 'the release is applied', 2,
    coalesce(fault, iif(rolled_out, NULL, 'the rollout is paused or unfinished'),
      (SELECT fault FROM template_drift WHERE workload = 'Deployment default/pricing')),
    iif(fault IS NULL, 'Which image do the pods run, and are they ready?',
      'A conflict has three remedies: force the field, omit it, or match its value. Which suits each?') FROM shipped
),
care(position, criterion, points, fault, hint) AS (
  SELECT 11, 'the autoscaler keeps the replica count', 2, coalesce(
      (SELECT 'it changed at revision ' || min(revision) FROM app WHERE replicas IS NOT 3),
      CASE WHEN ('pipeline', 'replicas') IN owned THEN 'pipeline owns it'
        WHEN ('autoscaler', 'replicas') NOT IN owned AND fault IS NULL THEN 'autoscaler does not own it' END),
    'How does a manifest express that it has no opinion about a field?' FROM shipped
  UNION ALL SELECT 12, 'the urgent fix is adopted', 1, coalesce(
      (SELECT 'TIMEOUT changed at revision ' || min(revision) FROM app WHERE env ->> 'TIMEOUT' IS NOT '45s'),
      iif(('pipeline', 'TIMEOUT') IN owned, NULL, 'pipeline does not own its value')),
    'What happens when a manager applies the value that a field already has?'
  UNION ALL SELECT 13, 'the old variable is gone', 1, iif(env -> 'BETA' IS NULL, NULL, 'BETA is still set'),
    'Apply removes a field when its last owner omits it. Who else owns this one?' FROM shipped
)
SELECT criterion, points, passed, seen, hint FROM (
  SELECT position, criterion, points, given = CAST(expected AS TEXT) AS passed,
    coalesce('you answered ' || typed, 'no answer') AS seen, hint
  FROM question LEFT JOIN answer USING (item)
  UNION ALL SELECT position, criterion, points, fault IS NULL, coalesce(fault, ''), hint FROM result
  UNION ALL SELECT position, criterion, points, done AND fault IS NULL, coalesce(fault, ''),
    iif(fault IS NULL, 'This counts once the release is applied.', hint)
  FROM care, (SELECT fault IS NULL AS done FROM shipped))
ORDER BY position;
