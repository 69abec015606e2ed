-- Rules for containers that exit, and pods that have been stopped.
--
-- view: crash_problems

-- container_crashes: one row per container that has failed and not recovered, with how its last run ended.
-- A container that has restarted twice has recovered when it has outlived its previous run, or five minutes.
CREATE VIEW container_crashes AS
SELECT namespace, pod, container, title,
  coalesce(reason, status ->> '$.state.terminated.reason', 'restarting') AS state, -- such as CrashLoopBackOff
  run.value ->> '$.exitCode' AS exit_code, -- the exit code of its last run
  run.value ->> '$.reason' AS exit_reason, -- such as Error, OOMKilled or StartError
  run.value ->> '$.message' AS exit_message, -- what the runtime or the program left as its termination message
  spec, workload_key, c.path, uid, c.key, c.json,
  run.value ->> '$.startedAt' AS started, -- when its last run began
  status ->> '$.restartCount' - (status -> '$.state.running' IS NOT NULL) AS attempt -- that run's number, from 0
FROM unhealthy_containers AS c,
  json_each(json_array(coalesce(status -> '$.state.terminated', status -> '$.lastState.terminated'))) AS run
WHERE run.value IS NOT NULL AND CASE
  WHEN reason IS NOT NULL THEN reason IN ('CrashLoopBackOff', 'RunContainerError', 'PostStartHookError')
  -- The container never started, and the pod's own reason says why.
  WHEN exit_reason = 'ContainerStatusUnknown' AND c.json ->> '$.status.reason' IS NOT NULL THEN 0
  WHEN status -> '$.state.terminated' IS NOT NULL THEN exit_code <> 0
    OR title GLOB 'Container *' AND c.json ->> '$.spec.restartPolicy' = 'Always'
  ELSE status ->> '$.restartCount' >= 2 AND {{waited status ->> '$.state.running.startedAt'}}
    <= min(300, 2 + {{seconds run.value ->> '$.finishedAt'}} - {{seconds run.value ->> '$.startedAt'}})
    -- Some servers exit on purpose when their configuration changes.
    AND (exit_code <> 0 OR {{waited run.value ->> '$.startedAt'}} < 600)
END;

-- crash_problems: one row per container that keeps exiting, and per pod that its node has stopped.
CREATE VIEW crash_problems AS
SELECT * FROM problem_columns
-- applies to: unhealthy_pods
-- culprits: configmaps, secrets, limitranges

UNION ALL
-- The rows say how a container ended. Only its log says why, so most of these causes are not certain.
SELECT iif(exit_reason = 'OOMKilled', 'out-of-memory', 'crash') AS rule, c.key, state AS symptom,
  title || CASE
    WHEN exit_reason = 'OOMKilled' THEN ' ran out of memory and was killed. ' || coalesce(
      'Its limit of ' || (spec ->> '$.resources.limits.memory') || ' is likely too low.',
      'Its pod''s limit of ' || (c.json ->> '$.spec.resources.limits.memory') || ' is likely too low.',
      'It has no limit, so its node is likely short of memory.')
    WHEN ended.value = 'interrupted' THEN ' was interrupted by ' || iif(exit_message GLOB 'The simulator restarted*',
      'a restart of the kuberow server, a fork or a change of leader.', 'a restart of its node or container runtime.')
    WHEN exit_reason IN ('StartError', 'ContainerCannotRun') THEN ' cannot start its command. ' || CASE
        WHEN exit_message LIKE '%permission denied%' THEN 'The file is likely not executable.'
        WHEN exit_message LIKE '%exec: %' THEN 'The command is likely misspelled, or not in the image.'
        WHEN exit_message LIKE '%is not a shared%mount%' AND {{sharednode c.json}}
          THEN 'Its hostPath is on the real machine that runs Docker, which likely cannot propagate mounts. '
            || 'A new cluster with --separate-nodes gives each node its own disk.'
        ELSE 'Its spec is likely wrong, or asks for something that its node lacks.'
      END
      -- The message can quote a variable, or a command in which one was expanded.
      || iif(spec GLOB '*"secret*' AND (spec GLOB '*$(*' OR exit_message NOT LIKE '%exec: %'), '',
        coalesce(' The runtime reports: ' || exit_message, ''))
    WHEN probe.value IS NOT NULL
      THEN printf(' is restarted because its %s probe (%s) fails. The probe is likely wrong, or %s.',
        probe.value, {{handler settings.value}},
        iif(probe.value = 'liveness', 'begins before the program is ready', 'allows too little time'))
    WHEN kill.value LIKE '%PostStart%' THEN ' is stopped because its postStart hook fails. The hook is likely wrong.'
    WHEN exit_code = 0 THEN ' exits with code 0, and the pod restarts it. '
      || iif(json_extract(spec, '$.command', '$.args') = '[null,null]', 'It likely lacks a command that keeps running.',
        'Its command has ended, and its log likely says why.') || ' A task that ends belongs in a Job.'
    WHEN exit_reason = 'ContainerStatusUnknown' THEN ' has disappeared, as after its removal or a change of the '
      || 'container runtime. If it is not restarted, create the pod again.'
    WHEN exit_code = 126 THEN ' exits with code 126, which likely means that a file is not executable.'
    WHEN exit_code = 127 THEN ' exits with code 127, which likely means that its shell did not find a command.'
    WHEN exit_code IN (137, 143) THEN printf(' exits with code %d, which likely means that it was killed.', exit_code)
    ELSE printf(' exits with code %d. Its log likely says why.', exit_code)
  END AS cause,
  json_set(iif(ended.value = 'interrupted', '{}', '{"inputs":1}'), '$.resources', 'memory',
    '$.blames', CASE
      WHEN ended.value = 'memory' THEN iif(spec -> '$.resources.limits.memory' IS NULL, NULL, 'memory')
      WHEN ended.value = 'start' THEN iif(exit_message LIKE '%permission denied%' OR exit_message LIKE '%shared%mount%',
        NULL, 'command')
      WHEN ended.value = 'killed' THEN coalesce(probe.value || 'Probe', 'postStart')
      WHEN exit_code = 0 THEN 'lifetime'
    END,
    {{identity 'container', container, 'ended', ended.value, 'code', iif(ended.value = 'exit', exit_code, NULL),
      'probe', probe.value, 'handler', iif(probe.value IS NULL, NULL, {{handler settings.value}})}}) AS suspects,
  iif(ended.value <> 'exit', 'kubectl describe pod ' || pod,
    printf('kubectl logs %s -c %s', pod, container) || iif(state = 'restarting', ' --previous', '')) AS command
FROM container_crashes AS c, json_each(json_array((
  SELECT message FROM object_events
  WHERE uid = c.uid AND subobject LIKE '%{' || container || '}'
    AND (reason = 'Killing' AND message LIKE '% failed % probe%' OR reason = 'FailedPostStartHook')
    -- An Event from before the last run is about an earlier one, unless the kubelet has begun to drop Events.
    AND (last_seen < c.started AND (SELECT sum(times) FROM object_events WHERE uid = c.uid) < 25) IS NOT 1
  ORDER BY revision DESC))) AS kill,
  json_each(json_array(CASE
    WHEN exit_reason = 'OOMKilled' THEN 'memory'
    WHEN exit_reason IN ('StartError', 'ContainerCannotRun') THEN 'start'
    WHEN exit_reason = 'Unknown' AND exit_code = 255 THEN 'interrupted'
    ELSE iif(kill.value IS NULL, 'exit', 'killed')
  END)) AS ended,
  json_each(json_array(CASE
    WHEN ended.value <> 'killed' THEN NULL
    WHEN kill.value LIKE '%liveness%' THEN 'liveness'
    WHEN kill.value LIKE '%startup%' THEN 'startup'
  END)) AS probe,
  json_each(json_array(spec -> ('$.' || probe.value || 'Probe'))) AS settings

UNION ALL
-- The kubelet has evicted or rejected a pod, or the pod has passed its deadline.
SELECT 'stopped' AS rule, key, json ->> '$.status.reason' AS symptom,
  'The pod was stopped, and does not restart. The kubelet reports: '
    || coalesce(json ->> '$.status.message', json ->> '$.status.reason') AS cause,
  json_set('{}', {{identity 'reason', json ->> '$.status.reason'}}) AS suspects,
  'kubectl describe pod ' || pod AS command
FROM unhealthy_pods
WHERE phase = 'Failed' AND json ->> '$.status.reason' <> '';
