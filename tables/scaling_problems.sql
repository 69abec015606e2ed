-- scaling_problems: one row per autoscaler that cannot scale, and per disruption budget that blocks or covers nothing.
--
-- view: scaling_problems

CREATE VIEW scaling_problems AS
SELECT * FROM problem_columns
-- applies to: horizontalpodautoscalers, poddisruptionbudgets

UNION ALL
-- New pods have no metrics for a minute or two.
SELECT 'autoscaler' AS rule, c.key, 'cannot scale' AS symptom,
  CASE
    WHEN reason = 'FailedGetScale' AND message LIKE '%not found%' THEN printf(
      iif({{knownowner target.value; c.namespace}}, 'Its target, %s/%s, does not exist.',
        'Its controller did not find its target, %s/%s.'),
      lower(target.value ->> '$.kind'), target.value ->> '$.name')
    WHEN message LIKE '%missing request for%' THEN 'It measures usage as a percentage of the request, so each '
      || 'container of each pod that its target selects needs one. Its controller reports: ' || message
    WHEN (message LIKE '%could not find the requested resource%' OR message LIKE '%unable to handle the request%')
      -- Other servers provide the other types of metric.
      AND reason GLOB 'FailedGet*ResourceMetric' AND NOT EXISTS (SELECT * FROM object_conditions AS api
        WHERE api.key = '/registry/apiregistration.k8s.io/apiservices/v1beta1.metrics.k8s.io'
          AND api.type = 'Available' AND api.status = 'True')
      THEN 'It gets no metrics. The metrics server is likely not installed or not running.'
    ELSE 'Its controller reports: ' || message
  END AS cause,
  json_set(iif(reason = 'FailedGetScale' OR message LIKE '%missing request for%', json_object('partial', 1,
    c.key, '$.spec.scaleTargetRef', c.key, '$.spec.metrics',
    printf('/registry/%ss/%s/%s', replace(lower(target.value ->> '$.kind'), 'replicationcontroller', 'controller'),
      c.namespace, target.value ->> '$.name'),
    '$.spec.template.spec.containers',
    'selected', printf('/registry/pods/%s/%s', c.namespace, {{rest message; ' of Pod '}})), '{}'),
    {{identity 'reason', reason, 'target', target.value ->> '$.name', 'noRequest', message LIKE '%missing request%'}})
    AS suspects,
  'kubectl describe hpa ' || c.name AS command
FROM all_objects AS o CROSS JOIN object_conditions AS c ON c.key = o.key,
  json_each(json_array(o.json -> '$.spec.scaleTargetRef')) AS target
WHERE o.key GLOB '/registry/horizontalpodautoscalers/*' AND c.type IN ('AbleToScale', 'ScalingActive')
  AND status = 'False' AND reason <> 'ScalingDisabled'
  AND {{waited changed}} > iif(reason = 'FailedGetScale' OR message LIKE '%missing request for%', 0, 180)

UNION ALL
-- A budget that needs every pod is a problem only when a node is being drained.
SELECT 'budget' AS rule, b.key, 'blocks the drain of a node' AS symptom,
  printf('It requires %d of %d pods to stay ready, so none can be evicted from the cordoned node/%s.',
    b.json ->> '$.status.desiredHealthy', b.json ->> '$.status.expectedPods', cordoned.value) AS cause,
  json_set('{}', {{identity 'node', cordoned.value}}) AS suspects,
  'kubectl describe pdb ' || name AS command
FROM all_objects AS b, json_each(json_array((
  SELECT min(n.name) FROM selector_matches AS m
    CROSS JOIN field AS f ON f.key = pod_key AND f.name = 'spec.nodeName'
    CROSS JOIN all_objects AS n ON n.key = '/registry/minions/' || f.value
  WHERE m.key = b.key AND n.json ->> '$.spec.unschedulable'))) AS cordoned
WHERE b.key GLOB '/registry/poddisruptionbudgets/*' AND cordoned.value IS NOT NULL
  AND b.json ->> '$.status.desiredHealthy' >= b.json ->> '$.status.expectedPods'

UNION ALL
SELECT 'selects-nothing' AS rule, key, 'protects no pods' AS symptom,
  printf('It selects pods with %s, and no pod or workload has such labels.', {{selector selector}}) AS cause,
  json_set(json_object(key, '$.' || field), {{identity 'field', field}}) AS suspects,
  'kubectl get pods --show-labels' AS command
FROM unused_selectors
WHERE kind = 'PodDisruptionBudget';
