-- Views of workloads and their containers. They follow the pattern that all_objects.sql describes.
--
-- view: all_containers

-- pod_specs: one row per pod, and per workload that has a pod template.
CREATE VIEW pod_specs AS
SELECT kind, -- Pod, Deployment, CronJob and so on
  namespace, -- the object's namespace
  name, -- the object's name
  CASE resource
    WHEN 'pods' THEN '$.spec'
    WHEN 'podtemplates' THEN '$.template.spec'
    WHEN 'cronjobs' THEN '$.spec.jobTemplate.spec.template.spec'
    ELSE '$.spec.template.spec'
  END AS spec_path, -- where the pod spec is in the JSON
  key, -- the object's key
  json -- the whole object
FROM all_objects
WHERE api_group IN ('', 'apps', 'batch') AND resource IN ('pods', 'podtemplates', 'replicationcontrollers',
  'deployments', 'replicasets', 'statefulsets', 'daemonsets', 'jobs', 'cronjobs');

-- all_containers: one row per container of a pod or of a pod template.
CREATE VIEW all_containers AS
SELECT kind, -- Pod, or the kind of the workload
  namespace, -- the namespace of the pod or workload
  name, -- the name of the pod or workload
  c.value ->> '$.name' AS container, -- the container's name
  {{containertype}} AS type, -- app, init, sidecar or ephemeral
  c.value ->> '$.image' AS image, -- the image, as the spec names it
  (SELECT group_concat(atom, ' ') FROM json_tree(json_extract(c.value, '$.command', '$.args')))
    AS command, -- command and args, separated by spaces; NULL for the image's default
  {{quantity 3; c.value ->> '$.resources.requests.cpu'}} AS cpu_request_millicores, -- 1000 is one core; NULL if unset
  {{quantity 3; c.value ->> '$.resources.limits.cpu'}} AS cpu_limit_millicores, -- the CPU limit; NULL if unset
  {{quantity 0; c.value ->> '$.resources.requests.memory'}} AS memory_request_bytes, -- the request; NULL if unset
  {{quantity 0; c.value ->> '$.resources.limits.memory'}} AS memory_limit_bytes, -- the memory limit; NULL if unset
  {{probe readiness}} AS readiness_probe, -- httpGet, tcpSocket, exec or grpc; NULL without a readiness probe
  {{probe liveness}} AS liveness_probe, -- httpGet, tcpSocket, exec or grpc; NULL without a liveness probe
  {{probe startup}} AS startup_probe, -- httpGet, tcpSocket, exec or grpc; NULL without a startup probe
  c.value ->> '$.securityContext.privileged' IS 1 AS privileged, -- 1 if the container is privileged
  c.value ->> '$.securityContext.allowPrivilegeEscalation' IS NOT 0
    AS allow_privilege_escalation, -- 1 unless the spec sets it to false
  c.value ->> '$.securityContext.readOnlyRootFilesystem' IS 1
    AS read_only_root_filesystem, -- 1 if the container cannot change the image's files
  {{inherited runAsNonRoot}} IS 1 AS run_as_non_root, -- 1 if the container, or else its pod, forbids running as root
  {{inherited runAsUser}} AS run_as_user, -- the user ID from the container or its pod; NULL for the image's
  (SELECT group_concat(value) FROM json_each(c.value -> '$.securityContext.capabilities.add'))
    AS added_capabilities, -- Linux capabilities, separated by commas
  s.json ->> (spec_path || '.hostNetwork') IS 1 AS host_network, -- 1 if the pod uses its node's network
  s.json ->> (spec_path || '.hostPID') IS 1 AS host_pid, -- 1 if the pod sees its node's processes
  s.json ->> (spec_path || '.hostIPC') IS 1 AS host_ipc, -- 1 if the pod shares its node's IPC namespace
  s.json ->> (spec_path || '.serviceAccountName') AS service_account, -- the pod's service account, if it names one
  s.key -- the key of the pod or workload
FROM pod_specs AS s, json_each(s.json -> spec_path) AS list, json_each(list.value) AS c
WHERE list.key LIKE '%containers';

-- pod_containers: one row per container of a pod, with its image, state, requests, probes and security settings.
CREATE VIEW pod_containers AS
SELECT namespace, -- the pod's namespace
  name AS pod, -- the pod's name
  container, c.type, image,
  (SELECT key FROM json_each(status.value -> '$.state')) AS state, -- waiting, running or terminated; NULL before that
  coalesce(status.value ->> '$.state.waiting.reason', status.value ->> '$.state.terminated.reason')
    AS reason, -- why it is waiting or has terminated, such as CrashLoopBackOff
  status.value ->> '$.ready' IS 1 AS ready, -- 1 if the container is ready
  coalesce(status.value ->> '$.restartCount', 0) AS restarts, -- how often it has restarted
  coalesce(status.value ->> '$.state.terminated.exitCode', status.value ->> '$.lastState.terminated.exitCode')
    AS exit_code, -- the exit code of its latest run that ended
  status.value ->> '$.lastState.terminated.reason' AS last_reason, -- why its previous run ended, such as OOMKilled
  kv.value ->> '$.spec.nodeName' AS node, -- the pod's node; NULL until it is scheduled
  command, cpu_request_millicores, cpu_limit_millicores, memory_request_bytes, memory_limit_bytes,
  readiness_probe, liveness_probe, startup_probe, privileged, allow_privilege_escalation, read_only_root_filesystem,
  run_as_non_root, run_as_user, added_capabilities, host_network, host_pid, host_ipc, service_account,
  c.key -- the pod's key
FROM all_containers AS c JOIN kv ON kv.id = (SELECT id FROM live WHERE key = c.key)
LEFT JOIN json_each(kv.value -> (CASE c.type
    WHEN 'app' THEN '$.status.containerStatuses'
    WHEN 'ephemeral' THEN '$.status.ephemeralContainerStatuses'
    ELSE '$.status.initContainerStatuses'
  END)) AS status ON status.value ->> '$.name' = container
WHERE c.key GLOB '/registry/pods/*';

-- workload_containers: one row per container in the pod template of a Deployment, Job or other workload.
CREATE VIEW workload_containers AS
SELECT kind, -- the workload's kind, such as Deployment
  namespace, -- the workload's namespace
  name, -- the workload's name
  container, type, image,
  command, cpu_request_millicores, cpu_limit_millicores, memory_request_bytes, memory_limit_bytes,
  readiness_probe, liveness_probe, startup_probe, privileged, allow_privilege_escalation, read_only_root_filesystem,
  run_as_non_root, run_as_user, added_capabilities, host_network, host_pid, host_ipc, service_account,
  key -- the workload's key
FROM all_containers
WHERE key NOT GLOB '/registry/pods/*';

-- workload_settings: one row per workload, with how it updates its pods and how far a Job is.
CREATE VIEW workload_settings AS
SELECT kind, -- Deployment, StatefulSet, Job and so on
  namespace, -- the workload's namespace
  name, -- the workload's name
  json ->> '$.spec.replicas' AS replicas, -- the desired number of pods, for kinds that have one
  {{strategy type}} AS strategy, -- RollingUpdate, Recreate or OnDelete
  {{strategy rollingUpdate.maxUnavailable}} AS max_unavailable, -- pods that a rollout may take down: 1 or 25%
  {{strategy rollingUpdate.maxSurge}} AS max_surge, -- extra pods that a rollout may start: 1 or 25%
  coalesce(json ->> '$.spec.paused', json ->> '$.spec.suspend', 0) AS paused, -- 1 if it is paused or suspended
  json ->> '$.spec.revisionHistoryLimit' AS revision_history_limit, -- how many old revisions it keeps
  json ->> '$.metadata.generation' AS generation, -- counts the changes of its spec
  iif(kind = 'Job', coalesce(json ->> '$.status.active', 0), NULL) AS active, -- a Job's pending and running pods
  iif(kind = 'Job', coalesce(json ->> '$.status.failed', 0), NULL) AS failed, -- a Job's failed pods
  key -- the workload's key
FROM pod_specs
WHERE key NOT GLOB '/registry/pod*';
