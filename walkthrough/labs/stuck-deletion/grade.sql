-- 8 points for the investigation, 8 for the operator's work and 4 for the merger.
WITH
change AS MATERIALIZED (
  SELECT ref, name, uid, json AS now, previous AS was, since, until, is_current, at_start, in_lab, user, at,
    user GLOB 'system:*' AND user <> 'system:admin' AND impersonator = '' AS by_controller
  FROM object_versions JOIN request ON revision = since WHERE namespace = 'default'
),
term AS (SELECT *, coalesce(now ->> '$.spec.holderIdentity', '') AS holder
  FROM change WHERE ref = 'Lease default/janitor'),
provider AS (SELECT now, since, until, is_current, in_lab FROM change WHERE ref = 'ConfigMap default/cloud'),

question(item, criterion, points, expected, hint) AS (
  SELECT 'requested', 'when the deletion was requested', 1, min(since),
    'The request wrote no tombstone. Which field did it set?'
  FROM change WHERE ref = 'ConfigMap default/acme' AND now -> '$.metadata.deletionTimestamp' IS NOT NULL
  UNION ALL SELECT 'blocker', 'the bucket that blocks it', 2, 'amber',
    'Which field of an owner reference makes the owner wait? Follow it through every level.'
  UNION ALL SELECT 'survivor', 'the bucket that was spared', 1, 'olive',
    'From which object did the garbage collector remove an owner reference?'
  UNION ALL SELECT 'leaders', 'the leaders', 2, 'op-k2x,op-m7q,op-k2x,op-w4d',
    'In which versions of the Lease does holderIdentity change? A replica can lead twice.'
  UNION ALL SELECT 'zombie', 'the write without the Lease', 2, min(w.since),
    'For each write of a replica, which was the newest version of the Lease?'
  FROM change AS w JOIN term ON w.since BETWEEN term.since AND term.until WHERE w.user GLOB 'op-*' AND w.user <> holder
),
answer AS (
  SELECT item, lower(replace(trim(value, ', ' || char(10)), ' ', '')) AS given
  FROM config_entries WHERE ref = 'ConfigMap default/answer' AND is_current
),

-- The best attempt counts. The tolerance leaves time to type the write.
takeover AS (
  SELECT CASE
    WHEN was IS NULL THEN 'you recreated the Lease'
    WHEN now ->> '$.spec.leaseTransitions' IS NOT (was ->> '$.spec.leaseTransitions') + 1
      THEN 'that write did not raise leaseTransitions by one'
    WHEN 2 > (SELECT count(*) FROM json_each(now, '$.spec') AS t WHERE t.key IN ('acquireTime', 'renewTime')
      AND t.value > (SELECT max(now ->> '$.spec.renewTime') FROM term WHERE NOT in_lab)
      AND abs(strftime('%s', t.value) - at / 1e9) < 600) THEN 'that write did not set both times to now' END AS fault
  FROM term WHERE holder = 'student' AND was ->> '$.spec.holderIdentity' IS NOT holder ORDER BY fault LIMIT 1
),
-- The finalizers that the student removed from the setup's objects. Removing the last one writes only a tombstone.
removal AS MATERIALIZED (
  SELECT since, name, f.value AS finalizer, was -> '$.metadata.deletionTimestamp' IS NOT NULL AS terminating
  FROM change, json_each(was, '$.metadata.finalizers') AS f
  WHERE in_lab AND NOT by_controller AND ref IN (SELECT ref FROM change WHERE NOT in_lab)
    AND f.value NOT IN (SELECT value FROM json_each(now, '$.metadata.finalizers'))
),
cleanup AS MATERIALIZED (
  SELECT coalesce(
    (SELECT 'you removed ' || finalizer || ' from ' || name FROM removal
      WHERE finalizer <> 'example.com/bucket' OR NOT terminating),
    (SELECT name || ' is still waiting' FROM all_objects WHERE key GLOB '/registry/configmaps/default/*'
      AND (name = 'acme' OR json -> '$.metadata.deletionTimestamp' IS NOT NULL
        AND instr(json -> '$.metadata.finalizers', 'example.com/bucket')))) AS fault
),
in_use(name) AS (VALUES ('olive'), ('slate')),

-- What the bought tenant owned at the start, and its state now.
asset AS MATERIALIZED (
  SELECT change.name, now ->> '$.metadata.ownerReferences[0].name' = 'globex' AS direct, json
  FROM change LEFT JOIN lab_objects USING (ref, uid)
  WHERE at_start AND (direct OR now ->> '$.metadata.labels.app' = 'forum')
),
merger AS MATERIALIZED (
  SELECT coalesce((SELECT name || ' was deleted' FROM asset WHERE json IS NULL),
    (SELECT 'it still exists' FROM live WHERE key = '/registry/configmaps/default/globex')) AS fault
),

-- waits_for is set while a criterion does not count yet.
result(criterion, points, fault, hint, waits_for) AS (
  SELECT 'the Lease was acquired', 2,
    iif(EXISTS (SELECT * FROM takeover), (SELECT fault FROM takeover), 'student never held it'),
    'Which four fields changed when one replica took over from another?', NULL
  UNION ALL SELECT 'the deletion is finished', 2, fault,
    'Each finalizer belongs to one controller. Which are yours, on which objects?', NULL FROM cleanup
  UNION ALL SELECT 'only buckets in use are paid for', 1, coalesce(
      (SELECT name || ' was in use, but was deleted at revision ' || min(since) FROM in_use JOIN change USING (name)
        WHERE ref GLOB 'ConfigMap *' AND (now IS NULL OR now -> '$.metadata.deletionTimestamp' IS NOT NULL)),
      (SELECT name || ' was destroyed at revision ' || since FROM provider, in_use WHERE now -> 'data' -> name IS NULL),
      (SELECT 'still paid for: ' || group_concat(d.key, ', ') FROM provider, json_each(now, '$.data') AS d
        WHERE is_current AND d.key NOT IN in_use)),
    'Which buckets still have an owner? Which step did the replica without the Lease skip?', NULL
  UNION ALL SELECT 'the protocol was followed', 2, coalesce(
      (SELECT 'you acted without the Lease at revision ' || min(w.since)
        FROM (SELECT since FROM removal UNION SELECT since FROM provider WHERE in_lab) AS w
        JOIN term ON w.since BETWEEN term.since AND until WHERE holder <> 'student'),
      (SELECT name || ' lost its finalizer before its key' FROM removal AS r
        JOIN provider AS p ON r.since BETWEEN p.since AND until WHERE now -> 'data' -> name IS NOT NULL)),
    'What would be left if you crashed after that write, or if a replica came back?',
    iif(fault IS NULL, NULL, 'the deletion is finished') FROM cleanup
  UNION ALL SELECT 'the Lease was released', 1, CASE WHEN now IS NULL THEN 'it was deleted'
      WHEN holder <> '' THEN holder || ' holds it'
      WHEN NOT EXISTS (SELECT * FROM takeover) THEN 'you never held it' END,
    'Which field tells the next replica that it need not wait?', iif(fault IS NULL, NULL, 'the deletion is finished')
  FROM cleanup, term WHERE is_current
  UNION ALL SELECT 'globex is gone, and its objects remain', 2, fault,
    'What does a deletion do to dependents by default, and what are the alternatives?', NULL FROM merger
  UNION ALL SELECT 'initech owns them', 2, (
      SELECT asset.name || ' does not have it as its only owner' FROM asset
      LEFT JOIN live ON live.key = '/registry/configmaps/default/initech'
      WHERE direct AND (json_array_length(json, '$.metadata.ownerReferences') IS NOT 1
        OR json_extract(json -> '$.metadata.ownerReferences[0]', '$.apiVersion', '$.kind', '$.name', '$.uid')
          <> json_array('v1', 'ConfigMap', live.name, live.uid))),
    'An owner reference identifies its owner by UID. Are all dependents ConfigMaps?',
    iif(fault IS NULL, NULL, 'globex is gone, and its objects remain') FROM merger
)
SELECT criterion, points, given = CAST(expected AS TEXT) AS passed,
  coalesce('you answered ' || given, 'no answer') AS seen, hint
FROM question LEFT JOIN answer USING (item)
UNION ALL SELECT criterion, points, coalesce(fault, waits_for) IS NULL, coalesce(fault, ''),
  iif(fault IS NULL, 'This counts once ' || waits_for || '.', hint)
FROM result;
