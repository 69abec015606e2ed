-- 9 points for the preparation, 6 for the update and 5 for availability.
WITH
app AS (
  SELECT column1 AS app, 'Deployment default/' || column1 AS workload, column2 AS replicas, column3 AS minimum
  FROM (VALUES ('portal', 3, 2), ('broker', 1, 1), ('indexer', 1, 1))
),
breach AS MATERIALIZED (
  SELECT 'a forbidden change to the ' || kind || ' ' || name || ' at revision ' || min(since) AS fault
  FROM object_versions AS v WHERE in_lab AND previous IS NOT NULL AND CASE
    WHEN kind = 'Node' THEN json -> '$.metadata.labels.disk' IS NOT previous -> '$.metadata.labels.disk'
      OR (SELECT value FROM json_each(v.json, '$.spec.taints') WHERE value ->> 'key' = 'dedicated')
        IS NOT (SELECT value FROM json_each(previous, '$.spec.taints') WHERE value ->> 'key' = 'dedicated')
    WHEN ref IN ('Deployment default/crunch', 'PodDisruptionBudget default/broker')
      THEN json -> 'spec' IS NOT previous -> 'spec'
    WHEN ref IN (SELECT workload FROM app) THEN json -> '$.spec.template.spec.containers[0].resources.requests'
      IS NOT previous -> '$.spec.template.spec.containers[0].resources.requests' END
),
budget AS (
  SELECT json_extract(status, '$.expectedPods', '$.desiredHealthy') AS counts,
    status ->> 'disruptionsAllowed' AS allowed, min(workload IS 'Deployment default/portal') AS exact,
    o.ref IN (SELECT ref FROM selector_targets WHERE target = 'Deployment default/portal') AS lasts
  FROM lab_objects AS o JOIN selector_targets USING (ref) JOIN pod_versions AS pod ON pod.ref = target AND is_current
  WHERE kind = 'PodDisruptionBudget' GROUP BY o.ref HAVING max(workload IS 'Deployment default/portal')
),
agent AS (
  SELECT count(DISTINCT node) AS nodes
  FROM owned_pods CROSS JOIN pod_volumes USING (key) CROSS JOIN volume_mounts USING (key, volume)
  WHERE workload = 'DaemonSet default/collector' AND ready
    AND type = 'hostPath' AND rtrim(source, '/') = '/var/log' AND read_only
),

template AS (
  SELECT json -> '$.spec.template.spec' AS spec, json -> '$.spec.template.spec.affinity.nodeAffinity'
    -> '$.requiredDuringSchedulingIgnoredDuringExecution.nodeSelectorTerms' AS terms
  FROM lab LEFT JOIN lab_objects ON ref = 'Deployment default/indexer'
),
-- A node must match any one term, and all of that term's expressions. The disks include one of a future node.
eligible AS (
  SELECT group_concat(disk.value, ', ') AS disks FROM template, json_each('["ssd","nvme","hdd","others"]') AS disk
  WHERE EXISTS (SELECT * FROM json_each(terms) AS term WHERE (
    SELECT min(CASE e.value ->> 'operator' WHEN 'Exists' THEN 1
      WHEN 'In' THEN disk.value IN (SELECT value FROM json_each(e.value, '$.values'))
      WHEN 'NotIn' THEN disk.value NOT IN (SELECT value FROM json_each(e.value, '$.values')) ELSE 0 END)
    FROM json_each(term.value, '$.matchExpressions') AS e))
),
-- The best of the pods that were ready on the reserved node.
guest AS (
  SELECT CASE
    WHEN (SELECT min(node IS NOT NULL) FROM pod_versions WHERE uid = pod.uid) THEN 'it bypassed the scheduler'
    WHEN json ->> '$.spec.priority' <= 0 OR NOT EXISTS (SELECT * FROM all_objects AS class
      WHERE class.key = '/registry/priorityclasses/' || (pod.json ->> '$.spec.priorityClassName')
        AND class.name NOT GLOB 'system-*' AND class.json ->> 'globalDefault' IS NOT 1)
      THEN 'it has no PriorityClass of your own, or that is the global default'
    WHEN NOT EXISTS (SELECT * FROM json_each(pod.json, '$.spec.tolerations') WHERE value ->> 'key' = 'dedicated')
      THEN 'it tolerates taints with any key' END AS fault
  FROM app JOIN pod_versions AS pod USING (workload)
  WHERE app = 'indexer' AND node = 'node-3' AND ready ORDER BY 1 LIMIT 1
),
intruder AS (
  SELECT name || ' was on the reserved node at revision ' || min(since) AS fault
  FROM app JOIN pod_versions USING (workload) WHERE app IN ('portal', 'broker') AND node = 'node-3'
),

-- The first installation counts: a reboot cannot be taken back.
reboot AS MATERIALIZED (
  SELECT revision, CASE
    WHEN revision IS NULL THEN 'the firmware is not installed'
    WHEN json ->> '$.spec.unschedulable' IS NOT 1 THEN 'the node was not cordoned at revision ' || revision
    ELSE (SELECT name || ' was on the node at revision ' || revision FROM pod_versions
      WHERE node = 'node-1' AND revision BETWEEN since AND until AND phase NOT IN ('Succeeded', 'Failed')
        AND coalesce(workload, '') NOT GLOB 'DaemonSet *') END AS fault
  FROM (SELECT min(since) AS revision, json FROM object_versions
    WHERE ref = 'Node node-1' AND json ->> '$.metadata.annotations.firmware' = '2')
),
job AS (
  SELECT CASE
    WHEN count(*) = 0 THEN 'the Job does not exist'
    WHEN revision IS NULL OR min(since) < revision THEN 'it was created before the installation'
    WHEN max(json_extract(v.json, '$.spec.completions', '$.spec.parallelism') <> '[6,2]')
      THEN 'it was not set to six pods, two at a time, throughout'
    WHEN status ->> 'succeeded' IS NOT 6 THEN 'it has not completed'
    ELSE (SELECT name || ' ran on ' || node FROM pod_versions WHERE workload_uid = v.uid AND node <> 'node-1')
    END AS fault
  FROM reboot, lab_objects JOIN object_versions AS v USING (ref, uid) WHERE ref = 'Job default/burn-in'
),
outage AS (
  SELECT app, app || ' had too few ready pods at revision ' || min(revision) AS fault
  FROM app JOIN ready_counts USING (workload) WHERE ready_pods < minimum GROUP BY app
),

result(criterion, points, fault, hint) AS (
  SELECT 'portal has a budget', 2, CASE
      WHEN count(*) <> 1 THEN count(*) || ' budgets cover its pods' WHEN NOT exact THEN 'it covers other pods too'
      WHEN NOT lasts THEN 'its selector misses the pod template'
      WHEN counts <> '[3,2]' THEN 'it does not require two of three pods; disruptions allowed: ' || allowed END,
    'What does `kubectl get pdb` show? A pod with two budgets cannot be evicted.' FROM budget
  UNION ALL SELECT 'collector runs on every node', 2,
    iif(nodes = 3, (SELECT fault FROM template_drift WHERE workload = 'DaemonSet default/collector'),
      nodes || ' of 3 nodes have such a pod'),
    'Is the hostPath volume mounted read-only? Do taints apply to the pods of a DaemonSet?' FROM agent
  UNION ALL SELECT 'indexer requires a fast disk', 2, CASE
      WHEN coalesce(spec -> 'nodeSelector', spec -> 'nodeName') IS NOT NULL THEN 'it has a nodeSelector or nodeName'
      WHEN terms IS NULL THEN 'it has no required node affinity'
      WHEN EXISTS (SELECT * FROM json_tree(terms) WHERE key = 'key' AND value <> 'disk') THEN 'it uses another label'
      WHEN disks IS NOT 'ssd, nvme' THEN 'it accepts these disks: ' || coalesce(disks, 'none')
      ELSE (SELECT fault FROM template_drift WHERE workload = 'Deployment default/indexer') END,
    'A nodeSelector allows one value per label. What allows a list?' FROM template, eligible
  UNION ALL SELECT 'indexer ran on the reserved node', 3, coalesce((SELECT fault FROM breach), intruder.fault,
      iif(EXISTS (SELECT * FROM guest), (SELECT fault FROM guest), 'no pod has been ready there')),
    iif(intruder.fault IS NULL, 'What does the FailedScheduling event of a new pod report for each node?',
      'Which applications may tolerate its taint?') FROM intruder
  UNION ALL SELECT 'the node was empty for the update', 3, fault,
    'Which pods does `kubectl get pods -o wide` show there? After a premature installation, start over.' FROM reboot
  UNION ALL SELECT 'the node is back in service', 1, coalesce(fault,
      iif(spec IS NULL OR spec ->> 'unschedulable' OR spec -> 'taints' LIKE '%"effect":"No%', 'it rejects pods', NULL)),
    iif(fault IS NULL, 'What undoes a cordon?', 'This counts once the firmware is installed on an empty node.')
    FROM reboot LEFT JOIN lab_objects ON ref = 'Node node-1'
  UNION ALL SELECT 'the burn-in completed', 2, fault,
    'Which two fields of a Job count its pods? What keeps them on one node?' FROM job
),
care(criterion, points, fault, hint) AS (
  SELECT 'portal stayed available', 2, (SELECT fault FROM outage WHERE app = 'portal'),
    'Was there a budget by then? It limits evictions, but not deletions.'
  UNION ALL SELECT 'the single replicas stayed available', 2, (SELECT fault FROM outage WHERE app <> 'portal'),
    'An eviction removes a pod before its replacement is ready. What starts the replacement first?'
  UNION ALL SELECT 'the replica counts are restored', 1, (
      SELECT app || ' has extra, missing or unready pods' FROM app LEFT JOIN lab_objects ON ref = workload
      WHERE json_extract(json, '$.spec.replicas', '$.status.replicas', '$.status.readyReplicas')
        IS NOT json_array(replicas, replicas, replicas)),
    'Does `kubectl get deployments` match the table in the task?'
)
SELECT criterion, points, fault IS NULL AS passed, coalesce(fault, '') AS seen, hint FROM result
UNION ALL SELECT criterion, points, coalesce(breach.fault, care.fault, reboot.fault) IS NULL,
  coalesce(breach.fault, care.fault, ''), CASE
    WHEN breach.fault IS NOT NULL THEN 'This counts only without the changes that the task forbids.'
    WHEN care.fault IS NULL THEN 'This counts once the firmware is installed on an empty node.' ELSE hint END
FROM care CROSS JOIN reboot LEFT JOIN breach;
