-- Views of label selectors. They follow the pattern that all_objects.sql describes.
--
-- view: selector_matches

-- pod_selectors: one row per Service, workload, PodDisruptionBudget or NetworkPolicy that selects pods by label.
-- A Service or budget without a selector selects no pod, and has no row.
CREATE VIEW pod_selectors AS
SELECT kind, -- Service, Deployment, PodDisruptionBudget and so on
  namespace, -- the namespace of the object, and of the pods that it selects
  name, -- the object's name
  iif(kind = 'NetworkPolicy', 'spec.podSelector', 'spec.selector') AS field, -- the selector's path
  CASE
    WHEN kind = 'NetworkPolicy' THEN coalesce(json -> '$.spec.podSelector', '{}')
    WHEN api_group <> '' THEN json -> '$.spec.selector'
    WHEN json ->> '$.spec.type' IS NOT 'ExternalName'
      THEN '{"matchLabels":' || nullif(json -> '$.spec.selector', '{}') || '}'
  END AS selector, -- JSON with matchLabels and matchExpressions, for a Service too; {} selects every pod
  key -- the object's key
FROM all_objects
WHERE api_group IN ('', 'apps', 'batch', 'policy', 'networking.k8s.io') AND resource IN ('services',
    'replicationcontrollers', 'deployments', 'replicasets', 'statefulsets', 'daemonsets', 'jobs',
    'poddisruptionbudgets', 'networkpolicies')
  AND selector IS NOT NULL;

-- selector_matches: one row per selector in pod_selectors and pod that it matches, whether or not the pod is ready.
CREATE VIEW selector_matches AS
SELECT kind, namespace, name,
  substr(p.value, length('/registry/pods//' || namespace) + 1) AS pod, -- the pod's name
  s.key, -- the key of the object that has the selector
  p.value AS pod_key -- the pod's key
FROM pod_selectors AS s, {{candidates selector}} AS p
WHERE {{matches p.value; selector}};
