-- Rules for writes that the API server has refused.
--
-- view: refusal_problems

-- refusal_problems: one row per write that a controller has retried in vain for ten seconds, and per pod whose
-- eviction was refused for another reason than a budget without room.
CREATE VIEW refusal_problems AS
SELECT * FROM problem_columns

UNION ALL
SELECT 'refused' AS rule, subject.key, 'a controller''s write is refused' AS symptom,
  printf('%s keeps trying to %s %s, and is refused. The API server reports: %s',
    iif(r.user GLOB 'system:node:*' OR r.agent GLOB '*/*' OR r.agent = '', r.user, r.agent), r.verb,
    iif(subject.key <> r.key, o.object, iif(instr(r.resource, '/'), 'the ' || {{after r.resource; /}} || ' of ', '')
      || iif(subject.resource = 'pods', 'a pod', 'it')),
    {{rest {{rest r.message; '" is forbidden: '}}; '" is invalid: '}}) AS cause,
  json_set('{}', {{identity 'user', r.user, 'verb', r.verb, 'resource', r.resource}}) AS suspects,
  'kuberow sql "SELECT * FROM open_refusals"' AS command
FROM refused_write AS r CROSS JOIN open_refusals AS o ON o.id = r.id
  -- An object that was never created is missed by its owner, or else by the controller's account or the namespace.
  CROSS JOIN live AS subject ON subject.key = coalesce(
    (SELECT key FROM live WHERE key = r.key),
    (SELECT key FROM live WHERE uid = r.owner_uid AND uid <> ''),
    (SELECT key FROM live WHERE r.user GLOB 'system:serviceaccount:*'
      AND key = '/registry/serviceaccounts/' || replace(substr(r.user, 23), ':', '/')),
    '/registry/namespaces/' || iif(r.namespace = '', 'kube-system', r.namespace))
WHERE r.command = '' AND r.impersonator = ''
  AND (r.cause_revision <> 0 OR r.user GLOB 'system:*' AND r.user <> 'system:admin')
  AND r.count > 2 AND r.at - r.first_at >= 10e9 AND r.resource <> 'events'
  -- The built-in controllers retry within a minute. controller-runtime doubles its delay, up to 1,000 seconds.
  AND (SELECT now FROM observed_clock) - r.at / 1e9 < 70 + iif(r.agent GLOB '*/*', min((r.at - r.first_at) / 1e9, 1000), 0)
  -- A later message replaces an earlier one.
  AND NOT EXISTS (SELECT * FROM refused_write AS newer
    WHERE newer.key = r.key AND newer.user = r.user AND newer.resource = r.resource AND newer.namespace = r.namespace
      AND newer.count > 2 AND newer.at - newer.first_at >= 10e9 AND (newer.at, newer.id) > (r.at, r.id))
  -- workload_problems explains these, and request_problems those that a recorded request was denied.
  AND NOT (r.verb = 'create' AND r.user GLOB 'system:*kube-*controller*'
    AND r.resource IN ('pods', 'jobs', 'replicasets', 'persistentvolumeclaims'))
  AND NOT (r.code = 403 AND r.user GLOB 'system:serviceaccount:*' AND r.user IN (SELECT user FROM api_request WHERE denied))

UNION ALL
-- A person's drain gives up at once. scaling_problems explains a budget that has no room, which is a 429.
SELECT 'eviction-refused' AS rule, r.key, 'blocks the drain of a node' AS symptom,
  printf('The last eviction from the cordoned node/%s was refused. The API server reports: %s', node.name,
    {{rest r.message; '" is forbidden: '}}) AS cause,
  json_set('{}', {{identity 'node', node.name}}) AS suspects,
  'kuberow sql "SELECT * FROM open_refusals"' AS command
FROM (SELECT key, code, message, max(at) FROM refused_write WHERE resource = 'pods/eviction' GROUP BY key) AS r
  CROSS JOIN all_objects AS pod ON pod.key = r.key
  CROSS JOIN all_objects AS node ON node.key = '/registry/minions/' || (pod.json ->> '$.spec.nodeName')
WHERE r.code NOT IN (404, 409, 429) AND node.json ->> '$.spec.unschedulable'
  AND pod.json ->> '$.metadata.deletionTimestamp' IS NULL;

-- refusal_symptoms: one row per workload or other owner, and object of its own that a refused write may hold up.
CREATE VIEW refusal_symptoms AS
SELECT coalesce(top.key, parent.key) AS key, -- the owner's key
  iif(r.resource = 'pods/eviction', 'blocks the drain of a node', 'a controller''s write is refused')
    AS symptom, -- as in object_symptoms
  r.key AS source_key -- the key of the object that it owns, which may be a healthy pod
FROM refused_write AS r CROSS JOIN owner ON owner.key = r.key
  CROSS JOIN live AS parent ON parent.uid = owner.uid AND parent.uid <> ''
  LEFT JOIN owner AS above ON above.key = parent.key AND parent.resource = 'replicasets'
  LEFT JOIN live AS top ON top.uid = above.uid AND top.uid <> ''
WHERE r.resource = 'pods/eviction' AND r.code <> 429 OR r.command = '' AND r.count > 2 AND r.at - r.first_at >= 10e9;
