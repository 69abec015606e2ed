-- Views of NetworkPolicies. They follow the pattern that all_objects.sql describes, and a property test compares
-- them with kuberow trace.
--
-- view: policy_connections

-- policy_rules: one row per peer and port in a rule of a NetworkPolicy.
-- A direction without rules allows nothing, and has one row whose rule is NULL.
CREATE VIEW policy_rules AS
SELECT namespace, -- the policy's namespace
  name AS policy, -- the policy's name
  coalesce({{selector o.json -> '$.spec.podSelector'}}, '') AS pod_selector, -- the pods that it isolates; '' for all
  direction.value AS direction, -- Ingress or Egress
  rule.key + 1 AS rule, -- the rule's position, from 1; NULL if the direction has no rules
  peer.value AS peer, -- the selectors or ipBlock that the rule allows, as JSON; NULL for any peer
  port.value ->> '$.protocol' AS protocol, -- TCP, UDP or SCTP; NULL for all
  port.value ->> '$.port' AS port, -- a port's number or name; NULL for all
  port.value ->> '$.endPort' AS end_port, -- the last port of a range
  o.key -- the policy's key
FROM all_objects AS o, json_each(o.json -> '$.spec.policyTypes') AS direction
LEFT JOIN json_each(o.json -> ('$.spec.' || lower(direction.value))) AS rule
LEFT JOIN json_each(rule.value -> iif(direction.value = 'Ingress', '$.from', '$.to')) AS peer
LEFT JOIN json_each(rule.value -> '$.ports') AS port
WHERE o.key GLOB '/registry/networkpolicies/*';

-- policy_pods: one row per pod that NetworkPolicies can apply to, with the policies that select it.
-- Pods that have finished, have no IP address yet or use their node's network are left out.
CREATE VIEW policy_pods AS
SELECT namespace, -- the pod's namespace
  name AS pod, -- the pod's name
  o.json ->> '$.status.podIP' AS ip, -- the pod's IP address
  value ->> '$[0]' AS egress_policies, -- the policies that limit its outgoing connections; NULL if none is known
  value ->> '$[1]' AS ingress_policies, -- the policies that limit its incoming connections; NULL if none is known
  o.key, -- the pod's key
  o.json -- the whole pod
FROM all_objects AS o, json_each(json_array((
  SELECT json_array(group_concat(p.name) FILTER (WHERE p.json -> '$.spec.policyTypes' LIKE '%Egress%'),
    group_concat(p.name) FILTER (WHERE p.json -> '$.spec.policyTypes' LIKE '%Ingress%'))
  FROM all_objects AS p
  WHERE {{within p.key; networkpolicies; o.namespace}} AND {{matches o.key; p.json -> '$.spec.podSelector'}})))
WHERE o.key GLOB '/registry/pods/*' AND {{unfinished}} AND ip <> '' AND o.json ->> '$.spec.hostNetwork' IS NOT 1;

-- policy_connections: one row per pair of pods, with the ports on which NetworkPolicies let one connect to the other.
-- The number of pairs is the square of the number of pods, so name one end in a large cluster.
CREATE VIEW policy_connections AS
SELECT a.namespace AS from_namespace, -- the client's namespace
  a.pod AS from_pod, -- the pod that opens the connection
  b.namespace AS to_namespace, -- the server's namespace
  b.pod AS to_pod, -- the pod that accepts the connection
  verdict.value AS allowed, -- 1 if the policies allow at least one port; NULL if an import lacks what decides it
  result.value ->> '$[0]' AS ports, -- all, or a list such as 80/TCP,8000-8100/TCP; NULL for none, or if unknown
  result.value ->> '$[1]' AS blocked_by, -- egress or ingress: the first check that leaves no port; NULL unless blocked
  coalesce(result.value ->> '$[2]', a.egress_policies)
    AS egress_policy, -- the client's policies that allow it, or if it is blocked, all that isolate the client
  coalesce(result.value ->> '$[3]', b.ingress_policies)
    AS ingress_policy, -- the server's policies that allow it, or if it is blocked, all that isolate the server
  a.key AS from_key, -- the client's key, which is faster to filter by than its name
  b.key AS to_key -- the server's key
FROM (SELECT json_group_array(scope) AS scopes FROM known_scopes WHERE scope = '*' OR scope GLOB 'NetworkPolicy.net*')
-- The outer loop tries each verdict that is possible in this cluster, so that a condition on allowed skips the others.
CROSS JOIN json_each(CASE
  WHEN NOT instr(scopes, '*') THEN '[1, 0, null]'
  WHEN NOT EXISTS (SELECT * FROM live WHERE key GLOB '/registry/networkpolicies/*') THEN '[1]'
  -- These are the other reasons for a guess below.
  WHEN EXISTS (SELECT * FROM label WHERE name = 'kuberow.dev/placeholder') THEN '[1, 0, null]'
  WHEN EXISTS (SELECT * FROM all_objects WHERE key GLOB '/registry/networkpolicies/*' AND instr(json, 'ipBlock'))
    THEN '[1, 0, null]'
  ELSE '[1, 0]' END) AS verdict
CROSS JOIN policy_pods AS a, policy_pods AS b, json_each(json_array(iif(
  coalesce(a.egress_policies, b.ingress_policies) IS NULL AND instr(scopes, '*'), json_array('all'), (
  -- Egress applies the client's policies to the server, and ingress (d.key is 1) the server's to the client.
  WITH side(direction, policies, home, peer_namespace, peer_key, peer_ip, unread) AS NOT MATERIALIZED (
    SELECT d.value, iif(d.key, b.ingress_policies, a.egress_policies), iif(d.key, b.namespace, a.namespace),
      iif(d.key, a.namespace, b.namespace), iif(d.key, a.key, b.key), iif(d.key, a.ip, b.ip),
      NOT instr(scopes, '*') AND NOT instr(scopes, '/' || iif(d.key, b.namespace, a.namespace) || '"')
    FROM json_each('["Egress", "Ingress"]') AS d
  ),
  -- The port ranges that each side allows for the other pod. A NULL protocol stands for everything.
  -- Where an import lacks the policies, a namespace's labels or an address, a range that may be open is a guess.
  open(direction, policy, protocol, low, high, guessed) AS NOT MATERIALIZED (
    SELECT direction, NULL, NULL, 1, 65535, unread FROM side WHERE policies IS NULL OR unread
    UNION ALL
    SELECT r.direction, policy, protocol, coalesce(named.value, port, 1), coalesce(named.value, end_port, port, 65535),
      CASE WHEN peer -> '$.ipBlock' IS NOT NULL THEN peer_ip GLOB '*[^0-9a-f.:]*'
        WHEN EXISTS (SELECT * FROM label
          WHERE key = '/registry/namespaces/' || peer_namespace AND name = 'kuberow.dev/placeholder')
        THEN EXISTS (SELECT * FROM json_tree(peer -> '$.namespaceSelector')
          WHERE iif(path = '$.matchLabels', key, iif(key = 'key', atom, NULL)) <> 'kubernetes.io/metadata.name')
        ELSE 0
      END AS guessed
    FROM side, json_each({{split policies}}) AS p
    CROSS JOIN policy_rules AS r ON r.key = '/registry/networkpolicies/' || home || '/' || p.value
    LEFT JOIN json_each(iif(typeof(port) = 'text', (
      -- A port's name refers to the server's app containers and sidecars.
      SELECT json_group_array(declared.value ->> '$.containerPort')
      FROM json_each(json_extract(b.json, '$.spec.initContainers', '$.spec.containers')) AS list,
        json_each(list.value) AS c, json_each(c.value -> '$.ports') AS declared
      WHERE (list.key OR c.value ->> '$.restartPolicy' = 'Always')
        AND declared.value ->> '$.name' = port AND declared.value ->> '$.protocol' = protocol), NULL)) AS named
    WHERE r.direction = side.direction AND rule AND typeof(coalesce(named.value, port)) <> 'text' AND CASE
      WHEN peer IS NULL THEN 1
      WHEN peer -> '$.ipBlock' IS NOT NULL AND guessed THEN 1
      -- The address must be in the block's cidr, and in none of its exceptions.
      WHEN peer -> '$.ipBlock' IS NOT NULL THEN NOT EXISTS (SELECT * FROM json_tree(peer -> '$.ipBlock') AS net
        WHERE atom IS NOT NULL AND (key = 'cidr') <> (NOT instr(atom || peer_ip, ':')
          AND ({{ipv4 net.atom}} >> 32 - {{after atom; /}}) = ({{ipv4 peer_ip}} >> 32 - {{after atom; /}})))
      ELSE iif(peer -> '$.namespaceSelector' IS NULL, peer_namespace = home,
          guessed OR {{matches '/registry/namespaces/' || peer_namespace; peer -> '$.namespaceSelector'}})
        AND {{matches peer_key; peer -> '$.podSelector'}}
    END
  ),
  -- Two JSON arrays, for egress and ingress. SQLite would compute open again for each use.
  both_sides AS (SELECT value FROM json_each(json_array((
    SELECT json_array(json_group_array(json(span)) FILTER (WHERE direction = 'Egress'),
      json_group_array(json(span)) FILTER (WHERE direction = 'Ingress'))
    FROM (SELECT direction,
      json_object('policy', policy, 'protocol', protocol, 'low', low, 'high', high, 'guessed', guessed) AS span
      FROM open)))))
  -- A connection that is blocked despite the guesses is certainly blocked. One that a guess allows is unknown.
  SELECT iif(max(guessed) FILTER (WHERE ports IS NOT NULL), NULL,
    json_array(iif(max(ports = 'all'), 'all', group_concat(DISTINCT ports)),
      CASE WHEN count(*) = 0 THEN 'egress' WHEN count(ports) = 0 THEN 'ingress' END,
      group_concat(DISTINCT egress) FILTER (WHERE ports IS NOT NULL), group_concat(DISTINCT ingress)))
  FROM (
    SELECT egress, ingress, low, guessed,
      coalesce(low || iif(low < high, '-' || high, '') || '/' || protocol, iif(low, 'all', NULL)) AS ports
    FROM (
      SELECT e.value ->> '$.policy' AS egress, i.value ->> '$.policy' AS ingress,
        coalesce(e.value ->> '$.protocol', i.value ->> '$.protocol') AS protocol,
        max(e.value ->> '$.low', i.value ->> '$.low') AS low, min(e.value ->> '$.high', i.value ->> '$.high') AS high,
        e.value ->> '$.guessed' OR i.value ->> '$.guessed' AS guessed
      FROM both_sides, json_each(both_sides.value, '$[0]') AS e LEFT JOIN json_each(both_sides.value, '$[1]') AS i
        ON (e.value ->> '$.protocol' <> i.value ->> '$.protocol') IS NOT 1
          AND e.value ->> '$.low' <= i.value ->> '$.high' AND i.value ->> '$.low' <= e.value ->> '$.high')
    ORDER BY low, ports))))) AS result
WHERE verdict.value IS iif(result.value IS NULL, NULL, result.value ->> '$[0]' IS NOT NULL)
  -- Only a pod that a policy selects can be blocked. This test needs just the keys, so it comes before any pod is read.
  AND (verdict.value OR verdict.value IS NULL AND NOT instr(scopes, '*')
    OR b.key IN {{isolated Ingress}} OR a.key IN {{isolated Egress}})
  AND a.key <> b.key;

-- policy_ports: one row per range of ports on which NetworkPolicies let one pod connect to another.
-- To test one port, ask for 5432 BETWEEN first_port AND last_port.
CREATE VIEW policy_ports AS
SELECT from_namespace, from_pod, to_namespace, to_pod,
  {{after value; /}} AS protocol, -- TCP, UDP or SCTP
  CAST(value AS INTEGER) AS first_port, -- the first port of the range
  CAST({{after value; -}} AS INTEGER) AS last_port, -- the last port of the range
  from_key, to_key
FROM policy_connections, json_each({{split replace(ports, 'all', '1-65535/TCP,1-65535/UDP,1-65535/SCTP')}})
WHERE allowed AND value IS NOT NULL;
