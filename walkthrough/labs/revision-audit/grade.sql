-- 11 points for the investigation, 7 for the repair and 2 for the experiment. Expected values come from the student's
-- own history.
WITH
past AS MATERIALIZED (
  SELECT ref, json, previous, at_start, revision, user, origin
  FROM object_versions JOIN request ON revision = since WHERE namespace = 'default' AND NOT in_lab
),
app AS (SELECT * FROM past WHERE ref = 'Deployment default/catalog'),
config AS (SELECT * FROM past WHERE ref = 'ConfigMap default/tuning'),
fourth AS (SELECT min(revision) AS revision FROM app WHERE json ->> '$.metadata.generation' = 4),
question(item, criterion, points, expected, hint) AS (
  SELECT 'key', 'the key of the Service', 1, '/registry/services/specs/default/catalog',
    'Not every key follows the usual pattern. Which one does the table live have for that resource?'
  UNION ALL SELECT 'reborn', 'when the ConfigMap was recreated', 1, max(revision),
    'What is the create_revision of its newest row?' FROM config WHERE previous IS NULL
  UNION ALL SELECT 'writes', 'the writes of the controller', 1, count(*),
    'Group its versions by user. Did you stop at the revision in the view lab?' FROM app WHERE user LIKE '%controller'
  UNION ALL SELECT 'stored', 'when generation 4 was stored', 1, revision,
    'A generation is not a version. Several rows have it: which is the first?' FROM fourth
  UNION ALL SELECT 'observed', 'when generation 4 was observed', 1, min(revision),
    'Which field of the status names a generation?' FROM app WHERE json ->> '$.status.observedGeneration' = 4
  UNION ALL SELECT 'batch', 'the setting at that time', 2,
    (SELECT json ->> '$.data.batch' FROM config WHERE revision <= fourth.revision ORDER BY revision DESC),
    'All keys share one revision counter. Which is the newest row of the ConfigMap at or below that revision?'
  FROM fourth
  UNION ALL SELECT 'cause', 'the cause', 2, min(revision),
    'An annotation of the pod names what set its limit. Which version of that object first had the value?'
  FROM past WHERE json ->> '$.spec.limits[0].default.memory' = '64Mi'
  UNION ALL SELECT 'trigger', 'the trigger', 2,
    (SELECT origin FROM past WHERE json ->> '$.spec.containers[0].resources.limits.memory' = '64Mi' ORDER BY revision),
    'Follow cause_revision from the creation of that pod. Where does the chain end?'
),
answer AS (
  SELECT item, trim(value, ' ' || char(10)) AS given FROM config_entries
  WHERE ref = 'ConfigMap default/answer' AND is_current
),

pod AS (
  SELECT *, json -> '$.spec.containers[0]' AS container FROM owned_pods WHERE workload = 'Deployment default/catalog'
),
-- The last data before the deletion, overlaid with the data at the start of the lab.
wanted AS (
  SELECT key, value FROM json_each(json_patch(
    (SELECT previous -> 'data' FROM config WHERE json IS NULL), (SELECT json -> 'data' FROM config WHERE at_start)))
),
actual AS (SELECT item, value FROM config_entries WHERE ref = 'ConfigMap default/tuning' AND is_current),
standalone AS (SELECT json, original FROM lab LEFT JOIN lab_objects ON ref = 'Pod default/sessions'),
step AS (
  SELECT user LIKE '%controller' AND impersonator = '' AS by_controller,
    (json ->> '$.status.observedGeneration') - (previous ->> '$.status.observedGeneration') AS size
  FROM object_versions JOIN request ON revision = since WHERE ref = 'Deployment default/catalog' AND in_lab
),

result(criterion, points, fault, hint) AS (
  SELECT 'catalog has guaranteed memory', 3, CASE
      WHEN (SELECT max(json -> 'spec' IS NOT previous -> 'spec') FROM object_versions
        WHERE ref = 'LimitRange default/defaults' AND in_lab) THEN 'you changed the LimitRange'
      WHEN count(*) <> 3 OR total(ready) < 3 THEN 'it does not have exactly three pods, all ready'
      WHEN max(json_extract(container, '$.image', '$.command', '$.args') <> (
        SELECT json_extract(json -> '$.spec.template.spec.containers[0]', '$.image', '$.command', '$.args') FROM app))
        THEN 'you changed its image, command or arguments'
      -- The API server stores a quantity in one of two forms: with the largest suffix that fits, or in bytes.
      WHEN max(container ->> '$.resources.limits.memory' NOT IN ('256Mi', printf('%d', CAST('256Mi' AS INTEGER) << 20)))
        THEN 'a pod has another memory limit'
      WHEN max(json ->> '$.status.qosClass' <> 'Guaranteed') THEN 'a pod is Burstable'
      ELSE (SELECT fault FROM template_drift WHERE workload = 'Deployment default/catalog') END,
    'For which resources must the request equal the limit? What does admission fill in?' FROM pod
  UNION ALL SELECT 'the lost keys are restored', 2, 'missing, wrong or extra: ' || group_concat(DISTINCT key),
    'Which row does the prev_id of the tombstone point to?'
  FROM (SELECT key FROM (SELECT * FROM wanted UNION ALL SELECT * FROM actual) GROUP BY key, value HAVING count(*) = 1)
  UNION ALL SELECT 'sessions was resized in place', 1, CASE
      WHEN original IS NOT 1 OR json ->> '$.status.containerStatuses[0].restartCount' > 0 THEN 'it lost its data'
      WHEN json ->> '$.spec.containers[0].resources.limits.memory' NOT IN ('384Mi', printf('%d', 384 << 20))
        THEN 'it has another limit' END,
    'Which subresource of a pod accepts new resources?' FROM standalone
  UNION ALL SELECT 'sessions was inspected', 1, iif(EXISTS (
      SELECT * FROM json_each(standalone.json, '$.spec.ephemeralContainers') AS c
      JOIN json_each(standalone.json, '$.status.ephemeralContainerStatuses') AS s
        ON s.value ->> 'name' = c.value ->> 'name'
      WHERE c.value ->> 'targetContainerName' = 'main' AND s.value -> '$.state.waiting' IS NULL),
      NULL, 'no ephemeral container with a target has started'),
    'Which flag of `kubectl debug` shares the processes of a container?' FROM standalone
  UNION ALL SELECT 'the controller skipped generations', 2, CASE
      WHEN max(size <> 0 AND NOT by_controller) THEN 'you wrote the status'
      WHEN coalesce(max(size), 0) < 3 THEN 'the largest step was ' || coalesce(max(size), 0) END,
    'What does a controller read when it returns from an outage? Which writes raise the generation?' FROM step
)
SELECT criterion, points, given = CAST(expected AS TEXT) AS passed,
  coalesce('you answered ' || given, 'no answer') AS seen, hint
FROM question LEFT JOIN answer USING (item)
UNION ALL SELECT criterion, points, fault IS NULL, coalesce(fault, ''), hint FROM result;
