-- 5 points for the backup, 12 for the move and 3 for working safely.
WITH
-- The volume of the setup. json is its current state, or NULL if it was deleted.
original AS MATERIALIZED (
  SELECT ref, uid, v.json ->> '$.spec.claimRef.uid' AS first_claim, now.json
  FROM object_versions AS v LEFT JOIN all_objects AS now USING (key, uid) WHERE v.kind = 'PersistentVolume' AND at_start
),
-- The PersistentVolumes that each version of a pod mounts.
mount AS MATERIALIZED (
  SELECT pod.uid, pod.since, rtrim(m.value ->> 'mountPath', '/') AS path, pv.uid AS volume,
    coalesce(m.value ->> 'subPath', m.value ->> 'subPathExpr') AS part,
    m.value ->> 'readOnly' OR v.value ->> '$.persistentVolumeClaim.readOnly' AS read_only,
    claim.uid AS claim, pv.json ->> '$.spec.storageClassName' AS class, v.value -> 'ephemeral' IS NOT NULL AS ephemeral
  FROM pod_versions AS pod, json_each(pod.json, '$.spec.containers[0].volumeMounts') AS m
  JOIN json_each(pod.json, '$.spec.volumes') AS v ON m.value ->> 'name' = v.value ->> 'name'
  CROSS JOIN object_versions AS claim ON claim.ref = 'PersistentVolumeClaim ' || pod.namespace || '/'
    || iif(ephemeral, pod.name || '-' || (v.value ->> 'name'), v.value ->> '$.persistentVolumeClaim.claimName')
  CROSS JOIN object_versions AS pv ON pv.ref = 'PersistentVolume ' || (claim.json ->> '$.spec.volumeName')
  WHERE pod.since BETWEEN claim.since AND claim.until AND pod.since BETWEEN pv.since AND pv.until
),

class AS (
  SELECT CASE
    WHEN json IS NULL THEN 'it does not exist'
    WHEN json ->> 'provisioner' <> 'volume.kuberow.dev' THEN 'it has another provisioner'
    WHEN json ->> 'reclaimPolicy' <> 'Retain' THEN 'it deletes released volumes'
    WHEN json ->> 'allowVolumeExpansion' IS NOT 1 THEN 'it forbids expansion'
    WHEN json ->> 'volumeBindingMode' = 'Immediate' THEN 'it does not wait for a pod'
    WHEN json ->> '$.metadata.annotations."storageclass.kubernetes.io/is-default-class"' = 'true'
      THEN 'it is a default class' END AS fault
  FROM lab LEFT JOIN lab_objects ON ref = 'StorageClass durable'
),
backup AS (
  SELECT count(*) AS runs, max(EXISTS (
      SELECT * FROM mount WHERE since = pod.since AND path = '/backup' AND class = 'durable' AND volume <> original.uid
        AND volume IN (SELECT uid FROM live))) AS kept,
    max(EXISTS (SELECT * FROM mount WHERE since = pod.since AND path = '/scratch' AND ephemeral)) AS ephemeral
  FROM pod_versions AS pod JOIN mount USING (since), original
  WHERE phase = 'Succeeded' AND path = '/data' AND part IS NULL AND claim = first_claim
    AND (SELECT group_concat(value, ' ') FROM json_each(pod.json, '$.spec.containers[0].command'))
      = 'sh -c tar -cvf /scratch/db.tar -C /data . && cp /scratch/db.tar /backup/'
),

moved AS (
  SELECT status ->> '$.capacity.storage' AS size FROM original, lab_objects AS claim
  WHERE namespace = 'retail' AND claim.uid = original.json ->> '$.spec.claimRef.uid' AND status ->> 'phase' = 'Bound'
),
edited AS (
  SELECT since FROM original JOIN object_versions AS v USING (ref, uid) JOIN request ON revision = since
  WHERE previous -> '$.spec.capacity' <> v.json -> '$.spec.capacity' AND cause_revision = 0
    AND (user NOT GLOB 'system:*' OR user = 'system:admin')
),
-- The running versions of the database's pods.
server AS MATERIALIZED (
  SELECT *, uid IN (SELECT mount.uid FROM mount, original
    WHERE volume = original.uid AND path = '/data' AND part IS NULL) AS has_data
  FROM pod_versions WHERE (workload GLOB 'Deployment */orders' OR workload GLOB 'StatefulSet */orders')
    AND json -> '$.status.containerStatuses[0].state.running' IS NOT NULL
),
-- Other criteria depend on fault. A wrong setting costs only the points of the StatefulSet.
arrival AS MATERIALIZED (
  SELECT pod.name, CASE
    WHEN spec IS NULL THEN 'the StatefulSet does not exist'
    WHEN spec ->> 'replicas' <> 1 THEN 'it does not have one replica'
    WHEN pod.ready IS NOT 1 THEN 'its pod is not ready'
    WHEN NOT has_data THEN 'its pod does not have the original volume at /data' END AS fault, CASE
    WHEN EXISTS (SELECT * FROM mount WHERE since = pod.since AND path = '/data' AND read_only) THEN '/data is read-only'
    WHEN pod.json ->> '$.spec.containers[0].image'
      NOT IN ('redis:7.4', 'docker.io/redis:7.4', 'docker.io/library/redis:7.4')
      OR pod.json -> '$.spec.containers[0].args' IS NOT '["--appendonly","yes"]'
      OR coalesce(pod.json -> '$.spec.containers[0].command' <> '["redis-server"]', 0)
      THEN 'its pod has another image, command or arguments'
    ELSE (SELECT fault FROM template_drift WHERE workload = sts.ref) END AS setting
  FROM lab LEFT JOIN lab_objects AS sts ON sts.ref = 'StatefulSet retail/orders'
  LEFT JOIN server AS pod ON is_current AND workload_uid = sts.uid LIMIT 1
),
client AS (
  SELECT CASE
    WHEN arrival.fault IS NOT NULL THEN 'the database has not moved'
    WHEN alias.spec ->> 'type' IS NOT 'ExternalName' THEN 'orders.sandbox is not an ExternalName Service'
    WHEN NOT EXISTS (SELECT * FROM service_backends WHERE namespace = 'retail' AND pod = arrival.name
        AND '.' || rtrim(alias.spec ->> 'externalName', '.') GLOB '*.' || service || '.retail.svc.cluster.local')
      THEN (alias.spec ->> 'externalName') || ' does not lead to the moved database'
    WHEN (app.spec -> '$.template.spec' = app.was -> '$.spec.template.spec') IS NOT 1 THEN 'storefront was changed'
    WHEN app.status -> 'readyReplicas' IS NULL THEN 'storefront is not ready' END AS fault
  FROM arrival LEFT JOIN lab_objects AS alias ON alias.ref = 'Service sandbox/orders'
  LEFT JOIN lab_objects AS app ON app.ref = 'Deployment default/storefront'
),

result(criterion, points, fault, hint) AS (
  SELECT 'the StorageClass', 2, fault, 'Which fields does `kubectl explain storageclass` list?' FROM class
  UNION ALL SELECT 'a backup came first', 2,
    CASE WHEN runs = 0 THEN 'no backup of the original claim succeeded'
      WHEN NOT kept THEN 'the backup is not on an existing volume of the class durable' END,
    'Which claims does the Job mount, and what does its log report?' FROM backup
  UNION ALL SELECT 'the scratch volume is ephemeral', 1, iif(ephemeral, NULL, 'no backup succeeded with one'),
    'Which type of volume has a volumeClaimTemplate?' FROM backup
  UNION ALL SELECT 'the volume outlives its claim', 1,
    CASE WHEN json IS NULL OR json -> '$.metadata.deletionTimestamp' IS NOT NULL THEN 'the original volume was deleted'
      WHEN json ->> '$.spec.persistentVolumeReclaimPolicy' <> 'Retain' THEN 'it would be deleted with its claim' END,
    'What is the reclaim policy of the volume itself? If the volume is gone, start over.' FROM original
  UNION ALL SELECT 'the volume is bound in retail', 3, iif(EXISTS (SELECT * FROM moved), NULL,
      'it is ' || coalesce(json ->> '$.status.phase', 'deleted')
        || coalesce(', for a claim in ' || (json ->> '$.spec.claimRef.namespace'), '')),
    'Does any pod, even a completed one, still use the old claim? Which claim does the volume refer to?' FROM original
  UNION ALL SELECT 'the StatefulSet has the data', 3, coalesce(fault, setting),
    iif(fault IS NULL, 'How does its pod differ from the one in database.yaml?',
      'Which claim does its pod use, and which volume is that bound to?') FROM arrival
  UNION ALL SELECT 'the claim is expanded', 2,
    CASE WHEN EXISTS (SELECT * FROM edited) THEN 'you edited the capacity of the volume, which resizes no disk'
      WHEN size IS NULL THEN 'the volume has not moved'
      WHEN size NOT IN ('3Gi', printf('%d', CAST('3Gi' AS INTEGER) << 30)) THEN 'it has ' || size END,
    'A claim binds at the old size and grows afterward. Does its class allow that?' FROM lab LEFT JOIN moved
  UNION ALL SELECT 'storefront reads its data', 3, client.fault,
    iif(arrival.fault IS NULL, 'Does the alias have the full DNS name of the new Service? Is the client unchanged?',
      'This counts once the StatefulSet runs on the original volume.') FROM client, arrival
),
care(criterion, points, fault, hint) AS (
  SELECT 'there was never a second database', 2, (
      SELECT name || iif(has_data, ' ran together with another', ' ran without the data') || ' at revision ' || since
      FROM server AS a WHERE NOT has_data
        OR EXISTS (SELECT * FROM server AS b WHERE b.uid <> a.uid AND a.since BETWEEN b.since AND b.until)
      ORDER BY since LIMIT 1),
    'What does the provisioner do with a claim that no volume is reserved for?'
  UNION ALL SELECT 'the old database is removed', 1, (
      SELECT 'left in sandbox: ' || group_concat(resource, ', ') FROM live
      WHERE key IN ('/registry/deployments/sandbox/orders', '/registry/persistentvolumeclaims/sandbox/orders')),
    'What would happen if someone scaled it up again?'
)
SELECT criterion, points, fault IS NULL AS passed, coalesce(fault, '') AS seen, hint FROM result
UNION ALL SELECT criterion, points, done AND fault IS NULL, coalesce(fault, ''),
  iif(fault IS NULL, 'This counts once the StatefulSet runs on the original volume.', hint)
FROM care, (SELECT fault IS NULL AS done FROM arrival);
