-- What selectors select. The cluster's view selector_matches knows only the pods that exist.

-- The pod selectors of Services, budgets and NetworkPolicies, and the selectors in the policies' rules.
CREATE TEMP TABLE kuberow_selectors AS
SELECT ref, k.namespace, 'own' AS role, selector FROM kuberow_keys AS k CROSS JOIN main.pod_selectors USING (key)
WHERE k.kind IN ('Service', 'PodDisruptionBudget', 'NetworkPolicy')
UNION
SELECT 'NetworkPolicy ' || namespace || '/' || policy, '', s.key, s.value FROM main.policy_rules, json_each(peer) AS s
WHERE s.key GLOB '*Selector';

-- Each condition of a selector, with matchLabels written as expressions.
CREATE TEMP TABLE kuberow_terms AS
SELECT selector, key AS label, 'In' AS operator, json_array(value) AS choices
FROM kuberow_selectors, json_each(selector, '$.matchLabels')
UNION
SELECT selector, value ->> 'key', value ->> 'operator', value -> 'values'
FROM kuberow_selectors, json_each(selector, '$.matchExpressions');

-- Each pod, pod template and namespace that an object selects. A deleted workload counts with its last template.
CREATE TEMP TABLE selector_targets AS
WITH candidate AS MATERIALIZED (
  SELECT ref, kind, namespace, name, coalesce(value -> '$.spec.template', value) -> '$.metadata.labels' AS labels
  FROM kuberow_keys AS k CROSS JOIN main.kv ON id = last_id
  WHERE kind IN ('Deployment', 'StatefulSet', 'DaemonSet', 'Job')
    OR kind IN ('Pod', 'Namespace') AND k.key IN (SELECT key FROM main.live))
SELECT s.ref, selector, c.ref AS target, kind AS target_kind, name AS target_name
FROM kuberow_selectors AS s JOIN candidate AS c USING (namespace)
WHERE role <> 'podSelector' AND NOT EXISTS (
  SELECT * FROM kuberow_terms WHERE selector = s.selector AND (operator IN ('In', 'Exists')) <> EXISTS (
    SELECT * FROM json_each(labels) AS l
    WHERE l.key = label AND (choices IS NULL OR l.value IN (SELECT value FROM json_each(choices)))));

-- The selectors that match a namespace as soon as it is created, when its name is its only label.
-- The names to try are those in the selector, and '' for any other.
CREATE TEMP TABLE kuberow_open_selectors AS
SELECT DISTINCT selector FROM (
  SELECT selector, '' AS name FROM kuberow_selectors
  UNION SELECT selector, value FROM kuberow_terms, json_each(choices)) AS tried
WHERE NOT EXISTS (SELECT * FROM main.live WHERE key = '/registry/namespaces/' || tried.name) AND NOT EXISTS (
  SELECT * FROM kuberow_terms WHERE selector = tried.selector AND (operator IN ('In', 'Exists')) <> (
    label = 'kubernetes.io/metadata.name' AND (choices IS NULL OR tried.name IN (SELECT value FROM json_each(choices)))));

-- Each peer and port that a NetworkPolicy allows for a pod, in a form that does not depend on how it was written.
CREATE TEMP TABLE policy_peers AS
SELECT target AS ref, policy, direction, rule, peer, protocol,
  iif(end_port > port, port || '-' || end_port, port) AS port,
  iif(peer -> 'namespaceSelector' IS NULL, iif(peer -> 'podSelector' IS NULL, NULL, namespace), (
    SELECT coalesce(group_concat(target_name, ',' ORDER BY target_name), '') FROM selector_targets
    WHERE ref = own.ref AND target_kind = 'Namespace' AND selector = peer -> 'namespaceSelector')) AS namespaces,
  (SELECT group_concat(label || ' ' || operator || coalesce(' ' || choices, ''), ',' ORDER BY label, operator, choices)
    FROM kuberow_terms WHERE selector = peer -> 'podSelector') AS pods,
  peer IS NULL AND rule IS NOT NULL
    OR EXISTS (SELECT * FROM kuberow_open_selectors WHERE selector = peer -> 'namespaceSelector') AS new_namespaces
FROM main.policy_rules JOIN selector_targets AS own ON ref = 'NetworkPolicy ' || namespace || '/' || policy
WHERE target_kind = 'Pod';
