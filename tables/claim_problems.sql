-- Rules for PersistentVolumeClaims.
--
-- view: claim_problems

-- volume_obstacles: one row per claim and volume that an administrator has prepared, with why the two do not bind.
-- It has the claims that are pending, and those that got a provisioned volume. One that names a volume has only that.
CREATE VIEW volume_obstacles AS
SELECT c.namespace, -- the claim's namespace
  c.name AS claim, -- the claim's name
  v.name AS volume, -- the PersistentVolume's name
  CASE
    WHEN v.json ->> '$.status.phase' IN ('Released', 'Failed')
      THEN 'still belongs to a deleted claim (spec.claimRef)'
    WHEN v.json ->> '$.spec.claimRef.name' <> c.name OR v.json ->> '$.spec.claimRef.namespace' <> c.namespace
      THEN 'belongs to the claim ' || (v.json ->> '$.spec.claimRef.name')
    WHEN coalesce(v.json ->> '$.spec.storageClassName', '') <> coalesce(c.json ->> '$.spec.storageClassName', '')
      THEN printf('has the storage class "%s", and the claim has "%s"',
        v.json ->> '$.spec.storageClassName', c.json ->> '$.spec.storageClassName')
    WHEN {{quantity 0; v.json ->> '$.spec.capacity.storage'}}
        < {{quantity 0; c.json ->> '$.spec.resources.requests.storage'}}
      THEN printf('has %s, and the claim requests %s',
        v.json ->> '$.spec.capacity.storage', c.json ->> '$.spec.resources.requests.storage')
    WHEN EXISTS (SELECT * FROM json_each(c.json, '$.spec.accessModes')
        WHERE NOT instr(v.json -> '$.spec.accessModes', json_quote(value)))
      THEN printf('has the access modes %s, and the claim requests %s',
        v.json -> '$.spec.accessModes', c.json -> '$.spec.accessModes')
    WHEN v.json ->> '$.spec.volumeMode' <> c.json ->> '$.spec.volumeMode' THEN 'has another volumeMode'
    WHEN NOT ({{matches v.key; c.json -> '$.spec.selector'}}) THEN 'does not match the claim''s selector'
  END AS obstacle, -- such as has 1Gi, and the claim requests 5Gi; NULL if they fit
  v.json ->> '$.status.phase' AS phase, -- the volume's phase, such as Available
  v.created, -- when the volume was created
  v.key AS volume_key, -- the volume's key
  c.key -- the claim's key
FROM all_objects AS c CROSS JOIN json_each(iif(
    c.json ->> '$.status.phase' = 'Pending' AND c.json ->> '$.spec.volumeName' IS NOT NULL,
    json_array('/registry/persistentvolumes/' || (c.json ->> '$.spec.volumeName')),
    (SELECT json_group_array(key) FROM all_objects
      WHERE key GLOB '/registry/persistentvolumes/*' AND json NOT GLOB '*pv.kubernetes.io/provisioned-by*'))) AS prepared
  CROSS JOIN all_objects AS v ON v.key = prepared.value
WHERE c.key GLOB '/registry/persistentvolumeclaims/*'
  AND (c.json ->> '$.status.phase' = 'Pending' OR c.json GLOB '*/storage-provisioner*');

-- claim_problems: one row per claim that gets no volume or the wrong one, and per pod whose claim is missing.
CREATE VIEW claim_problems AS
SELECT * FROM problem_columns
-- applies to: unhealthy_pods, persistentvolumeclaims
-- culprits: storageclasses

UNION ALL
SELECT 'missing-claim' AS rule, p.key, 'Pending' AS symptom,
  printf('The volume %s needs persistentvolumeclaim/%s, which %s.', volume, source,
    {{absent 'PersistentVolumeClaim'; p.namespace; 'scheduler'}}) AS cause,
  json_set(json_object(workload_key, template || '.' || v.field,
    printf('/registry/persistentvolumeclaims/%s/%s', p.namespace, source), '$.kind'),
    {{identity 'volume', volume, 'missing', 'persistentvolumeclaim/' || source}}) AS suspects,
  'kubectl get persistentvolumeclaims' AS command
FROM unhealthy_pods AS p CROSS JOIN pod_volumes AS v ON v.key = p.key
WHERE phase = 'Pending' AND v.type = 'persistentVolumeClaim'
  AND NOT EXISTS (SELECT * FROM live WHERE key = printf('/registry/persistentvolumeclaims/%s/%s', p.namespace, source))
  AND ({{complete 'PersistentVolumeClaim'; p.namespace}} OR instr(p.json, printf('\"%s\" not found', source)))

UNION ALL
-- No provisioner will create a volume for the claim, and none of the prepared ones fits.
SELECT 'no-volume' AS rule, c.key, 'Pending' AS symptom,
  CASE
    WHEN c.json ->> '$.spec.volumeName' IS NOT NULL THEN printf(
      'The claim names persistentvolume/%s, which %s.', c.json ->> '$.spec.volumeName',
      iif('/registry/persistentvolumes/' || (c.json ->> '$.spec.volumeName') IN (SELECT key FROM live),
        'cannot be bound to it', 'does not exist'))
    WHEN class.value = '' THEN 'No volume fits the claim, and it has no storage class that could create one.'
    WHEN s.value IS NULL
      THEN printf('No volume fits the claim, and there is no storageclass/%s to create one.', class.value)
    ELSE printf('No volume fits the claim, and storageclass/%s does not create volumes.', class.value)
  END AS cause,
  json_set(json_object(c.key, '$.spec',
      '/registry/storageclasses/' || class.value || iif(class.value = '', '-', ''), '$.kind'),
    {{identity 'volume', c.json ->> '$.spec.volumeName', 'class', class.value, 'noClass', s.value IS NULL}})
    AS suspects,
  'kubectl get persistentvolumes,storageclasses' AS command
FROM all_objects AS c CROSS JOIN json_each(json_array(coalesce(c.json ->> '$.spec.storageClassName', ''))) AS class,
  {{lookup '/registry/storageclasses/' || class.value}} AS s
WHERE c.key GLOB '/registry/persistentvolumeclaims/*' AND c.json ->> '$.status.phase' = 'Pending'
  AND c.json ->> '$.metadata.deletionTimestamp' IS NULL
  AND (c.json ->> '$.spec.volumeName' IS NOT NULL OR class.value = ''
    OR iif(s.value IS NULL, {{complete 'StorageClass.storage.k8s.io'; ''}}, s.value GLOB '*/no-provisioner*'))
  AND NOT EXISTS (SELECT * FROM volume_obstacles AS o WHERE o.key = c.key AND obstacle IS NULL)
  AND NOT EXISTS (SELECT * FROM all_objects
    WHERE key = '/registry/persistentvolumes/' || (c.json ->> '$.spec.volumeName')
    AND json GLOB '*pv.kubernetes.io/provisioned-by*' AND json ->> '$.spec.claimRef.uid' = c.uid)
  AND {{complete 'PersistentVolume'; ''}}

UNION ALL
-- The scheduler annotates such a claim before it binds the pod, so it has not seen a pod that has a node all the same.
SELECT 'unscheduled-claim' AS rule, c.key, 'Pending' AS symptom,
  'Its storage class waits for the scheduler to choose a node, but its pod has one already (spec.nodeName).' AS cause,
  json_set('{}', {{identity 'class', c.json ->> '$.spec.storageClassName'}}) AS suspects,
  'kubectl describe persistentvolumeclaim ' || name AS command
FROM all_objects AS c, {{lookup '/registry/storageclasses/' || (c.json ->> '$.spec.storageClassName')}} AS s
WHERE c.key GLOB '/registry/persistentvolumeclaims/*' AND c.json ->> '$.status.phase' = 'Pending'
  AND s.value GLOB '*"volumeBindingMode":"WaitForFirstConsumer"*' AND {{waited c.created}} > 10
  AND c.json ->> '$.spec.volumeName' IS NULL AND c.json NOT GLOB '*volume.kubernetes.io/selected-node*'
  AND EXISTS (SELECT * FROM live CROSS JOIN kv USING (id) WHERE {{within live.key; pods; c.namespace}}
    AND instr(kv.value, '"claimName":' || json_quote(c.name)) AND kv.value ->> '$.spec.nodeName' IS NOT NULL)

UNION ALL
-- The claim has lost its volume, or has been handed to a provisioner that does not deliver.
SELECT 'provisioning' AS rule, c.key, c.json ->> '$.status.phase' AS symptom,
  CASE
    WHEN c.json ->> '$.status.phase' = 'Lost'
      THEN printf('persistentvolume/%s no longer exists, or belongs to another claim.', c.json ->> '$.spec.volumeName')
    WHEN event.value GLOB 'ProvisioningFailed: *'
      THEN 'The provisioner cannot create a volume: ' || {{rest event.value; ': '}}
    ELSE printf('No volume has been created. The provisioner %s ', provisioner.value) || iif(
      EXISTS (SELECT * FROM live WHERE key = '/registry/csidrivers/' || provisioner.value)
        OR EXISTS (SELECT * FROM all_objects WHERE key GLOB '/registry/persistentvolumes/*'
          AND json ->> '$.metadata.annotations."pv.kubernetes.io/provisioned-by"' = provisioner.value),
      'has been installed, but likely does not run.',
      iif({{complete 'CSIDriver.storage.k8s.io'; ''}}, 'is likely not installed.', 'has not responded.'))
  END AS cause,
  json_set('{}', {{identity 'phase', c.json ->> '$.status.phase'}}) AS suspects,
  'kubectl describe persistentvolumeclaim ' || name AS command
FROM all_objects AS c, json_each(json_array((
  SELECT reason || ': ' || message FROM object_events
  WHERE uid = c.uid AND reason IN ('ProvisioningFailed', 'ExternalProvisioning', 'Provisioning')
    -- The rule above explains a missing class, unless an import may lack it or the volumes.
    AND NOT (message GLOB 'storageclass* not found'
      AND {{complete 'StorageClass.storage.k8s.io'; ''}} AND {{complete 'PersistentVolume'; ''}})
  ORDER BY reason = 'ExternalProvisioning', revision DESC))) AS event,
  json_each(json_array({{upto {{rest event.value; ' '''}}; ''''}})) AS provisioner
WHERE c.key GLOB '/registry/persistentvolumeclaims/*' AND CASE c.json ->> '$.status.phase'
  WHEN 'Lost' THEN 1
  WHEN 'Pending' THEN event.value NOT GLOB 'Provisioning: *'
    AND event.value NOT GLOB '*no-provisioner*' AND event.value NOT GLOB '*no volume plugin*'
    AND {{waited c.created}} > iif(event.value GLOB 'ProvisioningFailed: *', 10, 60)
END

UNION ALL
-- A volume was prepared within minutes of a claim, but the claim got a new, empty one. A claim without a
-- storageClassName gets the default class, which the managed fields show: no client has set that field.
-- Spare volumes are normal, so one counts only if that default is its obstacle, or its name begins like the claim's.
SELECT 'skipped-volume' AS rule, c.key, 'bound to a new volume' AS symptom,
  printf('The claim was likely meant for persistentvolume/%s, which %s.', volume, obstacle)
    || iif(obstacle GLOB '*storage class*', ' A claim without storageClassName gets the default class.', '') AS cause,
  json_set(json_object(c.key, '$.kind'), {{identity 'volume', volume}}) AS suspects,
  'kubectl get persistentvolumes' AS command
FROM all_objects AS c CROSS JOIN volume_obstacles AS o ON o.key = c.key
WHERE c.key GLOB '/registry/persistentvolumeclaims/*' AND c.json ->> '$.status.phase' = 'Bound'
  AND o.phase = 'Available' AND obstacle NOT GLOB '*belongs*'
  AND {{seconds c.created}} - {{seconds o.created}} BETWEEN -5 AND 600
  AND iif(obstacle GLOB '*storage class*',
    (SELECT managed_fields NOT GLOB '*f:storageClassName*' FROM kv WHERE id = c.id)
      AND NOT EXISTS (SELECT * FROM all_objects AS v WHERE v.key = volume_key
        AND {{quantity 0; v.json ->> '$.spec.capacity.storage'}}
          < {{quantity 0; c.json ->> '$.spec.resources.requests.storage'}}),
    {{upto volume; '-'}} = {{upto claim; '-'}});
