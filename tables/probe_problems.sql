-- probe_problems: one row per container that runs, but fails a probe or keeps its pod from starting.
--
-- view: probe_problems

CREATE VIEW probe_problems AS
SELECT * FROM problem_columns
-- applies to: unhealthy_pods, probed_pods
-- culprits: configmaps, secrets

UNION ALL
-- Probes also fail while a program starts, so the more ordinary the failure, the longer it must have lasted.
SELECT 'probe' AS rule, c.key, 'running, but not ready' AS symptom,
  printf('%s fails its %s probe (%s)', title, probe.value, {{handler settings.value}}) || CASE
    WHEN instr(failure.value, 'statuscode: ') THEN printf(' with status %d. ', {{rest failure.value; 'statuscode: '}})
      || iif(failure.value GLOB '*: 404*', 'The path is likely wrong, or what it should serve is missing.',
        'The program likely cannot serve requests, and its log may say why.')
    WHEN probed.value IS NULL THEN '. The command is likely wrong, or something that it checks is not working.'
    WHEN other_ports.value IS NOT NULL
      THEN printf('. The port is likely wrong, because the container has port %s.', other_ports.value)
    WHEN failure.value LIKE '%refused%' THEN ': the connection is refused. The program likely listens on another '
      || 'port, or only on 127.0.0.1.'
    ELSE '. The probe is likely wrong, or the program is not working.'
  END AS cause,
  json_set('{"inputs":1}', '$.blames', probe.value || 'Probe',
    {{identity 'container', container, 'probe', probe.value, 'handler', {{handler settings.value}},
      'status', iif(instr(failure.value, 'statuscode: '), {{rest failure.value; 'statuscode: '}} + 0, NULL)}})
    AS suspects,
  'kubectl describe pod ' || pod AS command
FROM unhealthy_containers AS c,
  json_each(json_array(iif(status ->> '$.started' = 0, 'startup', 'readiness'))) AS probe,
  json_each(json_array(spec -> ('$.' || probe.value || 'Probe'))) AS settings,
  json_each(json_array((SELECT message FROM object_events
    WHERE uid = c.uid AND subobject LIKE '%{' || container || '}' AND message LIKE probe.value || ' probe %'
    ORDER BY revision DESC))) AS failure,
  json_each(json_array({{probeport settings.value}})) AS probed,
  json_each(json_array((
    SELECT iif(max(port = probed.value OR instr(l.settings, probed.value)), NULL, group_concat(port, ' and '))
    FROM listening_ports AS l
    WHERE l.key = c.key AND l.container = c.container AND probed.type = 'integer'))) AS other_ports
WHERE status -> '$.state.running' IS NOT NULL AND NOT status ->> '$.ready' AND settings.value IS NOT NULL
  AND {{waited status ->> '$.state.running.startedAt'}} - coalesce(settings.value ->> '$.initialDelaySeconds', 0) > CASE
    WHEN failure.value GLOB '*statuscode: 40*' OR failure.value LIKE '%refused%' AND other_ports.value IS NOT NULL
      THEN 20
    WHEN probe.value = 'startup' THEN settings.value ->> '$.periodSeconds' * settings.value ->> '$.failureThreshold'
    ELSE 60 + coalesce(spec ->> '$.startupProbe.periodSeconds' * spec ->> '$.startupProbe.failureThreshold', 0)
  END

UNION ALL
-- A liveness probe with a high threshold fails without a restart. It counts if nearly all probes of a minute or more
-- have failed, up to now. After 25 Events, upstream's kubelet reports only one in five minutes.
SELECT 'liveness' AS rule, pod.key, 'fails its liveness probe' AS symptom,
  printf('Container %s keeps failing its liveness probe (%s), and will be restarted after %d failures. ',
    c.value ->> '$.name', {{handler probe.value}}, probe.value ->> '$.failureThreshold')
    || 'The probe is likely wrong, or the program is not working.' AS cause,
  json_set('{"inputs":1}', '$.blames', 'livenessProbe',
    {{identity 'container', c.value ->> '$.name', 'probe', 'liveness', 'handler', {{handler probe.value}}}})
    AS suspects,
  'kubectl describe pod ' || pod.name AS command
FROM live AS pod CROSS JOIN object_events AS e ON e.uid = pod.uid AND message GLOB 'Liveness probe failed*'
  CROSS JOIN all_objects AS o ON o.key = pod.key
  CROSS JOIN json_each(o.json, '$.spec.containers') AS c ON subobject LIKE '%{' || (c.value ->> '$.name') || '}'
  CROSS JOIN json_each(o.json, '$.status.containerStatuses') AS s ON s.value ->> '$.name' = c.value ->> '$.name'
  CROSS JOIN json_each(json_array(c.value -> '$.livenessProbe')) AS probe
  CROSS JOIN json_each(json_array({{seconds last_seen}} - {{seconds first_seen}})) AS span
WHERE pod.key GLOB '/registry/pods/*' AND o.json ->> '$.metadata.deletionTimestamp' IS NULL
  AND s.value ->> '$.state.running.startedAt' <= first_seen AND times < probe.value ->> '$.failureThreshold'
  AND span.value >= 60 AND times * (probe.value ->> '$.periodSeconds') >= 0.9 * span.value
  AND {{waited last_seen}} <= 20 + (probe.value ->> '$.periodSeconds') + iif(times < 25, 0, 300)

UNION ALL
-- An init container can have long work to do. One that loops is waiting for something else.
SELECT 'init-container' AS rule, c.key, 'still initializing' AS symptom,
  title || ' does not finish, so the other containers cannot start. '
    || coalesce((SELECT printf('It likely waits for service/%s, which does not exist.', service.value)
      FROM json_each('["nslookup ", "getent hosts ", "nc -z ", "://"]') AS mark,
        json_each(json_array({{rest script.value; mark.value}})) AS tail,
        json_each(json_array(substr(tail.value, 1,
          length(tail.value) - length(ltrim(tail.value, 'abcdefghijklmnopqrstuvwxyz0123456789.-'))))) AS host,
        json_each(json_array({{upto host.value; '.'}})) AS service
      WHERE instr(script.value, mark.value) AND service.value GLOB '[a-z]*' AND service.value <> 'localhost'
        AND (host.value IN (service.value, service.value || '.' || c.namespace)
          OR host.value GLOB printf('%s.%s.svc*', service.value, c.namespace))
        AND substr(tail.value, length(host.value) + 1) NOT GLOB '[A-Z_$%{]*'
        AND NOT EXISTS (SELECT * FROM live
          WHERE key = printf('/registry/services/specs/%s/%s', c.namespace, service.value))
        AND {{complete 'Service'; c.namespace}}), 'Its log likely says why.') AS cause,
  json_set('{"inputs":1}', {{identity 'container', container}}) AS suspects,
  printf('kubectl logs %s -c %s', pod, container) AS command
FROM unhealthy_containers AS c,
  json_each(json_array(printf('%s', json_extract(spec, '$.command', '$.args')))) AS script
WHERE title GLOB 'Init *' AND spec ->> '$.restartPolicy' IS NOT 'Always'
  AND {{waited status ->> '$.state.running.startedAt'}} > iif(
    script.value GLOB '*until *do *' OR script.value GLOB '*while *do *', 60, 600)

UNION ALL
SELECT 'readiness-gate' AS rule, p.key, 'running, but not ready' AS symptom,
  printf('Its containers are ready, but no controller has set the condition %s to True, which a readiness gate '
    || 'requires.', gate.value ->> '$.conditionType') AS cause,
  json_set(json_object(workload_key, template || '.spec.readinessGates', 'partial', 1),
    {{identity 'gate', gate.value ->> '$.conditionType'}}) AS suspects,
  'kubectl describe pod ' || pod AS command
FROM unhealthy_pods AS p, json_each(p.json, '$.spec.readinessGates') AS gate
WHERE (SELECT {{waited changed}} > 120 FROM object_conditions
    WHERE key = p.key AND type = 'ContainersReady' AND status = 'True')
  AND NOT EXISTS (SELECT * FROM object_conditions
    WHERE key = p.key AND type = gate.value ->> '$.conditionType' AND status = 'True')

UNION ALL
-- A pod completes only when all of its containers have. They can also have work of different lengths.
SELECT 'unfinished-container' AS rule, c.key, 'does not complete' AS symptom,
  printf('%s still runs, long after container %s has completed. It is likely a sidecar, which belongs in '
    || 'initContainers with restartPolicy: Always.', title, done.value ->> '$.name') AS cause,
  json_set(json_object(workload_key, c.path, 'partial', 1, 'blames', 'sidecar'), {{identity 'container', container}})
    AS suspects,
  printf('kubectl logs %s -c %s', pod, container) AS command
FROM unhealthy_containers AS c, json_each(json_array((
  SELECT value FROM json_each(c.json, '$.status.containerStatuses')
  WHERE value ->> '$.state.terminated.exitCode' = 0 ORDER BY value ->> '$.state.terminated.finishedAt' DESC))) AS done
WHERE title GLOB 'Container *' AND status -> '$.state.running' IS NOT NULL
  AND c.json ->> '$.spec.restartPolicy' <> 'Always' AND {{waited done.value ->> '$.state.terminated.finishedAt'}} > 300;
