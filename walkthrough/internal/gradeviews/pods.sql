-- Pods, and the workloads that own them.

-- Each version of a pod. Its workload is its controller, or the owner of that if it is a ReplicaSet.
-- A node that misses its heartbeats clears the Ready condition of pods that keep running, which is not an outage.
CREATE TEMP TABLE pod_versions AS
SELECT ref, namespace, name, uid, key, since, until, is_current,
  (owner ->> 'kind') || ' ' || iif(owner ->> 'kind' = 'Node', '', namespace || '/') || (owner ->> 'name') AS workload,
  owner ->> 'uid' AS workload_uid, json ->> '$.spec.nodeName' AS node, json ->> '$.status.phase' AS phase, terminating,
  NOT terminating AND EXISTS (SELECT * FROM json_each(pod.json -> '$.status.conditions')
    WHERE value ->> 'type' = iif(is_current, 'Ready', 'ContainersReady') AND value ->> 'status' = 'True') AS ready,
  json
FROM (
  SELECT v.*, v.json -> '$.metadata.deletionTimestamp' IS NOT NULL AS terminating,
    coalesce(rs.value -> '$.metadata.ownerReferences[0]', o.value) AS owner
  FROM object_versions AS v
  LEFT JOIN json_each(v.json -> '$.metadata.ownerReferences') AS o ON o.value ->> 'controller'
  -- In the past, a ReplicaSet keeps its last owner, so that orphaning and adopting it does not look like an outage.
  LEFT JOIN main.kv AS rs ON rs.id = (
    SELECT id FROM main.kv
    WHERE key = '/registry/replicasets/' || namespace || '/' || (o.value ->> 'name') AND mod_revision <= until
      AND value ->> '$.metadata.uid' = o.value ->> 'uid'
      AND (value -> '$.metadata.ownerReferences' IS NOT NULL OR is_current)
    ORDER BY mod_revision DESC)
  WHERE kind = 'Pod' AND v.json IS NOT NULL) AS pod;
CREATE INDEX kuberow_pods_uid ON pod_versions (uid, until);
CREATE INDEX kuberow_pods_workload ON pod_versions (workload);

-- The pods that each workload has now, apart from those that are terminating.
CREATE TEMP VIEW owned_pods AS
SELECT workload, workload_uid, ref, namespace, name, uid, key, node, phase, ready, json
FROM pod_versions WHERE workload IS NOT NULL AND is_current AND NOT terminating;

-- The number of each workload's ready pods when the lab began, and after each later change to one of its pods.
CREATE TEMP TABLE ready_counts AS
SELECT workload, max(step.revision, coalesce(lab.revision, 0)) AS revision,
  sum(sum(change)) OVER (PARTITION BY workload ORDER BY min(step.revision)) AS ready_pods
FROM (
  SELECT workload, since AS revision, ready AS change FROM pod_versions
  UNION ALL SELECT workload, until + 1, -ready FROM pod_versions WHERE NOT is_current) AS step
LEFT JOIN main.lab WHERE workload IS NOT NULL GROUP BY 1, 2;

-- Each ready endpoint and port in each version of a Service's EndpointSlices.
CREATE TEMP VIEW endpoint_versions AS
SELECT 'Service ' || namespace || '/' || (s.json ->> '$.metadata.labels."kubernetes.io/service-name"') AS service,
  e.value ->> '$.targetRef.name' AS pod, e.value ->> '$.targetRef.uid' AS uid,
  p.value ->> 'port' AS target_port, p.value ->> 'protocol' AS protocol, since, until, is_current
FROM object_versions AS s, json_each(s.json -> 'endpoints') AS e, json_each(s.json -> 'ports') AS p
WHERE kind = 'EndpointSlice' AND e.value ->> '$.conditions.ready' AND p.type = 'object';
