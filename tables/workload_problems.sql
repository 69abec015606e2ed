-- Rules for workloads whose controllers cannot create or replace pods: quotas, admission and deadlines.
-- The last rule is for all other kinds that report on themselves.
--
-- view: workload_problems

-- workload_readiness: one row per Deployment, StatefulSet or other workload, with how many pods it has and needs.
CREATE VIEW workload_readiness AS
SELECT namespace, workload,
  CASE
    WHEN key GLOB '/registry/daemonsets/*' THEN coalesce(json ->> '$.status.desiredNumberScheduled', 0)
    ELSE json ->> '$.spec.replicas'
  END AS desired, -- the pods that it needs; NULL for a Job or CronJob
  coalesce(json ->> '$.status.readyReplicas', json ->> '$.status.numberReady', 0) AS ready, -- the pods that are ready
  coalesce(json ->> '$.status.updatedReplicas', json ->> '$.status.updatedNumberScheduled',
    iif(key GLOB '/registry/[ds]*', 0, json ->> '$.status.replicas'), 0) AS updated, -- those of its current template
  template, uid, key, json
FROM top_workloads
WHERE key NOT GLOB '/registry/pods/*';

-- workload_problems: one row per workload whose pods are rejected or not created, and per object of another kind that
-- reports its own failure.
CREATE VIEW workload_problems AS
SELECT * FROM problem_columns
-- culprits: serviceaccounts, resourcequotas, limitranges, namespaces

UNION ALL
-- A Deployment has a condition while its pods are rejected. The other workloads have only an Event.
SELECT 'admission' AS rule, w.key, iif(ready >= desired AND updated < desired, 'the rollout cannot finish',
    coalesce(ready || ' of ' || desired || ' pods are ready', iif(rejected.value = 'Job', 'starts no Jobs', 'no pods')))
    AS symptom,
  CASE
    -- The controller retries after a delay, so the error can outlast its repair.
    WHEN EXISTS (SELECT * FROM json_each('["resourcequotas", "limitranges", "serviceaccounts", "namespaces"]') AS r
        CROSS JOIN kv ON kv.key BETWEEN printf('/registry/%s/%s', r.value, namespace)
          AND printf('/registry/%s/%s0', r.value, namespace)
          AND kv.key NOT GLOB printf('/registry/%s/%s-*', r.value, namespace)
        CROSS JOIN request ON request.id = request_id
        WHERE mod_revision > rejection.value ->> '$[1]' AND request.path NOT GLOB '*/status' AND step = 0
          AND request.agent NOT GLOB '* (inferred)'
          AND (error.value NOT GLOB '*serviceaccount * not found' OR r.value = 'serviceaccounts'
            AND instr(error.value, printf('"%s"', kv.value ->> '$.metadata.name'))))
      THEN 'The namespace''s quotas, limits, accounts or labels have changed since the last attempt to create a '
        || rejected.value || '. The controller retries after a delay, so likely this error is out of date: ' || error.value
    WHEN error.value GLOB '*serviceaccount * not found' THEN printf(
      'The pods need serviceaccount/%s, which %s.', w.json ->> (template || '.spec.serviceAccountName'),
      {{absent 'ServiceAccount'; w.namespace; 'API server'}})
    WHEN error.value GLOB 'exceeded quota: *' THEN printf(
      'resourcequota/%s has no room for another %s. The %s needs %s, but %s is in use, and the limit is %s.',
      quota.value, rejected.value, rejected.value, {{upto {{rest error.value; 'requested: '}}; ', used'}},
      {{upto {{rest error.value; 'used: '}}; ', limited'}}, {{rest error.value; 'limited: '}})
    WHEN error.value GLOB 'failed quota: *' THEN printf('resourcequota/%s rejects the pods, which must specify %s.',
      quota.value, {{rest error.value; 'must specify '}})
    WHEN error.value GLOB 'violates PodSecurity *' THEN printf(
      'The pods violate the Pod Security level that namespace/%s enforces, %s', namespace, {{rest error.value; 'y '}})
    WHEN error.value GLOB '*equal to * limit*' AND EXISTS (SELECT * FROM all_objects
        WHERE {{within key; limitranges; w.namespace}} AND json GLOB '*"default":*') THEN printf(
      'A LimitRange likely gives the pods a default limit below their request: %s', {{rest error.value; 'value: '}})
    WHEN error.value GLOB '*imum * usage per *' OR error.value GLOB '*limit to request ratio*'
      THEN printf('A LimitRange rejects the %ss: %s', rejected.value, error.value)
    ELSE printf('The API server rejects the %ss: %s', rejected.value, error.value)
  END AS cause,
  -- A write that is newer than the first such error cannot be its cause.
  json_set(CASE
    WHEN error.value GLOB '*serviceaccount * not found' THEN json_object(w.key, template || '.spec.serviceAccountName',
      printf('/registry/serviceaccounts/%s/%s', namespace, w.json ->> (template || '.spec.serviceAccountName')),
      '$.kind')
    WHEN error.value GLOB '* quota: *' THEN json_object(w.key, '$.spec.replicas', w.key, template || '.spec.containers',
      printf('/registry/resourcequotas/%s/%s', namespace, quota.value), '$.spec', 'only', 'resources',
      'partial', error.value GLOB 'exceeded*')
    WHEN error.value GLOB 'violates PodSecurity *' THEN json_object(w.key, template || '.spec',
      '/registry/namespaces/' || namespace, '$.metadata.labels."pod-security.kubernetes.io/enforce"',
      'only', 'securityContext volumes hostNetwork hostPID hostIPC hostPort')
    WHEN error.value GLOB '*webhook "*' THEN json_object('webhook', {{upto {{rest error.value; 'webhook "'}}; '"'}},
      'partial', 1, w.key, iif(error.value GLOB '*failed calling*', NULL, template))
    WHEN error.value GLOB '* limit*' OR error.value GLOB '*imum * usage per *'
      THEN json_object(w.key, template || '.spec.containers', '/registry/limitranges/' || namespace || '/', '$.spec',
        'only', 'resources')
    WHEN error.value GLOB 'no PriorityClass *' THEN json_object(w.key, template || '.spec.priorityClassName',
      '/registry/priorityclasses/' || {{upto {{rest error.value; 'with name '}}; ' '}}, '$.kind')
    ELSE '{}'
  END, '$.until', coalesce(rejection.value ->> '$[2]', rejection.value ->> '$[1]'), '$.resources', error.value,
    {{identity 'missing', iif(error.value GLOB '*serviceaccount * not found',
        'serviceaccount/' || {{upto {{rest error.value; 'serviceaccount "'}}; '"'}}, NULL),
      'error', CASE -- without the amounts and violations, which vary
        WHEN error.value GLOB 'exceeded quota: *' THEN {{upto error.value; ','}}
        WHEN error.value GLOB 'violates PodSecurity *' THEN 'PodSecurity'
        ELSE {{upto error.value; '. '}}
      END}}) AS suspects,
  CASE
    WHEN error.value GLOB '* quota: *' THEN 'kubectl describe resourcequota ' || quota.value
    ELSE 'kubectl events --types=Warning'
  END AS command
FROM workload_readiness AS w,
  json_each(json_array(json(iif(workload GLOB 'deployment/*' OR workload GLOB 'replica*',
    (SELECT json_array(value ->> '$.message', (SELECT max(mod_revision) FROM kv WHERE key = w.key),
        {{onset w.key; instr(v_.value, failure.value -> '$.message')}})
      FROM json_each(w.json, '$.status.conditions') AS failure
      WHERE value ->> '$.type' = 'ReplicaFailure' AND value ->> '$.reason' = 'FailedCreate'),
    (SELECT iif(reason = 'FailedCreate', json_array(message, revision, first_revision), NULL) FROM object_events
      WHERE uid = w.uid AND reason IN ('FailedCreate', 'SuccessfulCreate')
        AND coalesce(updated < desired, w.json ->> '$.status.completionTime' IS NULL)
      ORDER BY last_seen DESC, revision DESC))))) AS rejection,
  json_each(json_array(CASE
    WHEN workload GLOB 'cronjob/*' THEN 'Job'
    WHEN rejection.value ->> '$[0]' LIKE 'create Claim %' OR rejection.value ->> '$[0]' GLOB '*failed to create PVC *'
      THEN 'PersistentVolumeClaim'
    ELSE 'pod'
  END)) AS rejected,
  json_each(json_array({{rest {{rest rejection.value ->> '$[0]'; 'is forbidden: '}}; 'is invalid: '}})) AS error,
  json_each(json_array({{upto replace({{rest error.value; 'quota: '}}, ':', ','); ','}})) AS quota
-- A new namespace has no service account for a moment, and a quota has not been counted yet.
WHERE rejection.value IS NOT NULL AND error.value NOT GLOB '*serviceaccount "default" not found'
  AND error.value NOT GLOB 'status unknown for quota*'
  -- A rollout at its quota makes room by removing old pods. It counts when it has stopped, and no pod is on its way.
  AND NOT (error.value GLOB 'exceeded quota: *' AND EXISTS (
    SELECT * FROM json_each(w.json, '$.status.conditions') AS progress
    WHERE progress.value ->> '$.reason' IN ('NewReplicaSetCreated', 'FoundNewReplicaSet', 'ReplicaSetUpdated')
      AND w.json ->> '$.metadata.annotations."deployment.kubernetes.io/revision"' <> '1'
      AND ({{waited progress.value ->> '$.lastUpdateTime'}} < 60 OR EXISTS (
        SELECT * FROM workload_pods AS own CROSS JOIN all_objects AS pod ON pod.key = pod_key
        WHERE own.key = w.key AND pod.json ->> '$.status.phase' IN ('Pending', 'Running')
          AND (pod.json GLOB '*"deletionTimestamp"*' OR NOT {{ready pod.json}})))))

UNION ALL
SELECT 'replicaset-rejected' AS rule, w.key, printf('%d of %d pods are ready', ready, desired) AS symptom,
  'Its ReplicaSet cannot be created. Its controller reports: ' || (c.value ->> '$.message') AS cause,
  json_set('{}', {{identity 'reason', c.value ->> '$.reason'}}) AS suspects,
  'kubectl describe ' || workload AS command
FROM workload_readiness AS w, json_each(w.json, '$.status.conditions') AS c
WHERE c.value ->> '$.reason' = 'ReplicaSetCreateError'

UNION ALL
-- A controller records the generation of each spec that it has acted on.
SELECT 'not-reconciled' AS rule, w.key, printf('%d of %d pods are ready', ready, desired) AS symptom,
  'No controller has acted on its last change. The controller manager is likely not running, or not authorized.'
    AS cause,
  json_set('{}', {{identity 'silent', 'controller'}}) AS suspects,
  'kubectl get pods -n kube-system' AS command
FROM workload_readiness AS w
WHERE ready < desired AND EXISTS (SELECT * FROM all_objects AS o
    WHERE o.key IN (SELECT w.key UNION ALL SELECT key FROM owner WHERE uid = w.uid AND key GLOB '*/replicasets/*')
      AND o.json ->> '$.metadata.generation' > coalesce(o.json ->> '$.status.observedGeneration', 0))
  AND (SELECT now FROM observed_clock) - (SELECT at / 1e9 FROM request
    WHERE revision = (SELECT max(mod_revision) FROM kv WHERE key = w.key)) > 30
  -- A controller that cannot create what it needs may leave the status as it is, but it reports that.
  AND NOT EXISTS (SELECT * FROM object_events AS e
    WHERE e.uid = w.uid AND e.reason IN ('FailedCreate', 'ReplicaSetCreateError')
      AND e.revision > (SELECT max(mod_revision) FROM kv WHERE key = w.key))

UNION ALL
-- The status still counts pods that were deleted. The names of a workload's pods begin with its own.
SELECT 'not-replaced' AS rule, w.key, printf('%d of %d pods exist', pods.value, desired) AS symptom,
  'No controller has noticed that pods were deleted. The controller manager, or one of its controllers, is likely '
    || 'not running or not authorized.' AS cause,
  json_set('{}', {{identity 'silent', 'controller'}}) AS suspects,
  'kubectl get pods -n kube-system' AS command
FROM workload_readiness AS w,
  json_each(json_array((SELECT count(*) FROM workload_pods WHERE key = w.key))) AS pods,
  json_each(json_array(printf('/registry/pods/%s/%s', namespace, {{after workload; /}}))) AS prefix
WHERE ready >= desired AND CASE WHEN pods.value < desired THEN
  (SELECT now FROM observed_clock) - (SELECT at / 1e9 FROM request WHERE revision = (
    SELECT max(mod_revision) FROM kv WHERE kv.key BETWEEN prefix.value || '-' AND prefix.value || '.' AND version = 0))
    > 30 AND {{complete 'Pod'; namespace}}
    AND (workload NOT GLOB 'deployment/*' OR {{complete 'ReplicaSet.apps'; namespace}})
END

UNION ALL
-- A StatefulSet does not continue a rollout while a pod is not ready, even if the new template would repair it.
SELECT 'stuck-rollout' AS rule, p.key, 'outdated' AS symptom,
  printf('statefulset/%s has a new template, but likely waits for this pod to become ready. ', s.name)
    || 'Delete the pod to have it replaced.' AS cause,
  json_set('{}', {{identity 'workload', s.name}}) AS suspects,
  'kubectl describe statefulset ' || s.name AS command
FROM unhealthy_pods AS p CROSS JOIN all_objects AS s ON s.key = workload_key
WHERE s.resource = 'statefulsets' AND s.json ->> '$.spec.updateStrategy.type' = 'RollingUpdate'
  AND p.json ->> '$.metadata.labels.controller-revision-hash' <> s.json ->> '$.status.updateRevision'
  AND p.json ->> '$.status.containerStatuses[0].ready' IS NOT 1
  -- Below the partition, a new pod would get the old template.
  AND substr(pod, length(s.name) + 2) + 0 >= coalesce(s.json ->> '$.spec.updateStrategy.rollingUpdate.partition', 0)
  AND {{waited p.json ->> '$.metadata.creationTimestamp'}} > 60

UNION ALL
-- If a failed Job still has pods, crash_problems explains them.
SELECT 'job-failed' AS rule, o.key, 'Failed' AS symptom,
  CASE c.value ->> '$.reason'
    WHEN 'DeadlineExceeded' THEN printf('The Job did not finish within its activeDeadlineSeconds of %d.',
      o.json ->> '$.spec.activeDeadlineSeconds')
    WHEN 'BackoffLimitExceeded' THEN printf('The Job failed more often than its backoffLimit of %d allows. ',
        o.json ->> '$.spec.backoffLimit')
      || iif({{complete 'Pod'; namespace}}, 'Its pods have been deleted', 'Its pods are not in the dump')
      || iif(o.json ->> '$.spec.template.spec.restartPolicy' = 'Never', '.', '; restartPolicy: Never would keep them.')
    ELSE 'The Job has failed: ' || (c.value ->> '$.message')
  END AS cause,
  json_set(json_object(o.key, iif(c.value ->> '$.reason' = 'DeadlineExceeded', '$.spec.activeDeadlineSeconds', NULL),
    o.key, '$.spec.template.spec', 'partial', 1),
    {{identity 'reason', c.value ->> '$.reason'}}) AS suspects,
  'kubectl describe job ' || name AS command
FROM unfinished_jobs AS j CROSS JOIN all_objects AS o USING (key), json_each(o.json, '$.status.conditions') AS c
WHERE c.value ->> '$.type' = 'Failed' AND c.value ->> '$.status' = 'True' AND (
  c.value ->> '$.reason' <> 'BackoffLimitExceeded'
  OR NOT EXISTS (SELECT * FROM owner WHERE uid = j.uid))

UNION ALL
-- API services and most custom resources have one of these conditions. They are also false during a normal start.
SELECT 'condition' AS rule, c.key, 'not ' || lower(type) AS symptom,
  printf('Its condition %s is False%s.%s', type, ' (' || nullif(reason, '') || ')',
    ' Its controller reports: ' || nullif(message, '')) AS cause,
  json_set(json_object(c.key, '$.spec', 'partial', 1), {{identity 'condition', type, 'reason', reason}}) AS suspects,
  printf('kubectl describe %s %s', lower(kind), c.name) AS command
FROM live AS l CROSS JOIN object_conditions AS c ON c.key = l.key
WHERE {{selfreported}} AND coalesce({{waited changed}} > 120, 1);
