-- problem_notes: one row per setting that may be intended, but often explains a failure that leaves no rows.
-- kuberow diagnose prints these as notes, which do not change its exit status.
--
-- view: problem_notes

CREATE VIEW problem_notes AS
SELECT * FROM problem_columns
-- applies to: networkpolicies, poddisruptionbudgets, statefulsets

UNION ALL
-- Policies often name optional clients, so this counts only if no peer of a direction matches anything.
SELECT 'unmatched-peer' AS rule, o.key, 'allows no pod' AS symptom,
  printf('It allows only connections %s pods with %s, and no pod or workload in its namespace has such labels.',
    iif(side.value = 'Ingress', 'from', 'to'), unmatched.value) AS cause,
  '{}' AS suspects,
  'kubectl get pods --show-labels' AS command
FROM all_objects AS o CROSS JOIN json_each(o.json, '$.spec.policyTypes') AS side CROSS JOIN json_each(json_array((
  SELECT iif(min(wanted.value IS NOT NULL AND peer -> '$.namespaceSelector' IS NULL
      AND NOT EXISTS (SELECT * FROM live AS pod
        WHERE {{within pod.key; pods; o.namespace}} AND {{matches pod.key; wanted.value}})
      AND NOT EXISTS (SELECT * FROM top_workloads AS w
        WHERE w.key IN {{workloads o.namespace}} AND {{selects wanted.value -> '$.matchLabels'; w.json; w.template}}
          AND NOT EXISTS (SELECT * FROM json_each(wanted.value, '$.matchExpressions') AS e
            WHERE e.value ->> 'operator' = 'In' AND NOT EXISTS (SELECT * FROM json_each(e.value, '$.values') AS v
              WHERE v.value = w.json ->> printf('%s.metadata.labels."%s"', w.template, e.value ->> 'key'))))),
    group_concat({{selector wanted.value}}, ' or '), NULL)
  FROM (SELECT DISTINCT peer FROM policy_rules AS r WHERE r.key = o.key AND direction = side.value)
    CROSS JOIN json_each(json_array(peer -> '$.podSelector')) AS wanted))) AS unmatched
WHERE o.key GLOB '/registry/networkpolicies/*' AND unmatched.value IS NOT NULL
  AND EXISTS (SELECT * FROM selector_matches AS m WHERE m.key = o.key)
  AND {{complete 'Pod'; o.namespace}} AND {{complete 'Deployment.apps'; o.namespace}}

UNION ALL
-- As above, this counts only if it holds for every peer of a direction.
SELECT 'unmatched-namespace' AS rule, o.key, 'allows no namespace' AS symptom,
  printf('It allows only connections %s namespaces with %s, and no namespace has such labels. ',
    iif(side.value = 'Ingress', 'from', 'to'), unmatched.value)
    || 'A namespaceSelector does not look at the labels of pods.' AS cause,
  '{}' AS suspects,
  'kubectl get namespaces --show-labels' AS command
FROM all_objects AS o CROSS JOIN json_each(o.json, '$.spec.policyTypes') AS side CROSS JOIN json_each(json_array((
  SELECT iif(min(wanted.value IS NOT NULL AND NOT EXISTS (SELECT * FROM live AS n
      WHERE n.key GLOB '/registry/namespaces/*' AND {{matches n.key; wanted.value}})),
    group_concat({{selector wanted.value}}, ' or '), NULL)
  FROM (SELECT DISTINCT peer FROM policy_rules AS r WHERE r.key = o.key AND direction = side.value)
    CROSS JOIN json_each(json_array(peer -> '$.namespaceSelector')) AS wanted))) AS unmatched
WHERE o.key GLOB '/registry/networkpolicies/*' AND unmatched.value IS NOT NULL
  AND EXISTS (SELECT * FROM selector_matches AS m WHERE m.key = o.key) AND {{complete 'Namespace'; '*'}}
  AND NOT EXISTS (SELECT * FROM label WHERE name = 'kuberow.dev/placeholder' AND key GLOB '/registry/namespaces/*')

UNION ALL
-- Many StatefulSets need no DNS names. A headless Service for their pods shows that this one does.
SELECT 'governing-service' AS rule, o.key, 'its pods have no DNS names' AS symptom,
  printf('Its serviceName is "%s", but its headless Service is %s, so names such as %s-0.%s do not resolve.',
    o.json ->> '$.spec.serviceName', headless.value, o.name, headless.value) AS cause,
  '{}' AS suspects,
  'kubectl get services' AS command
FROM all_objects AS o CROSS JOIN json_each(json_array(iif(o.key GLOB '/registry/statefulsets/*', (
  SELECT iif(max(s.name IS o.json ->> '$.spec.serviceName'), NULL, min(s.name)) FROM all_objects AS s
  WHERE {{within s.key; services/specs; o.namespace}} AND (s.name = o.json ->> '$.spec.serviceName'
    OR s.json ->> '$.spec.clusterIP' = 'None' AND s.json -> '$.spec.selector' <> '{}'
      AND {{selects s.json -> '$.spec.selector'; o.json; '$.spec.template'}})), NULL))) AS headless
WHERE headless.value IS NOT NULL AND {{complete 'Service'; o.namespace}}

UNION ALL
-- Policies add up, so a default-deny policy counts only for a pod that no other one allows anything.
SELECT 'no-egress' AS rule, o.key, 'blocks all egress' AS symptom,
  printf('It blocks all outgoing connections of pod/%s, including DNS.', isolated.value) AS cause,
  '{}' AS suspects,
  'kubectl describe networkpolicies' AS command
FROM all_objects AS o CROSS JOIN json_each(json_array(iif(o.key GLOB '/registry/networkpolicies/*'
  AND o.json -> '$.spec.policyTypes' GLOB '*Egress*' AND o.json -> '$.spec.egress[0]' IS NULL, (
    SELECT p.pod FROM selector_matches AS m CROSS JOIN policy_pods AS p ON p.key = m.pod_key
    WHERE m.key = o.key AND NOT EXISTS (SELECT * FROM json_each({{split egress_policies}}) AS name
      CROSS JOIN policy_rules AS r ON r.key = printf('/registry/networkpolicies/%s/%s', p.namespace, name.value)
      WHERE direction = 'Egress' AND r.rule)), NULL))) AS isolated
WHERE isolated.value IS NOT NULL AND {{complete 'NetworkPolicy.networking.k8s.io'; o.namespace}}

UNION ALL
-- While a pod is starting, more may follow.
SELECT 'impossible-budget' AS rule, key, 'allows no eviction' AS symptom,
  printf('It requires %d ready pods but selects only %d, so it would block the drain of a node.',
    json ->> '$.status.desiredHealthy', json ->> '$.status.expectedPods') AS cause,
  '{}' AS suspects,
  'kubectl describe pdb ' || name AS command
FROM all_objects
WHERE key GLOB '/registry/poddisruptionbudgets/*' AND json ->> '$.status.expectedPods' > 0
  AND json ->> '$.status.currentHealthy' = json ->> '$.status.expectedPods'
  AND json ->> '$.status.desiredHealthy' > json ->> '$.status.expectedPods';
