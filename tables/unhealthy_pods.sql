-- Views that several of the rules in object_problems share.
--
-- view: unhealthy_pods

-- observed_clock: a single row with the last time at which the cluster's state was known.
-- Unlike clock, it stops with the server, so a pod that was starting then does not become overdue.
CREATE VIEW observed_clock AS
SELECT min(now, coalesce((SELECT at / 1000000000 + 15 FROM request ORDER BY revision DESC), now))
  AS now -- in Unix seconds
FROM clock;

-- object_events: one row per Event, indexed by the UID of the object that it is about.
CREATE VIEW object_events AS
SELECT f.value AS uid, -- the object's UID
  kv.value ->> '$.reason' AS reason, -- such as FailedMount
  replace(kv.value ->> '$.message', '(combined from similar events): ', '') AS message, -- what happened
  kv.value ->> '$.involvedObject.fieldPath' AS subobject, -- such as spec.containers{web}
  kv.value ->> '$.lastTimestamp' AS last_seen, -- when it last happened; NULL for the events.k8s.io API
  kv.mod_revision AS revision, -- the revision of its last write
  kv.create_revision AS first_revision, -- the revision of its first write
  kv.value ->> '$.firstTimestamp' AS first_seen, -- when it first happened; NULL for the events.k8s.io API
  kv.value ->> '$.count' AS times -- how often it has happened; NULL for the events.k8s.io API
FROM field AS f CROSS JOIN live USING (key) CROSS JOIN kv USING (id)
WHERE f.name = 'involvedObject.uid';

-- pod_workloads: one row per pod, with the object in which a person would change its spec.
CREATE VIEW pod_workloads AS
SELECT pod.key, -- the pod's key
  coalesce(top.key, parent.key, pod.key) AS workload_key, -- its Deployment, Job or other workload, or else the pod
  CASE
    WHEN parent.key IS NULL THEN '$'
    WHEN top.resource = 'cronjobs' THEN '$.spec.jobTemplate.spec.template'
    ELSE '$.spec.template'
  END AS template -- the path of the pod template in that object
FROM live AS pod
LEFT JOIN live AS parent ON parent.uid = (SELECT uid FROM owner WHERE key = pod.key) AND parent.uid <> ''
  AND (parent.api_group IN ('apps', 'batch') OR parent.resource = 'replicationcontrollers')
LEFT JOIN live AS top ON top.uid = (SELECT uid FROM owner WHERE key = parent.key) AND top.uid <> ''
  AND top.api_group IN ('apps', 'batch')
WHERE pod.key GLOB '/registry/pods/*';

-- top_workloads: one row per workload or pod that no other workload owns, unless it is being deleted.
CREATE VIEW top_workloads AS
SELECT namespace, -- its namespace
  lower(value ->> '$.kind') || '/' || name AS workload, -- such as deployment/web
  CASE resource
    WHEN 'pods' THEN '$'
    WHEN 'cronjobs' THEN '$.spec.jobTemplate.spec.template'
    ELSE '$.spec.template'
  END AS template, -- the path of its pod template
  l.uid, -- its UID
  l.key, -- its key
  value AS json -- the whole object
FROM live AS l LEFT JOIN kv ON kv.id = l.id AND json_valid(value)
WHERE api_group IN ('', 'apps', 'batch') AND resource IN ('pods', 'replicationcontrollers', 'deployments',
    'replicasets', 'statefulsets', 'daemonsets', 'jobs', 'cronjobs')
  AND NOT EXISTS (SELECT * FROM owner CROSS JOIN live AS parent ON parent.uid = owner.uid AND parent.uid <> ''
    WHERE owner.key = l.key AND (parent.api_group IN ('apps', 'batch') OR parent.resource = 'replicationcontrollers'))
  AND typeof(value) = 'text' AND value ->> '$.metadata.deletionTimestamp' IS NULL;

-- workload_pods: one row per row of top_workloads and pod of that workload. A pod without an owner is its own.
CREATE VIEW workload_pods AS
SELECT w.key, -- the workload's key
  coalesce(grandchild.key, child.key, w.key) AS pod_key -- the pod's key
FROM live AS w
LEFT JOIN owner AS child ON child.uid = w.uid AND w.resource <> 'pods'
LEFT JOIN owner AS grandchild ON w.resource IN ('deployments', 'cronjobs')
  AND grandchild.uid = (SELECT uid FROM live WHERE key = child.key)
WHERE pod_key GLOB '/registry/pods/*';

-- unhealthy_pods: one row per pod that should be running, and is not ready or has restarted a container.
-- A failed pod counts only if nothing has replaced it.
CREATE VIEW unhealthy_pods AS
SELECT l.namespace, -- the pod's namespace
  l.name AS pod, -- the pod's name
  kv.value ->> '$.status.phase' AS phase, -- Pending, Running, Failed or Unknown
  kv.value ->> '$.spec.nodeName' AS node, -- its node; NULL until it is scheduled
  workload_key, template,
  l.uid, -- the pod's UID
  l.key, -- the pod's key
  kv.value AS json -- the whole pod
FROM live AS l LEFT JOIN kv ON kv.id = l.id AND NOT {{healthy kv.value}} AND json_valid(kv.value)
  CROSS JOIN pod_workloads AS w ON w.key = l.key
WHERE l.key GLOB '/registry/pods/*' AND CASE
  WHEN kv.id IS NULL THEN 0
  WHEN kv.value ->> '$.metadata.deletionTimestamp' IS NOT NULL OR phase = 'Succeeded' THEN 0
  WHEN phase = 'Failed' THEN kv.value ->> '$.metadata.ownerReferences[0].uid' IS NULL
    OR kv.value ->> '$.metadata.ownerReferences[0].uid' IN (SELECT uid FROM unfinished_jobs)
  ELSE kv.value GLOB '*State":{"terminated*' OR NOT {{ready kv.value}}
END;

-- unfinished_jobs: one row per Job that is running or has failed, unless its CronJob has succeeded since.
CREATE VIEW unfinished_jobs AS
SELECT uid, -- the Job's UID
  l.key -- the Job's key
FROM live AS l LEFT JOIN kv ON kv.id = l.id AND json_valid(value)
WHERE l.key GLOB '/registry/jobs/*' AND value ->> '$.status.completionTime' IS NULL
  AND (value ->> '$.metadata.creationTimestamp' < (
    SELECT json ->> '$.status.lastSuccessfulTime' FROM all_objects
    WHERE uid = kv.value ->> '$.metadata.ownerReferences[0].uid' AND uid <> '')) IS NOT 1;

-- unhealthy_containers: one row per container of a pod in unhealthy_pods, with its spec and status.
CREATE VIEW unhealthy_containers AS
SELECT namespace, pod,
  c.value ->> '$.name' AS container, -- the container's name
  iif(list.key = 'containers', 'Container ', 'Init container ') || (c.value ->> '$.name')
    AS title, -- such as Init container setup
  s.value ->> '$.state.waiting.reason' AS reason, -- why it is waiting, such as ErrImagePull; NULL if it is not
  s.value ->> '$.state.waiting.message' AS message, -- the details of that reason
  c.value AS spec, -- its part of the pod's spec, as JSON
  s.value AS status, -- its part of the pod's status, as JSON
  printf('%s.spec.%s[%d]', template, list.key, c.key) AS path, -- the path of its spec in the workload
  workload_key, template, p.uid, p.key, p.json
FROM unhealthy_pods AS p
  CROSS JOIN json_each('{"initContainers": "initContainerStatuses", "containers": "containerStatuses"}') AS list
  CROSS JOIN json_each(p.json, '$.status.' || list.value) AS s
  CROSS JOIN json_each(p.json, '$.spec.' || list.key) AS c
WHERE c.value ->> '$.name' = s.value ->> '$.name';

-- listening_ports: one row per container of a pod, and port on which it is expected to listen.
-- A port that is declared is only a claim, so a known image with its default configuration counts as it is.
CREATE VIEW listening_ports AS
SELECT c.key, -- the pod's key
  container,
  coalesce(usual.value, declared.value ->> '$.containerPort') AS port, -- the port's number; NULL if none is known
  json_extract(c.json, '$.command', '$.args', '$.env') AS settings -- where its spec could name another port
FROM container_specs AS c
LEFT JOIN json_each((
  SELECT server.value -> '$.ports'
  FROM json_each(json_array(c.json ->> '$.image')) AS image
    CROSS JOIN json_each(json_array({{modelname image.value}} || ':')) AS model
    CROSS JOIN json_each({{servers}}) AS server
  WHERE model.value GLOB printf('/%s%s[:@]*', server.value ->> '$.name', ':' || (server.value ->> '$.tag'))
    -- Outside the simulator, a name such as hello-app may be the user's own program.
    AND (server.value ->> '$.official'
        AND replace(replace(image.value, 'docker.io/', ''), 'library/', '') NOT GLOB '*/*'
      OR EXISTS (SELECT * FROM live CROSS JOIN kv USING (id)
        WHERE live.key = c.key AND instr(kv.value, '"imageID":"simulated://')))
    AND json_extract(c.json, '$.command', '$.args') = '[null,null]'
    AND NOT EXISTS (SELECT * FROM json_each(c.json, '$.volumeMounts')
      WHERE value ->> '$.mountPath' GLOB '/etc*' OR value ->> '$.mountPath' GLOB '*conf*')
    AND (server.value ->> '$.variable' IS NULL OR c.json -> '$.envFrom' IS NULL AND NOT EXISTS (
      SELECT * FROM json_each(c.json, '$.env') AS v WHERE v.value ->> '$.name' = server.value ->> '$.variable'))
)) AS usual
LEFT JOIN json_each(c.json, '$.ports') AS declared ON usual.key IS NULL
WHERE c.type IN ('app', 'sidecar');
