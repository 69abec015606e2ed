-- Views of role-based access control. They follow the pattern that all_objects.sql describes.
--
-- view: rbac_permissions

-- role_rules: one row per verb and resource in a Role or ClusterRole, whether or not the role is bound.
CREATE VIEW role_rules AS
SELECT kind AS role_kind, -- Role or ClusterRole
  namespace, -- the Role's namespace; '' for a ClusterRole
  name AS role, -- the role's name
  verb.value AS verb, -- such as get; * for all verbs
  api.value AS api_group, -- '' for the core group, * for all groups, NULL for a URL
  target.value AS resource, -- such as pods or pods/log; * for all resources, NULL for a URL
  only.value AS resource_name, -- the one object that the rule covers; NULL for all objects
  url.value AS url, -- a path outside the resource API, such as /healthz or /api/*
  o.key -- the role's key
FROM all_objects AS o, json_each(o.json -> '$.rules') AS rule, json_each(rule.value -> '$.verbs') AS verb
LEFT JOIN json_each(rule.value -> '$.apiGroups') AS api
LEFT JOIN json_each(rule.value -> '$.resources') AS target
LEFT JOIN json_each(rule.value -> '$.nonResourceURLs') AS url
LEFT JOIN json_each(rule.value -> '$.resourceNames') AS only
WHERE o.api_group = 'rbac.authorization.k8s.io' AND o.resource GLOB '*roles';

-- role_subjects: one row per user, group or service account in a RoleBinding or ClusterRoleBinding.
CREATE VIEW role_subjects AS
SELECT
  iif(value ->> '$.kind' = 'ServiceAccount',
    'system:serviceaccount:' || coalesce(value ->> '$.namespace', namespace) || ':', '') || (value ->> '$.name')
    AS subject, -- the user or group; a service account is system:serviceaccount:NAMESPACE:NAME
  value ->> '$.kind' AS subject_kind, -- User, Group or ServiceAccount
  iif(namespace = '', '*', namespace) AS namespace, -- where the binding applies; * for the whole cluster
  kind AS binding_kind, -- RoleBinding or ClusterRoleBinding
  name AS binding, -- the binding's name
  o.json ->> '$.roleRef.kind' AS role_kind, -- Role or ClusterRole
  o.json ->> '$.roleRef.name' AS role, -- the role's name
  o.key -- the binding's key
FROM all_objects AS o, json_each(o.json -> '$.subjects')
WHERE api_group = 'rbac.authorization.k8s.io' AND resource GLOB '*bindings';

-- rbac_permissions: one row per verb and resource that a binding grants to a subject.
-- Wildcards and groups are not expanded, so ask for verb IN ('get', '*'), and for the subject's groups too.
CREATE VIEW rbac_permissions AS
SELECT subject, subject_kind, s.namespace, verb, api_group, resource, resource_name, url, binding_kind, binding,
  s.role_kind, s.role, s.key
FROM role_subjects AS s CROSS JOIN role_rules AS r
  ON r.key = iif(s.role_kind = 'Role', '/registry/roles/' || s.namespace, '/registry/clusterroles') || '/' || s.role
-- Only a ClusterRoleBinding can grant a URL.
WHERE url IS NULL OR s.namespace = '*';
