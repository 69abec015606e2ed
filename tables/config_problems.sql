-- config_problems: one row per pod that cannot work with its ConfigMaps, Secrets, volumes or security settings.
--
-- view: config_problems

CREATE VIEW config_problems AS
SELECT * FROM problem_columns
-- applies to: unhealthy_pods, log_readers
-- culprits: configmaps, secrets

UNION ALL
-- The kubelet's message proves the cause, even if the Secret is encrypted or an import lacks it.
SELECT DISTINCT 'environment' AS rule, c.key, reason AS symptom,
  iif(message GLOB '* not found',
    printf('%s needs %s/%s, which %s.', title, lower(source), source_name, {{absent source; c.namespace; 'kubelet'}}),
    printf('%s needs the key "%s" of %s/%s, which %s.', title, source_key, lower(source), source_name, coalesce((
      SELECT iif(count(k.key) BETWEEN 1 AND 8, 'has only ' || group_concat(json_quote(k.key), ', '), NULL)
      FROM all_objects AS o, json_each(o.json, '$.data') AS k
      WHERE o.key = source_object.value), 'does not have it'))) AS cause,
  -- An encrypted Secret does not show when a key was removed.
  json_set(iif((SELECT json_type(json, '$.data') FROM all_objects WHERE key = source_object.value) = 'text', '{}',
    json_object(workload_key, template || '.' || e.field,
      source_object.value, iif(message GLOB '* not found', '$.kind', printf('$.data."%s"', source_key)))),
    {{identity 'container', c.container, 'key', iif(message GLOB '* not found', NULL, source_key),
      iif(message GLOB '* not found', 'missing', 'source'), lower(source) || '/' || source_name}}) AS suspects,
  iif(message GLOB '* not found', printf('kubectl get %ss', lower(source)),
    printf('kubectl describe %s %s', lower(source), source_name)) AS command
FROM unhealthy_containers AS c
  CROSS JOIN container_env AS e ON e.key = c.key AND e.container = c.container
  CROSS JOIN json_each(json_array(printf('/registry/%ss/%s/%s', lower(source), c.namespace, source_name)))
    AS source_object
WHERE reason = 'CreateContainerConfigError' AND source_exists IS NOT 1 AND message IN (
  printf('%s "%s" not found', lower(source), source_name),
  printf('couldn''t find key %s in %s %s/%s', source_key, source, c.namespace, source_name))

UNION ALL
-- Any other reason for which the kubelet cannot create a container.
SELECT 'container-config' AS rule, key, reason AS symptom,
  title || CASE
    WHEN message GLOB '*runAsNonRoot*will run as root*' THEN printf(
      ' must not run as root (runAsNonRoot), but the image %s does, and no runAsUser is set.', spec ->> '$.image')
    WHEN message GLOB '*runAsNonRoot*non-numeric*'
      THEN ' must not run as root (runAsNonRoot), but its image names a user without an ID, and no runAsUser is set.'
    WHEN message GLOB '*non-root policy*' THEN ' must not run as root (runAsNonRoot), but its runAsUser is 0.'
    ELSE ' cannot be created. The kubelet reports: ' || coalesce(message, reason)
  END AS cause,
  json_set(iif(message GLOB '*non-root*' OR message GLOB '*runAsNonRoot*',
    json_object(workload_key, template || '.spec.securityContext', workload_key, path || '.securityContext',
      workload_key, path || '.image'), '{"inputs":1}'),
    {{identity 'container', container, 'error', {{upto message; ' (pod: '}}}}) AS suspects,
  'kubectl describe pod ' || pod AS command
FROM unhealthy_containers
WHERE reason IN ('CreateContainerConfigError', 'CreateContainerError')
  AND printf('%s', message) NOT GLOB '[cs]* "*" not found' AND printf('%s', message) NOT GLOB 'couldn''t find key *'

UNION ALL
-- The simulator cannot run a container that must exit, and does not assume its result. problem_details has the command.
SELECT 'not-simulated' AS rule, key, reason AS symptom,
  printf('%s cannot finish. %s.', title, {{upto message; ' with: kuberow image '}}) AS cause,
  json_set('{"inputs":1}', {{identity 'container', container, 'error', message}}) AS suspects,
  'kubectl describe pod ' || pod AS command
FROM unhealthy_containers
WHERE reason = 'NotSimulated'

UNION ALL
-- A volume's ConfigMap or Secret is missing, or lacks the key of one of the volume's items.
SELECT 'volume-source' AS rule, p.key, 'ContainerCreating' AS symptom,
  iif(o.value IS NULL,
    printf('The volume %s needs %s/%s, which does not exist.', volume, lower(v.type), source),
    printf('The volume %s needs the key "%s" of %s/%s, which does not have it.',
      volume, item.value ->> '$.key', lower(v.type), source)) AS cause,
  -- The pod of a StatefulSet has more volumes than its template, so the positions differ.
  json_set(json_object(workload_key,
    template || iif(workload_key GLOB '*/statefulsets/*', '.spec.volumes', '.' || v.field),
    needed.value, iif(o.value IS NULL, '$.kind', printf('$.data."%s"', item.value ->> '$.key'))),
    {{identity 'volume', volume, 'key', item.value ->> '$.key',
      iif(o.value IS NULL, 'missing', 'source'), lower(v.type) || '/' || source}}) AS suspects,
  iif(o.value IS NULL, printf('kubectl get %ss', lower(v.type)),
    printf('kubectl describe %s %s', lower(v.type), source)) AS command
FROM unhealthy_pods AS p CROSS JOIN pod_volumes AS v ON v.key = p.key,
  json_each(json_array(printf('/registry/%ss/%s/%s', lower(v.type), p.namespace, source))) AS needed,
  {{lookup needed.value}} AS o
  LEFT JOIN json_each(v.json, '$.items') AS item ON o.value <> '{}'
WHERE phase = 'Pending' AND node IS NOT NULL AND v.type IN ('configMap', 'secret') AND NOT optional
  AND iif(o.value IS NULL,
    {{complete iif(v.type = 'secret', 'Secret', 'ConfigMap'); p.namespace}},
    item.key IS NOT NULL AND json_type(o.value, '$.data') IS NOT 'text'
      AND json_extract(o.value, printf('$.data."%s"', item.value ->> '$.key'),
        printf('$.binaryData."%s"', item.value ->> '$.key')) = '[null,null]')

UNION ALL
-- Any other failure to prepare a pod. Such Events also occur at a normal start, so the pod must have waited a while.
SELECT 'pod-setup' AS rule, key, 'ContainerCreating' AS symptom,
  'The node cannot prepare the pod. The kubelet reports: ' || e.message AS cause,
  json_set(iif(e.reason = 'FailedMount', json_object(workload_key, template || '.spec.volumes', 'partial', 1), '{}'),
    {{identity 'reason', e.reason}}) AS suspects,
  'kubectl describe pod ' || pod AS command
FROM unhealthy_pods AS p CROSS JOIN object_events AS e ON e.uid = p.uid
WHERE phase = 'Pending' AND json ->> '$.status.podIP' IS NULL
  AND {{waited json ->> '$.metadata.creationTimestamp'}} > 45
  -- The kubelet also reports that it has given up waiting, which says less than the error that it waited on.
  AND e.revision = (SELECT revision FROM object_events
    WHERE uid = p.uid AND reason IN ('FailedMount', 'FailedAttachVolume', 'FailedCreatePodSandBox', 'Pulling')
    ORDER BY message GLOB 'Unable to *mount volumes*', revision DESC)
  AND e.reason <> 'Pulling'
  -- The rule above explains the volumes of ConfigMaps and Secrets.
  AND NOT EXISTS (SELECT * FROM pod_volumes AS v
    WHERE v.key = p.key AND v.type IN ('configMap', 'secret') AND instr(e.message, printf('volume "%s"', volume))
      AND {{complete iif(v.type = 'secret', 'Secret', 'ConfigMap'); p.namespace}})

UNION ALL
-- A log collector is Ready even if it finds nothing. Other pods use /var/log too, but seldom on every node.
SELECT DISTINCT 'node-logs' AS rule, l.key, 'finds no logs' AS symptom,
  'The pod ' || iif(path.value = '/var/log', 'likely ', '') || 'reads the logs of pods from its node, which has none. '
    || 'Its hostPath is on the real machine that runs Docker, which all nodes share. '
    || 'A new cluster with --separate-nodes gives each node its own disk, with its pods'' logs.' AS cause,
  json_set('{}', {{identity 'reason', 'shared node'}}) AS suspects,
  'kubectl describe pod ' || l.name AS command
FROM live AS l CROSS JOIN kv AS pod ON pod.id = l.id
  CROSS JOIN json_each(iif(instr(pod.value, '"path":"/var/log') AND json_valid(pod.value), pod.value, '{}'),
    '$.spec.volumes') AS v
  CROSS JOIN json_each(json_array(rtrim(v.value ->> '$.hostPath.path', '/'))) AS path
WHERE l.key GLOB '/registry/pods/*' AND CASE
    WHEN path.value IN ('/var/log/pods', '/var/log/containers') THEN 1
    WHEN path.value = '/var/log' THEN pod.value ->> '$.metadata.ownerReferences[0].kind' = 'DaemonSet'
      AND pod.value NOT GLOB '*"path":"/var/log/pods*' AND pod.value NOT GLOB '*"path":"/var/log/containers*'
  END
  AND iif(path.value IS NULL, 0, pod.value ->> '$.status.phase' = 'Running' AND {{sharednode pod.value}});
