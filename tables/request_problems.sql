-- request_problems: one row per service account and permission that it was denied in the last ten minutes and lacks.
-- It is empty unless the server runs with --record-requests.
--
-- view: request_problems

CREATE VIEW request_problems AS
SELECT * FROM problem_columns
-- applies to: serviceaccounts
-- culprits: serviceaccounts, roles, clusterroles, rolebindings, clusterrolebindings

UNION ALL
SELECT 'denied' AS rule, account.key, 'API requests are denied' AS symptom,
  printf('No role lets it %s, and the API server has denied that. A role or binding is likely incomplete.',
    denied.value) AS cause,
  -- The suspects are the bindings that name the account or once did, and their roles.
  json_set((SELECT json_group_object(iif(part.key, iif(old.value ->> '$.roleRef.kind' = 'Role',
      '/registry/roles/' || (old.value ->> '$.metadata.namespace'), '/registry/clusterroles')
      || '/' || (old.value ->> '$.roleRef.name'), old.key), part.value)
    FROM kv AS old, json_each('["$.subjects", "$.rules"]') AS part
    WHERE (old.key GLOB '/registry/rolebindings/*' OR old.key GLOB '/registry/clusterrolebindings/*')
      AND instr(old.value, printf('"name":"%s","namespace":"%s"}', account.name, account.namespace))),
    {{identity 'request', denied.value}}) AS suspects,
  'kubectl auth can-i --list --as ' || user.value AS command
FROM live AS account, json_each(json_array(printf('system:serviceaccount:%s:%s', namespace, name))) AS user,
  json_each(iif(user.value IN (SELECT user FROM api_request WHERE denied), (
    SELECT json_group_array(trim(printf('%s %s%s%s%s', verb, resource, '.' || nullif(api_group, ''),
      '/' || nullif(name, ''), ' in the namespace ' || nullif(namespace, ''))))
    FROM (SELECT DISTINCT verb, api_group, resource, namespace, name, user_groups FROM api_request AS r
      WHERE r.user = user.value AND r.denied AND resource <> ''
        AND r.at / 1e9 > (SELECT now FROM observed_clock) - 600) AS r
    WHERE NOT EXISTS (SELECT * FROM rbac_permissions AS p
      WHERE (subject = user.value OR instr(user_groups, json_quote(subject)))
        AND r.verb GLOB p.verb AND r.api_group GLOB p.api_group AND r.resource GLOB p.resource
        AND r.namespace GLOB p.namespace AND coalesce(p.resource_name, r.name) = r.name)), NULL)) AS denied
WHERE account.key GLOB '/registry/serviceaccounts/*';
