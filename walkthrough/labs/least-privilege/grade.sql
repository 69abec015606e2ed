-- 13 points for access, 3 for hardening and 4 for breaking nothing. The view rbac_permissions knows only the present,
-- so this query derives permissions from every version of the roles and bindings.
WITH
app AS (SELECT value AS app, 'Deployment studio/' || value AS workload
  FROM json_each('["deployer","monitor","website"]')),
pod AS MATERIALIZED (
  SELECT *, json ->> '$.spec.serviceAccountName' AS account, instr(json, '"serviceAccountToken":') > 0 AS has_token
  FROM app JOIN pod_versions USING (workload) WHERE NOT terminating
),
need(app, scope, verb, api_group, resource, object) AS (VALUES
  ('deployer', 'studio', 'get', '', 'configmaps', 'rollplan'),
  ('deployer', 'studio', 'get', 'apps', 'deployments', 'website'),
  ('deployer', 'studio', 'patch', 'apps', 'deployments/scale', 'website'),
  ('monitor', '*', 'list', '', 'nodes', NULL),
  ('monitor', 'studio', 'list', '', 'pods', NULL),
  ('monitor', 'depot', 'list', '', 'pods', NULL)
),

binding AS MATERIALIZED (
  SELECT account, name, iif(namespace = '', '*', namespace) AS scope, since, until, is_current, in_lab,
    iif(b.json ->> '$.roleRef.kind' = 'Role', 'Role ' || namespace || '/', 'ClusterRole ')
      || (b.json ->> '$.roleRef.name') AS role
  FROM object_versions AS b, json_each(b.json, '$.subjects') AS s, (SELECT DISTINCT account FROM pod)
  WHERE kind GLOB '*RoleBinding' AND CASE s.value ->> 'kind'
    WHEN 'ServiceAccount' THEN s.value ->> 'name' = account AND coalesce(s.value ->> 'namespace', namespace) = 'studio'
    WHEN 'User' THEN s.value ->> 'name' = 'system:serviceaccount:studio:' || account
    ELSE s.value ->> 'name' IN ('system:serviceaccounts:studio', 'system:serviceaccounts', 'system:authenticated') END
),
-- The built-in bindings are left out while they and their roles are unchanged.
permission AS MATERIALIZED (
  SELECT account, b.name AS binding, scope, verb.value AS verb, api.value AS api_group, target.value AS resource,
    only.value AS object, max(b.since, r.since) AS since, min(b.until, r.until) AS until,
    b.is_current AND r.is_current AS is_current
  FROM binding AS b CROSS JOIN object_versions AS r ON ref = role AND (at_start OR r.in_lab),
    json_each(r.json, '$.rules') AS rule, json_each(rule.value, '$.verbs') AS verb
  LEFT JOIN json_each(rule.value, '$.apiGroups') AS api LEFT JOIN json_each(rule.value, '$.resources') AS target
  LEFT JOIN json_each(rule.value, '$.resourceNames') AS only
  WHERE b.name NOT GLOB 'system:*' OR b.in_lab OR r.in_lab
),
-- The periods in which an account could make a request.
allowed AS MATERIALIZED (
  SELECT n.*, account, since, until, is_current,
    '*' NOT IN (p.verb, p.api_group) AND p.resource = n.resource AS explicit
  FROM need AS n JOIN permission AS p ON p.scope IN (n.scope, '*') AND p.verb IN (n.verb, '*')
    AND p.api_group IN (n.api_group, '*') AND (p.object IS NULL OR p.object = n.object)
    AND p.resource IN (n.resource, '*', replace(n.resource, 'deployments/', '*/'))
),

-- The current pods of each application. An unfinished rollout would hide a template that does not work.
present AS MATERIALIZED (
  SELECT app, min(account) AS account, max(has_token) AS has_token,
    min(instr(pod.json -> '$.spec.imagePullSecrets', '"registry-login"') > 0 IS TRUE) AS pulls,
    CASE WHEN min(pod.ready) IS NOT 1 THEN app || ' is not ready'
      WHEN status -> 'updatedReplicas' IS NOT status -> 'replicas' THEN 'the rollout of ' || app || ' is unfinished'
      ELSE (SELECT fault FROM template_drift AS t WHERE t.workload = app.workload)
    END AS unready
  FROM app LEFT JOIN (SELECT * FROM pod WHERE is_current) AS pod USING (app)
  LEFT JOIN lab_objects AS d ON d.ref = app.workload GROUP BY app
),
-- Admission takes from the service account what a template leaves out.
next_pod AS MATERIALIZED (
  SELECT app, d.spec -> '$.template.spec' AS template, a.json AS defaults
  FROM app CROSS JOIN lab_objects AS d ON d.ref = workload CROSS JOIN lab_objects AS a
  WHERE a.ref = 'ServiceAccount studio/' || coalesce(template ->> 'serviceAccountName', 'default')
),
client AS MATERIALIZED (
  SELECT app, account, pulls, coalesce(unready, CASE
      WHEN account = 'default' OR sharers > 1 THEN 'it uses the shared account ' || account
      WHEN NOT has_token OR NOT EXISTS (SELECT * FROM live WHERE key = '/registry/serviceaccounts/studio/' || account)
        THEN 'it has no valid token' END,
    (SELECT printf('no rule without wildcards lets it %s %s', verb, resource) FROM need AS n
      WHERE n.app = c.app AND (scope, resource) NOT IN (
        SELECT scope, resource FROM allowed WHERE account = c.account AND is_current AND explicit))) AS fault
  FROM (SELECT *, count(*) OVER (PARTITION BY account) AS sharers FROM present) AS c WHERE app <> 'website'
),
-- A RoleBinding cannot grant access to nodes, so such a rule is harmless.
excess AS MATERIALIZED (
  SELECT app, account, printf('the binding %s lets it %s %s in %s', binding, verb,
    coalesce(resource || '/' || object, 'any ' || resource, 'URLs'), replace(scope, '*', 'the whole cluster')) AS fault
  FROM app, permission AS p WHERE is_current AND NOT (resource IS 'nodes' AND scope <> '*') AND NOT EXISTS (
    SELECT * FROM need AS n WHERE (n.app, n.scope, n.verb, n.api_group, n.resource, n.object)
      IS (app.app, p.scope, p.verb, p.api_group, p.resource, p.object))
),
leftover AS MATERIALIZED (SELECT min(fault) AS fault FROM excess WHERE account = 'default'),

-- A container's settings override the pod's.
container AS (
  SELECT app, json_patch(coalesce(pod.json -> '$.spec.securityContext', '{}'),
    coalesce(c.json -> '$.securityContext', '{}')) AS context
  FROM pod CROSS JOIN container_specs AS c USING (key) WHERE is_current
),
-- Values that the standard forbids wherever they appear, even if a container overrides them.
forbidden AS (
  SELECT app || CASE
    WHEN f.key IN ('runAsUser', 'runAsNonRoot') AND atom = 0 THEN ' may run as root'
    WHEN f.key IN ('seccompProfile', 'appArmorProfile') THEN iif(value ->> 'type' = 'Unconfined',
      ' has an unconfined ' || f.key, NULL)
    WHEN f.key IN ('hostPort', 'hostNetwork', 'hostPID', 'hostIPC', 'host') THEN ' sets ' || f.key
    WHEN f.key = 'procMount' AND atom <> 'Default' THEN ' unmasks /proc'
    WHEN path GLOB '$.volumes[[]*]' AND path NOT GLOB '*].*' AND f.key NOT IN ('name', 'configMap', 'csi',
      'downwardAPI', 'emptyDir', 'ephemeral', 'image', 'persistentVolumeClaim', 'projected', 'secret')
      THEN ' has a volume of the type ' || f.key
    WHEN path GLOB '*.seLinuxOptions' AND (f.key IN ('user', 'role') OR f.key = 'type'
      AND atom NOT IN ('container_t', 'container_init_t', 'container_kvm_t', 'container_engine_t'))
      THEN ' sets a forbidden SELinux ' || f.key
    WHEN fullkey GLOB '$.securityContext.sysctls*.name' AND atom NOT IN (
      'kernel.shm_rmid_forced', 'net.ipv4.ip_local_port_range', 'net.ipv4.tcp_syncookies',
      'net.ipv4.ping_group_range', 'net.ipv4.ip_unprivileged_port_start', 'net.ipv4.ip_local_reserved_ports',
      'net.ipv4.tcp_keepalive_time', 'net.ipv4.tcp_fin_timeout', 'net.ipv4.tcp_keepalive_intvl',
      'net.ipv4.tcp_keepalive_probes', 'net.ipv4.tcp_rmem', 'net.ipv4.tcp_wmem',
      'net.ipv4.tcp_slow_start_after_idle', 'net.ipv4.tcp_notsent_lowat')
      THEN ' sets the unsafe sysctl ' || atom END AS fault
  FROM pod, json_tree(pod.json -> '$.spec') AS f WHERE is_current
),
violation AS MATERIALIZED (
  SELECT coalesce((SELECT min(unready) FROM present), (SELECT min(fault) FROM forbidden), min(app || CASE
    WHEN context ->> 'runAsNonRoot' IS NOT 1 THEN ' may run as root'
    WHEN context ->> 'allowPrivilegeEscalation' IS NOT 0 THEN ' allows privilege escalation'
    WHEN 'ALL' NOT IN (SELECT value FROM json_each(context, '$.capabilities.drop'))
      OR context -> '$.capabilities.add' <> '["NET_BIND_SERVICE"]' THEN ' has capabilities'
    WHEN context -> 'seccompProfile' IS NULL THEN ' is not confined by seccomp'
    END)) AS fault
  FROM container
),

moment AS MATERIALIZED (SELECT since AS revision FROM object_versions WHERE in_lab AND kind <> 'Lease'),
result(criterion, points, fault, hint) AS (
  SELECT app || ' has its own account', 2, fault,
    'What does /app/work print? Which verb, API group and resource does each path stand for?'
  FROM app CROSS JOIN client USING (app)
  UNION ALL SELECT app || ' can do nothing else', 2,
    coalesce(fault, (SELECT fault FROM excess AS e WHERE e.app = client.app AND e.account = client.account)),
    iif(fault IS NULL, 'Does it need that? A rule grants each of its verbs on each of its resources and names.',
      'This counts once its own account works.')
  FROM app CROSS JOIN client USING (app)
  UNION ALL SELECT 'the shared account has no permissions', 2, coalesce(fault, iif(EXISTS (
      SELECT * FROM role_subjects WHERE (subject, subject_kind, namespace, role_kind, role)
        = ('olga', 'User', 'depot', 'ClusterRole', 'edit')), NULL, 'olga lost her role')),
    'Which groups is a service account in? Who else is in those bindings?' FROM leftover
  UNION ALL SELECT 'website has no token', 1, coalesce(unready, iif(has_token, 'a pod has a token volume', NULL),
      (SELECT 'its next pod would get one' FROM next_pod WHERE app = 'website'
        AND coalesce(template ->> 'automountServiceAccountToken', defaults ->> 'automountServiceAccountToken', 1))),
    'Which field stops the automatic mount? Does it affect existing pods?' FROM present WHERE app = 'website'
  UNION ALL SELECT 'the new accounts can pull images', 1,
    min(app || CASE WHEN account = 'default' THEN ' has no new account' WHEN NOT pulls THEN ' has no pull Secret'
      WHEN app NOT IN (SELECT app FROM next_pod
        WHERE instr(coalesce(template -> 'imagePullSecrets', defaults -> 'imagePullSecrets'), '"registry-login"'))
      THEN ' would have no pull Secret in its next pod'
      WHEN (SELECT unchanged FROM lab_objects WHERE ref = 'Secret studio/registry-login') IS NOT 1
      THEN ' names a pull Secret that was changed or deleted' END),
    'apps.yaml names no pull Secret. Where did the original pods get it, and when?' FROM present WHERE app <> 'website'
  UNION ALL SELECT 'the on-call team can read logs', 1, coalesce(
      (SELECT iif(count(*), NULL, 'the team lost its binding') FROM role_subjects
        WHERE (subject, subject_kind, namespace, role) = ('on-call', 'Group', '*', 'on-call')),
      (SELECT 'you changed ' || v.name FROM object_versions AS v LEFT JOIN lab_objects AS o USING (ref)
        WHERE ref IN ('ClusterRole on-call', 'ClusterRole on-call-pods') AND at_start
          AND coalesce(v.json -> 'aggregationRule', v.json -> 'rules')
            IS NOT coalesce(o.json -> 'aggregationRule', o.json -> 'rules')),
      (SELECT 'it allows: ' || nullif(coalesce(group_concat(rule, ', '), ''), 'get pods, get pods/log, list pods')
        FROM (SELECT DISTINCT trim(printf('%s %s %s %s', verb, resource, api_group, resource_name)) AS rule
          FROM role_rules WHERE key = '/registry/clusterroles/on-call' ORDER BY 1))),
    'Which ClusterRoles does its aggregationRule select? Which subresource serves logs?'
  UNION ALL SELECT 'the pods are restricted', 2, fault,
    'What does kubectl warn about once the namespace has the warn label? What do the events report?' FROM violation
  UNION ALL SELECT 'the namespace enforces the standard', 1, CASE
      WHEN json ->> '$.metadata.labels."pod-security.kubernetes.io/enforce"' IS NOT 'restricted' THEN 'it does not'
      WHEN json ->> '$.metadata.labels."pod-security.kubernetes.io/enforce-version"' NOT IN ('latest', 'v1.37', 'v1.38')
        THEN 'it pins another version' ELSE fault END,
    iif(fault IS NULL, 'Which mode rejects pods?', 'This counts once the pods meet the standard.')
  FROM violation LEFT JOIN lab_objects ON ref = 'Namespace studio'
),
care(criterion, points, fault, hint) AS (
  SELECT 'no request would have been denied', 3, (
      SELECT printf('%s could not %s %s at revision %d', name, verb, resource, revision)
      FROM moment JOIN pod ON ready AND revision BETWEEN since AND until JOIN need USING (app)
      WHERE NOT has_token OR (scope, resource) NOT IN (SELECT scope, resource FROM allowed
          WHERE account = pod.account AND revision BETWEEN since AND until)
        OR NOT EXISTS (SELECT * FROM object_versions
          WHERE ref = 'ServiceAccount studio/' || account AND json IS NOT NULL AND revision BETWEEN since AND until)
      ORDER BY revision LIMIT 1),
    'In which order must you grant, switch and revoke? `kubectl auth can-i` tests an account that no pod uses yet.'
  UNION ALL SELECT 'every Deployment stayed available', 1, (
      SELECT app || ' had no ready pod at revision ' || min(revision)
      FROM app JOIN ready_counts USING (workload) WHERE ready_pods = 0),
    'What replaces a pod without deleting it first?'
)
SELECT criterion, points, fault IS NULL AS passed, coalesce(fault, '') AS seen, hint FROM result
UNION ALL SELECT criterion, points, done AND fault IS NULL, coalesce(fault, ''),
  iif(fault IS NULL, 'This counts once both have their own account, and default has no permissions.', hint)
FROM care, (SELECT fault IS NULL AND (SELECT count(fault) FROM client) = 0 AS done FROM leftover);
