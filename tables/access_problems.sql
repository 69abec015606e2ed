-- access_problems: one row per RoleBinding or service account that likely does not give pods the intended access.
-- request_problems has the requests that were in fact denied.
--
-- view: access_problems

CREATE VIEW access_problems AS
SELECT * FROM problem_columns
-- culprits: serviceaccounts, roles, clusterroles, rolebindings

UNION ALL
-- Clusters have many bindings that nothing uses, so one counts only if there is a pod with that service account.
SELECT 'binding' AS rule, b.key, 'grants nothing to the pods' AS symptom,
  iif(account.value = namespace,
    printf('It refers to %s/%s, which does not exist. The pods of serviceaccount/%s likely need that role.',
      lower(b.json ->> '$.roleRef.kind'), b.json ->> '$.roleRef.name', s.value ->> '$.name'),
    printf('It names serviceaccount/%s in the namespace %s, which has none. It likely means the one in %s.',
      s.value ->> '$.name', account.value, namespace)) AS cause,
  json_set(iif(account.value = namespace, json_object(b.key, '$.roleRef', role.value, '$.kind'),
      json_object(b.key, s.fullkey)),
    {{identity 'account', s.value ->> '$.name', 'namespace', account.value, 'role', b.json ->> '$.roleRef.name'}})
    AS suspects,
  'kubectl describe rolebinding ' || name AS command
FROM all_objects AS b, json_each(b.json, '$.subjects') AS s,
  json_each(json_array(coalesce(s.value ->> '$.namespace', namespace))) AS account,
  json_each(json_array(iif(b.json ->> '$.roleRef.kind' = 'Role', '/registry/roles/' || namespace,
    '/registry/clusterroles') || '/' || (b.json ->> '$.roleRef.name'))) AS role
WHERE b.key GLOB '/registry/rolebindings/*' AND s.value ->> '$.kind' = 'ServiceAccount'
  AND NOT EXISTS (SELECT * FROM live WHERE key = iif(account.value = b.namespace, role.value,
    printf('/registry/serviceaccounts/%s/%s', account.value, s.value ->> '$.name')))
  AND EXISTS (SELECT * FROM live AS pod CROSS JOIN kv USING (id)
    WHERE {{within pod.key; pods; b.namespace}}
      AND instr(kv.value, '"serviceAccountName":' || json_quote(s.value ->> '$.name')))
  AND iif(account.value = namespace, {{complete (b.json ->> '$.roleRef.kind') || '.' || api_group; namespace}},
    {{complete 'ServiceAccount'; account.value}})

UNION ALL
-- A binding for a missing account is often a leftover. It counts if a workload runs kubectl without any binding.
SELECT 'binding-account' AS rule, b.key, 'grants nothing to the pods' AS symptom,
  printf('It names serviceaccount/%s, which does not exist. It likely means serviceaccount/%s, with which %s runs '
    || 'kubectl, and which has no binding.', s.value ->> '$.name', account.value, workload) AS cause,
  json_set(json_object(b.key, s.fullkey, missing.value, '$.kind'),
    {{identity 'account', s.value ->> '$.name'}}) AS suspects,
  'kubectl describe rolebinding ' || b.name AS command
FROM all_objects AS b CROSS JOIN json_each(b.json, '$.subjects') AS s
  CROSS JOIN json_each(json_array(printf('/registry/serviceaccounts/%s/%s', b.namespace, s.value ->> '$.name')))
    AS missing ON NOT EXISTS (SELECT * FROM live WHERE key = missing.value)
  CROSS JOIN top_workloads AS w ON w.key IN {{workloads b.namespace}}
  CROSS JOIN json_each(json_array(coalesce(w.json ->> (template || '.spec.serviceAccountName'), 'default'))) AS account
WHERE b.key GLOB '/registry/rolebindings/*' AND s.value ->> '$.kind' = 'ServiceAccount'
  AND coalesce(s.value ->> '$.namespace', b.namespace) = b.namespace
  AND w.json -> (template || '.spec.containers') GLOB '*[ "]kubectl [a-z]*'
  AND w.json -> (template || '.spec') NOT LIKE '%kubeconfig%' AND w.json ->> '$.spec.replicas' IS NOT 0
  AND w.json ->> '$.status.completionTime' IS NULL AND w.json ->> '$.status.phase' IS NOT 'Succeeded'
  AND NOT EXISTS (SELECT * FROM role_subjects WHERE subject
    IN (printf('system:serviceaccount:%s:%s', b.namespace, account.value), 'system:serviceaccounts:' || b.namespace))
  AND {{waited b.created}} > 30 AND {{complete 'ServiceAccount'; b.namespace}}
  AND {{complete 'ClusterRoleBinding.rbac.authorization.k8s.io'; ''}}

UNION ALL
-- A role for an account is of no use to pods that have no token. This counts only if the token was turned off later.
SELECT 'no-token' AS rule, w.key, 'no credentials for the API' AS symptom,
  printf('serviceaccount/%s has a RoleBinding, so the pods likely use the API, but automountServiceAccountToken '
    || 'is false and they have no token.', account.name) AS cause,
  json_set(json_object(account.key, '$.automountServiceAccountToken',
      w.key, template || '.spec.automountServiceAccountToken'),
    {{identity 'account', account.name}}) AS suspects,
  'kubectl get serviceaccount ' || account.name || ' -o yaml' AS command
FROM top_workloads AS w CROSS JOIN all_objects AS account
  ON account.key = printf('/registry/serviceaccounts/%s/%s', w.namespace,
    w.json ->> (template || '.spec.serviceAccountName'))
WHERE coalesce(w.json ->> (template || '.spec.automountServiceAccountToken'),
    account.json ->> '$.automountServiceAccountToken') = 0
  AND (SELECT json NOT GLOB '*serviceAccountToken*'
    FROM workload_pods AS p CROSS JOIN all_objects AS o ON o.key = pod_key WHERE p.key = w.key)
  AND 2 = (SELECT count(DISTINCT key) FROM kv
    WHERE key IN (w.key, account.key) AND value NOT GLOB '*"automountServiceAccountToken":false*')
  AND EXISTS (SELECT * FROM role_subjects
    WHERE {{within key; rolebindings; w.namespace}}
      AND subject = printf('system:serviceaccount:%s:%s', w.namespace, account.name));
