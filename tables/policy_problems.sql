-- Rules for NetworkPolicies. They assume that the cluster's network enforces them.
--
-- view: policy_problems

-- policy_suspects: one row per pod and direction, with the policies that select the pod or once did.
-- Policies only add permissions, so the creation of one blocks nothing if the pod was already isolated.
CREATE VIEW policy_suspects AS
SELECT pod.key, -- the pod's key
  direction.value AS direction, -- Ingress or Egress
  (SELECT json_group_object(old.key, '$.spec') FROM kv AS old
    WHERE {{within old.key; networkpolicies; pod.namespace}} AND json_valid(old.value)
      AND instr(old.value -> '$.spec.policyTypes', direction.value)
      AND {{matches pod.key; old.value -> '$.spec.podSelector'}}
      AND (old.id NOT IN (SELECT id FROM live WHERE key = old.key) OR old.version > 1 OR NOT EXISTS (
        SELECT * FROM live AS l CROSS JOIN kv AS earlier USING (id)
        WHERE {{within l.key; networkpolicies; pod.namespace}} AND earlier.mod_revision < old.mod_revision
          AND json_valid(earlier.value) AND instr(earlier.value -> '$.spec.policyTypes', direction.value)
          AND {{matches pod.key; earlier.value -> '$.spec.podSelector'}})))
    AS suspects -- JSON that maps their keys to $.spec
FROM live AS pod, json_each('["Ingress", "Egress"]') AS direction;

-- policy_problems: one row per NetworkPolicy that selects nothing, and per kind of traffic that policies block.
CREATE VIEW policy_problems AS
SELECT * FROM problem_columns
-- needs: networkpolicies
-- culprits: networkpolicies

UNION ALL
-- DNS runs in kube-system on UDP port 53. Allowing no egress at all is taken as intended, unless the policy is for
-- the whole namespace and the pods are given a URL.
SELECT 'blocked-dns' AS rule, w.key, 'cannot resolve names' AS symptom,
  printf('networkpolicy/%s limits the egress of the pods, and no rule allows DNS (UDP port 53 in kube-system).',
    egress_policies) AS cause,
  json_set((SELECT json_set(suspects, printf('$."%s"', w.key), template || '.metadata.labels') FROM policy_suspects
    WHERE key = p.key AND direction = 'Egress'),
    {{identity 'direction', 'egress'}}) AS suspects,
  'kubectl describe networkpolicies' AS command
FROM top_workloads AS w CROSS JOIN policy_pods AS p ON p.key = (SELECT pod_key FROM workload_pods WHERE key = w.key)
WHERE EXISTS (SELECT * FROM live WHERE {{within key; networkpolicies; w.namespace}})
  AND egress_policies IS NOT NULL AND w.namespace <> 'kube-system' AND (
    SELECT max(r.rule IS NOT NULL OR pod_selector = '' AND w.json -> (template || '.spec.containers') GLOB '*://[a-z]*'
      AND w.json -> (template || '.spec.containers') NOT GLOB '*://localhost*') AND NOT max(r.rule IS NOT NULL
      AND coalesce(protocol = 'UDP' AND (typeof(port) <> 'integer' OR 53 BETWEEN port AND coalesce(end_port, port)), 1)
      AND (peer IS NULL OR peer GLOB '*ipBlock*' OR peer GLOB '*namespaceSelector*'
        AND (NOT {{complete 'Namespace'; ''}}
          OR {{matches '/registry/namespaces/kube-system'; peer -> '$.namespaceSelector'}})))
    FROM json_each({{split egress_policies}}) AS name
      CROSS JOIN policy_rules AS r ON r.key = printf('/registry/networkpolicies/%s/%s', p.namespace, name.value)
    WHERE direction = 'Egress')
  AND {{complete 'NetworkPolicy.networking.k8s.io'; w.namespace}}

UNION ALL
SELECT 'selects-nothing' AS rule, key, 'no effect' AS symptom,
  printf('It selects pods with %s, and no pod or workload has such labels.', {{selector selector}}) AS cause,
  json_set(json_object(key, '$.' || field), {{identity 'field', field}}) AS suspects,
  'kubectl get pods --show-labels' AS command
FROM unused_selectors
WHERE kind = 'NetworkPolicy'

UNION ALL
-- estimates: for the rules from here on, kuberow diagnose asks the network model instead, where that has a verdict.
-- The proxy of an Ingress or Gateway runs in another namespace, which a podSelector alone cannot allow.
SELECT 'blocked-proxy' AS rule, b.key, 'requests time out' AS symptom,
  printf('networkpolicy/%s isolates the pods of service/%s. No rule allows other namespaces, so likely the %s '
    || 'controller cannot connect.', ingress_policies, service, iif(kind = 'Ingress', kind, 'Gateway')) AS cause,
  json_set((SELECT suspects FROM policy_suspects WHERE key = p.key AND direction = 'Ingress'),
    {{identity 'service', service}}) AS suspects,
  'kubectl describe networkpolicies' AS command
FROM route_backends AS b
  CROSS JOIN policy_pods AS p ON p.key = (SELECT pod_key FROM service_samples WHERE key = service_key)
WHERE ingress_policies IS NOT NULL AND {{complete 'NetworkPolicy.networking.k8s.io'; p.namespace}} AND NOT EXISTS (
  SELECT * FROM json_each({{split ingress_policies}}) AS name
    CROSS JOIN policy_rules AS r ON r.key = printf('/registry/networkpolicies/%s/%s', p.namespace, name.value)
  WHERE direction = 'Ingress' AND r.rule AND (peer IS NULL OR peer GLOB '*namespaceSelector*' OR peer GLOB '*ipBlock*'))

UNION ALL
-- A workload's settings name a Service, and policy_connections does not allow that connection.
SELECT 'blocked-connection' AS rule, c.key, 'cannot reach ' || address AS symptom,
  printf('The pods likely need service/%s, but no %s rule of networkpolicy/%s lets them connect to port %d of its '
    || 'pods.', c.service, verdict.value ->> '$.side', verdict.value ->> ('$.' || (verdict.value ->> '$.side')),
    target.value) AS cause,
  json_set((SELECT json_set(suspects, printf('$."%s"', c.key), template || '.metadata.labels') FROM policy_suspects
    WHERE key = iif(verdict.value ->> '$.side' = 'egress', client.value, server.value)
      AND direction LIKE verdict.value ->> '$.side'),
    {{identity 'service', c.service, 'port', target.value, 'direction', verdict.value ->> '$.side'}}) AS suspects,
  printf('kuberow trace %s %s:%d', workload, {{upto address; ':'}}, p.port) AS command
FROM workload_connections AS c
  CROSS JOIN json_each(json_array((SELECT pod_key FROM workload_pods WHERE key = c.key))) AS client
  CROSS JOIN json_each(json_array((SELECT pod_key FROM service_samples WHERE key = service_key))) AS server
  CROSS JOIN service_ports AS p ON p.key = service_key AND p.port = coalesce(c.port, p.port) AND p.protocol = 'TCP'
    AND (c.port OR p.field GLOB '*[[]0]')
  CROSS JOIN json_each(json_array(coalesce((SELECT port FROM container_ports
    WHERE key = server.value AND port_name = target_port), target_port))) AS target
  CROSS JOIN json_each(json_array(json((
    -- With only the keys in WHERE, the search ends at the pair's row, and does not try the other verdicts.
    SELECT iif(NOT allowed OR ports <> 'all' AND NOT EXISTS (SELECT * FROM json_each({{split ports}})
        WHERE value GLOB '*/TCP' AND target.value BETWEEN value + 0 AND {{after value; -}} + 0),
      json_object('side', coalesce(blocked_by, iif(ingress_policy IS NULL, 'egress', 'ingress')),
        'egress', egress_policy, 'ingress', ingress_policy), NULL)
    FROM policy_connections WHERE from_key = client.value AND to_key = server.value)))) AS verdict
WHERE EXISTS (SELECT * FROM live WHERE key GLOB '/registry/networkpolicies/*')
  AND typeof(target.value) = 'integer' AND verdict.value IS NOT NULL;

-- unused_selectors: one row per NetworkPolicy or PodDisruptionBudget whose labels match no pod and no pod template.
CREATE VIEW unused_selectors AS
SELECT kind, field, selector, key
FROM pod_selectors AS s
WHERE (key GLOB '/registry/networkpolicies/*' OR key GLOB '/registry/poddisruptionbudgets/*')
  AND selector -> '$.matchLabels' <> '{}' AND NOT EXISTS (SELECT * FROM selector_matches AS m WHERE m.key = s.key)
  AND NOT EXISTS (SELECT * FROM top_workloads AS w
    WHERE w.key IN {{workloads s.namespace}}
      AND {{selects selector -> '$.matchLabels'; w.json; w.template}})
  AND (SELECT {{applied created}} FROM all_objects WHERE key = s.key)
  AND {{complete 'Pod'; namespace}} AND {{complete 'Deployment.apps'; namespace}};
