-- One permission with which the user ?1 could write a status or gain more rights, if the cluster grants any.
WITH RECURSIVE
permission AS MATERIALIZED (SELECT * FROM rbac_permissions WHERE resource IS NOT NULL),
-- A subject that can run code in a namespace, or get its tokens, can act as each of its service accounts.
takeover AS (
  SELECT DISTINCT subject, namespace FROM permission
  WHERE resource IN ('*', 'secrets', 'pods/exec', 'pods/attach')
    OR verb IN ('*', 'create', 'update', 'patch', 'impersonate') AND resource IN (
      'serviceaccounts', 'serviceaccounts/token', 'pods', 'pods/ephemeralcontainers', 'replicationcontrollers',
      'replicasets', 'deployments', 'statefulsets', 'daemonsets', 'jobs', 'cronjobs')
),
identity (subject) AS (
  VALUES (?1), ('system:authenticated'), ('system:anonymous'), ('system:unauthenticated')
  UNION
  SELECT other.subject
  FROM identity JOIN takeover USING (subject), (SELECT DISTINCT subject FROM permission) AS other
  -- The namespace of a ClusterRoleBinding's permissions is *, which GLOB matches with any.
  WHERE other.subject GLOB 'system:serviceaccount:' || takeover.namespace || ':*'
    OR other.subject GLOB 'system:serviceaccounts:' || takeover.namespace
    OR other.subject = 'system:serviceaccounts'
)
SELECT subject, verb, resource, binding_kind || ' ' || binding AS binding
FROM identity JOIN permission USING (subject)
WHERE verb IN ('*', 'update', 'patch') AND (resource = '*' OR resource GLOB '*/status')
  OR verb IN ('*', 'bind', 'escalate') AND resource IN ('*', 'roles', 'clusterroles')
  -- The remaining resources have no namespace, so only a ClusterRoleBinding grants them.
  OR namespace = '*' AND (
    (verb = '*' OR verb GLOB 'impersonate*') AND resource IN ('*', 'users', 'groups', 'nodes')
    OR verb IN ('*', 'approve', 'sign') AND resource IN ('*', 'signers')
    OR verb IN ('*', 'create') AND resource IN ('*', 'nodes') -- a new Node keeps its status
    OR resource = 'nodes/proxy'
    OR verb IN ('*', 'create', 'update', 'patch')
      AND resource IN ('mutatingwebhookconfigurations', 'mutatingadmissionpolicies', 'apiservices'))
-- The lab's own binding explains more than a built-in one that it leads to.
ORDER BY subject <> ?1, permission.binding GLOB 'system:*', subject, resource, verb
LIMIT 1;
