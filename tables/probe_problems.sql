-- probe_problems: one row per container that runs, but keeps its pod from becoming ready.
--
-- view: probe_problems

CREATE VIEW probe_problems AS
SELECT * FROM problem_columns

UNION ALL
-- Probes also fail while a program starts, so the more ordinary the failure, the longer it must have lasted.
SELECT 'probe' AS rule, c.key, 'running, but not ready' AS symptom,
  printf('%s fails its %s probe (%s)', title, probe.value, {{handler settings.value}}) || CASE
    WHEN instr(failure.value, 'statuscode: ') THEN printf(' with status %d. ', {{rest failure.value; 'statuscode: '}})
      || iif(failure.value GLOB '*: 404*', 'The path is likely wrong, or what it should serve is missing.',
        'The program likely cannot serve requests, and its log may say why.')
    WHEN other_ports.value IS NOT NULL
      THEN printf('. The port is likely wrong, because the container has port %s.', other_ports.value)
    WHEN failure.value LIKE '%refused%' THEN ': the connection is refused. The program likely listens on another '
      || 'port, or only on 127.0.0.1.'
    ELSE '. The probe is likely wrong, or the program is not working.'
  END AS cause,
  NULL AS suspects,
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
-- An init container can have long work to do. One that loops is waiting for something else.
SELECT 'init-container' AS rule, key, 'still initializing' AS symptom,
  title || ' does not finish, so the other containers cannot start. It likely waits for something that is missing.'
    AS cause,
  NULL AS suspects,
  printf('kubectl logs %s -c %s', pod, container) AS command
FROM unhealthy_containers
WHERE title GLOB 'Init *' AND spec ->> '$.restartPolicy' IS NOT 'Always'
  AND {{waited status ->> '$.state.running.startedAt'}} > iif(
    json_extract(spec, '$.command', '$.args') GLOB '*until *do *'
      OR json_extract(spec, '$.command', '$.args') GLOB '*while *do *', 60, 600);
