-- Views that kuberow diagnose prints around the rows of object_problems.
--
-- view: object_symptoms

-- object_symptoms: one row per object that is not working, and other object whose problem would explain that.
CREATE VIEW object_symptoms AS
SELECT kind, namespace, name,
  symptom, -- what is wrong with the object, in a few words
  source_key, -- the key of the other object; NULL for none
  seconds, -- how long it has lasted; NULL if the object is affected only if the other one has a problem
  s.key -- the object's key
FROM (
  -- A workload depends on its pods.
  SELECT w.key, CASE
      WHEN desired IS NULL THEN 'pods are not working'
      WHEN ready < desired THEN printf('%d of %d pods are ready', ready, desired)
      WHEN updated < desired OR w.json ->> '$.status.replicas' > desired THEN 'the rollout cannot finish'
      ELSE 'pods are not working'
    END AS symptom, p.key AS source_key, NULL AS seconds
  FROM workload_readiness AS w CROSS JOIN workload_pods AS own ON own.key = w.key
    CROSS JOIN unhealthy_pods AS p ON p.key = pod_key

  UNION ALL
  -- One that lacks pods, and has no unhealthy one, has nothing to depend on.
  SELECT key, printf('%d of %d pods are ready', ready, desired), NULL, (SELECT now FROM observed_clock) - (
    SELECT at / 1000000000 FROM request WHERE revision = (SELECT max(mod_revision) FROM kv WHERE key = w.key))
  FROM workload_readiness AS w
  WHERE ready < desired AND (SELECT count(*) FROM workload_pods WHERE key = w.key) < desired
    AND NOT EXISTS (SELECT * FROM workload_pods AS own CROSS JOIN unhealthy_pods AS p ON p.key = pod_key
      WHERE own.key = w.key)

  UNION ALL
  -- A pod depends on its node and its claims. Without a node, it depends on all of them if none is ready.
  SELECT p.key, iif(phase = 'Running', 'not ready', phase), source.value,
    {{waited coalesce(ready.value ->> '$.lastTransitionTime', p.json ->> '$.metadata.creationTimestamp')}}
  FROM unhealthy_pods AS p
    LEFT JOIN json_each(p.json, '$.status.conditions') AS ready ON ready.value ->> '$.type' = 'Ready'
    LEFT JOIN json_each((SELECT json_group_array(key) FROM (
      SELECT key FROM unready_nodes WHERE key = '/registry/minions/' || p.node AND condition = 'Ready'
        -- A pod that has ended by itself would be no better on a working node.
        AND (phase <> 'Failed' OR p.json ->> '$.status.reason' IS NOT NULL OR p.json GLOB '*"DisruptionTarget"*')
      UNION ALL
      SELECT key FROM live WHERE key GLOB '/registry/minions/*' AND p.node IS NULL
        AND (SELECT count(*) FROM unready_nodes WHERE condition = 'Ready')
          = (SELECT count(*) FROM live WHERE key GLOB '/registry/minions/*')
      UNION ALL
      SELECT printf('/registry/persistentvolumeclaims/%s/%s', p.namespace, source) FROM pod_volumes
      WHERE key = p.key AND p.node IS NULL AND type IN ('persistentVolumeClaim', 'ephemeral')))) AS source
  WHERE ready.value ->> '$.status' IS NOT 'True'

  UNION ALL
  -- A pod's deletion needs its node, and that of a namespace or CRD needs that of its objects.
  SELECT d.key, 'Terminating', source.value, overdue_seconds
  FROM deleting_objects AS d LEFT JOIN json_each(iif(kind IN ('Namespace', 'CustomResourceDefinition'),
    (SELECT json_group_array(key) FROM deleting_objects
      WHERE iif(d.kind = 'Namespace', namespace = d.name,
        key GLOB printf('/registry/%s/%s/*', d.json ->> '$.spec.group', d.json ->> '$.spec.names.plural'))),
    json_array('/registry/minions/' || (d.json ->> '$.spec.nodeName')))) AS source

  UNION ALL
  -- A deletion in the foreground needs that of the object's dependents.
  SELECT d.key, 'Terminating', dependent.key, overdue_seconds
  FROM deleting_objects AS d CROSS JOIN owner AS dependent ON dependent.uid = d.json ->> '$.metadata.uid'
    CROSS JOIN all_objects AS o ON o.key = dependent.key, json_each(o.json, '$.metadata.ownerReferences') AS reference
  WHERE d.json -> '$.metadata.finalizers' GLOB '*"foregroundDeletion"*'
    AND reference.value ->> '$.uid' = dependent.uid AND reference.value ->> '$.blockOwnerDeletion'

  UNION ALL
  SELECT l.key, 'not ' || lower(type), NULL, {{waited changed}}
  FROM live AS l CROSS JOIN object_conditions AS c ON c.key = l.key
  WHERE {{selfreported}}

  UNION ALL
  SELECT key, 'no ready endpoints', workload_key, NULL FROM service_workloads WHERE workload_key IS NOT NULL

  UNION ALL
  SELECT key, 'requests fail', service_key, NULL FROM route_backends

  UNION ALL
  SELECT key, 'cannot reach ' || address, service_key, NULL FROM workload_connections

  UNION ALL
  SELECT key, 'API requests are denied', printf('/registry/serviceaccounts/%s/%s', namespace,
    coalesce(json ->> (template || '.spec.serviceAccountName'), 'default')), NULL
  FROM top_workloads

  UNION ALL
  SELECT key, symptom, source_key, NULL FROM refusal_symptoms

  UNION ALL
  SELECT cron.key, 'a Job failed', job.key, NULL
  FROM live AS cron CROSS JOIN owner AS job ON job.uid = cron.uid
  WHERE cron.key GLOB '/registry/cronjobs/*'
) AS s CROSS JOIN all_objects AS o ON o.key = s.key;

-- problem_details: one row per piece of evidence that is too long or too costly to be part of a cause.
CREATE VIEW problem_details AS
SELECT 'Nodes' AS topic, -- Nodes, Volumes, Labels, Probe, Note or Run
  'unschedulable' AS rule, -- the rule that it adds to
  node || ' ' || obstacle AS detail, -- the evidence; NULL if there is none
  key -- the key of the failing object
FROM node_obstacles

UNION ALL
-- The pod that was preempted is gone, but its Event has the name of the workload.
SELECT 'Note', 'unschedulable', (
  SELECT printf('pod/%s made way for one of higher priority: %s', e.json ->> '$.involvedObject.name',
    e.json ->> '$.message')
  FROM all_objects AS e
  WHERE e.key BETWEEN prefix.value AND prefix.value || '~' AND e.json ->> '$.reason' = 'Preempted' ORDER BY e.id DESC
), p.key
FROM unhealthy_pods AS p,
  json_each(json_array('/registry/events/' || namespace || '/' || (p.json ->> '$.metadata.generateName'))) AS prefix

UNION ALL
-- What a probe's command is, and what it last printed. It may print a Secret, if the pod uses any.
SELECT 'Probe', rule.value, (
  SELECT (probe.value -> '$.exec.command')
    || iif(c.json -> '$.spec' GLOB '*"secret*', '', rtrim(': ' || {{rest e.message; ':'}}, ': '))
  FROM object_events AS e
  WHERE e.uid = c.uid AND subobject LIKE '%{' || container || '}'
    AND e.message LIKE replace(probe.key, 'Probe', ' probe %') ORDER BY revision DESC
), c.key
FROM unhealthy_containers AS c, json_each(spec) AS probe, json_each('["crash", "probe"]') AS rule
WHERE probe.key GLOB '*Probe' AND (rule.value = 'probe' OR probe.key <> 'readinessProbe')

UNION ALL
SELECT 'Volumes', 'no-volume', volume || ' ' || obstacle, key FROM volume_obstacles WHERE obstacle IS NOT NULL

UNION ALL
-- The workloads that a Service may be meant for: those with its name, or a label that resembles one of its own.
SELECT 'Labels', 'selector',
  printf('%s has %s', w.workload, {{pairs w.json -> (w.template || '.metadata.labels')}}), s.key
FROM service_samples AS s
  CROSS JOIN top_workloads AS w ON w.key IN {{workloads s.namespace}}
WHERE instr(w.workload, service) OR instr(service, {{after w.workload; /}}) OR EXISTS (
  SELECT * FROM json_each(selector) AS wanted, json_each(w.json, w.template || '.metadata.labels') AS has
  WHERE instr(has.value, wanted.value) OR instr(wanted.value, has.value))

UNION ALL
-- The command that states the result of a waiting container ends its message.
SELECT DISTINCT 'Run', 'not-simulated', substr(message, instr(message, ' with: kuberow image ') + length(' with: ')), key
FROM unhealthy_containers
WHERE reason = 'NotSimulated' AND instr(message, ' with: kuberow image ')

UNION ALL
SELECT 'Note', rule.value, e.message, pod.key
FROM live AS pod CROSS JOIN object_events AS e ON e.uid = pod.uid, json_each('["crash", "probe"]') AS rule
WHERE reason = 'NotSimulated'
  -- If the container crashes, such an Event is about an earlier one.
  AND NOT (instr(e.message, 'the container keeps running') AND EXISTS (
    SELECT * FROM container_crashes AS c WHERE c.key = pod.key AND e.subobject LIKE '%{' || c.container || '}'))
  AND NOT instr((SELECT json FROM all_objects WHERE key = pod.key), '"ContainerStatusUnknown"');

-- crash_logs: one row per row of container_crashes whose log is stored, with the end of that log.
-- A program may print its Secrets, so the pods that use any are left out.
CREATE VIEW crash_logs AS
SELECT c.namespace, c.pod, c.container, title,
  (SELECT CAST(substr(log, -1000) AS TEXT) FROM container_log AS l
    WHERE pod_uid = coalesce(json ->> '$.metadata.annotations."kubernetes.io/config.hash"', uid) -- of a static pod
      AND l.container = c.container AND l.attempt >= c.attempt ORDER BY l.attempt DESC) -- an empty log has no row
    AS log, -- its last 1,000 characters; NULL if none is stored
  key
FROM container_crashes AS c
WHERE json -> '$.spec' NOT GLOB '*"secret*';
