-- Rules for objects whose deletion does not finish.
--
-- view: deletion_problems

-- deleting_objects: one row per object whose deletion has been requested, and that still exists.
CREATE VIEW deleting_objects AS
SELECT value ->> '$.kind' AS kind, -- the object's kind
  namespace, -- its namespace
  name, -- its name
  {{waited value ->> '$.metadata.deletionTimestamp'}}
    AS overdue_seconds, -- how long ago it should have been gone; negative during a pod's grace period
  l.key, -- its key
  value AS json -- the whole object
FROM live AS l LEFT JOIN kv ON kv.id = l.id AND value GLOB '*deletionTimestamp*' AND json_valid(value)
WHERE resource NOT IN ('', 'events', 'leases') AND value ->> '$.metadata.deletionTimestamp' IS NOT NULL;

-- deletion_problems: one row per object and finalizer that keeps it from being deleted.
CREATE VIEW deletion_problems AS
SELECT * FROM problem_columns

UNION ALL
-- The built-in finalizers wait for other objects. If those are being deleted too, the cause is there.
SELECT 'finalizer' AS rule, d.key, 'Terminating' AS symptom,
  CASE f.value
    WHEN 'kubernetes.io/pvc-protection' THEN printf('It is not deleted while pod/%s uses it.', user.value)
    WHEN 'kubernetes.io/pv-protection' THEN printf('It is not deleted while persistentvolumeclaim/%s is bound to it.',
      d.json ->> '$.spec.claimRef.name')
    ELSE printf('It is not deleted until the finalizer %s is removed, which is up to the controller or person '
      || 'that added it.', f.value)
  END AS cause,
  json_set(json_object(d.key, '$.metadata.deletionTimestamp'), {{identity 'finalizer', f.value}}) AS suspects,
  printf('kubectl get %s %s -o yaml', lower(kind), name) AS command
FROM deleting_objects AS d, json_each(d.json, '$.metadata.finalizers') AS f,
  json_each(json_array(iif(f.value = 'kubernetes.io/pvc-protection', (
    SELECT pod.name || iif(pod.json ->> '$.status.phase' IN ('Succeeded', 'Failed'), ', which has finished,', '')
    FROM all_objects AS pod
    WHERE {{within pod.key; pods; d.namespace}} AND instr(pod.json, '"claimName":' || json_quote(d.name))
      AND pod.json ->> '$.metadata.deletionTimestamp' IS NULL
    ORDER BY pod.json ->> '$.spec.nodeName' IS NULL), NULL))) AS user
WHERE CASE f.value
  WHEN 'kubernetes.io/pvc-protection' THEN user.value IS NOT NULL AND overdue_seconds > 10
  WHEN 'kubernetes.io/pv-protection' THEN overdue_seconds > 10 AND (
    SELECT json ->> '$.metadata.deletionTimestamp' IS NULL FROM all_objects
    WHERE uid = d.json ->> '$.spec.claimRef.uid' AND uid <> '')
  ELSE overdue_seconds > 30 AND f.value NOT IN ('foregroundDeletion', 'customresourcecleanup.apiextensions.k8s.io')
END

UNION ALL
-- A namespace also stays while its controller cannot list or delete what is in it.
SELECT 'namespace-content' AS rule, d.key, 'Terminating' AS symptom,
  'Its contents cannot be deleted: ' || (c.value ->> '$.message') AS cause,
  json_set('{}', {{identity 'condition', c.value ->> '$.type'}}) AS suspects,
  'kubectl get apiservices' AS command
FROM deleting_objects AS d, json_each(d.json, '$.status.conditions') AS c
WHERE d.key GLOB '/registry/namespaces/*' AND overdue_seconds > 30
  AND c.value ->> '$.type' GLOB '*Failure' AND c.value ->> '$.status' = 'True';
