# The format is described in docs/lessons.md.
version: 2
podSimulation: full
names:
  heron: [heron, otter, raven, ibex]

setup:
  - kubectl apply -f web.yaml -f heron.yaml
  - kubectl run client --image=busybox -- sleep infinity
  - kuberow clock +10s

checks:
  # During a rollout, the result of a request would depend on which pod receives it.
  - fact: the rollout has left no old pod, and the Service heron responds
    sql: |
      SELECT 1 FROM live JOIN kv USING (id) WHERE live.key = '/registry/deployments/default/heron'
        AND json_extract(value, '$.status.updatedReplicas') = json_extract(value, '$.status.replicas')
    run: kubectl exec client -- wget -qO- -T 5 heron
    sees: SELECT 'a new pod needs a minute; kuberow clock +90s skips the wait'
    hints:
      - Read `kubectl get events`. What stops the container, and after how long?
      - >
        See `kubectl explain pod.spec.containers.startupProbe`. A probe allows about `periodSeconds` times
        `failureThreshold` seconds. Leave some margin.

  # The server listens 60 seconds after its container starts. Timestamps are rounded to seconds.
  - fact: a pod is ready, and none became ready in its first minute
    sql: |
      SELECT 1 FROM (
        SELECT min(strftime('%s', changed) - strftime('%s', started)) AS delay
        FROM object_conditions JOIN (
          SELECT key, json ->> '$.status.containerStatuses[0].state.running.startedAt' AS started FROM all_objects
          WHERE key GLOB '/registry/pods/default/heron-*' AND json ->> '$.metadata.deletionTimestamp' IS NULL
        ) USING (key) WHERE type = 'Ready' AND status = 'True')
      WHERE delay >= 59
    sees: |
      SELECT iif(count(*), 'a pod became ready before its server was listening', 'no pod is ready yet')
      FROM pods WHERE name GLOB 'heron-*' AND ready = '1/1' AND status = 'Running'
    hints:
      - What does `kubectl get pods` show under READY during a pod's first minute? What happens to requests then?
      - Without a readiness or startup probe that tests the server, a container is ready as soon as it runs.

  # The pod must outlive the probe's first rounds, which shows that the probe reaches the server. A probe of a port
  # name that the container lacks is ignored, so it would never fail.
  - fact: each pod has been passing an HTTP liveness probe that detects a hang within 15 seconds, from two minutes on
    sql: |
      WITH pod AS (
        SELECT json -> '$.spec.containers[0].livenessProbe' AS probe, json -> '$.spec.containers[0].ports' AS ports,
          strftime('%s', json ->> '$.status.containerStatuses[0].state.running.startedAt') AS started,
          (SELECT strftime('%s', changed) FROM object_conditions AS c
            WHERE c.key = o.key AND type = 'Ready' AND status = 'True') AS ready
        FROM all_objects AS o
        WHERE key GLOB '/registry/pods/default/heron-*' AND json ->> '$.metadata.deletionTimestamp' IS NULL
      ), timed AS (
        SELECT *, coalesce(probe ->> 'initialDelaySeconds', 0) AS delay,
          (probe ->> 'periodSeconds') * (probe ->> 'failureThreshold') AS detection
        FROM pod)
      SELECT 1 FROM timed, clock GROUP BY now HAVING min(coalesce(
        detection <= 15 AND delay <= 120 AND now >= max(started + delay, ready + 0, started + 60) + detection + 3
        AND (json_type(probe, '$.httpGet.port') = 'integer'
          OR probe ->> '$.httpGet.port' IN (SELECT value ->> 'name' FROM json_each(ports))
          OR probe ->> '$.exec.command' LIKE '%curl%'), 0))
      -- Not regraded:
      AND min(coalesce(probe ->> '$.exec.command[0]', '') NOT LIKE '% %')
      AND NOT EXISTS ( -- it must not test another application
        SELECT * FROM pod, (
          SELECT name AS other FROM services WHERE name <> 'heron'
          UNION ALL SELECT clusterip FROM services WHERE name <> 'heron'
          UNION ALL SELECT ip FROM pods WHERE name NOT GLOB 'heron-*')
        WHERE json_extract(probe, '$.httpGet.host') = other
          OR replace(json_extract(probe, '$.exec.command'), '//', ' ') GLOB '*[" ]' || other || '[" :/.;]*')
    sees: |
      SELECT CASE
        WHEN probe IS NULL THEN 'it has no liveness probe'
        WHEN seconds > 15 THEN 'the probe needs ' || seconds || ' seconds to fail'
        WHEN json_extract(probe, '$.initialDelaySeconds') > 120 THEN 'the probe starts too late'
        ELSE 'a pod must pass an HTTP probe of its own server for 15 seconds; kuberow clock +1m skips the wait' END
      FROM (SELECT *, json_extract(probe, '$.periodSeconds') * json_extract(probe, '$.failureThreshold') AS seconds
        FROM (SELECT json_extract(json, '$.livenessProbe') AS probe FROM container_specs
          WHERE key = '/registry/deployments/default/heron'))
    hints:
      - If the server stopped responding after two minutes, which probe would notice, and how soon?
      - >
        Keep the original HTTP liveness probe, because a hung server can still accept TCP connections.
        Allow the extra time only at startup.

  - fact: the application still runs sleep 60 just before it starts nginx
    sql: |
      SELECT 1 FROM live JOIN kv USING (id) WHERE live.key = '/registry/deployments/default/heron'
        AND replace(value ->> '$.spec.template.spec.containers[0].command[2]', ' ', '')
          LIKE '%' || char(10) || 'sleep60' || char(10) || 'execnginx%'
    sees: |
      SELECT 'its command has changed'
    hints:
      - The `sleep 60` stands for work that a real application cannot skip. Is it still there?
      - Restore the command, and change only the probes.

solution: >
  A startup probe allows two minutes. Until it succeeds, the pod is not ready and the liveness probe does not run.

solve:
  - |
    edit heron.yaml '          livenessProbe:' '          startupProbe:
                httpGet: {path: /, port: 80}
                periodSeconds: 5
                failureThreshold: 24
              livenessProbe:'
    kubectl apply -f heron.yaml
    kuberow clock +90s
  - |
    edit heron.yaml 'livenessProbe:' 'readinessProbe:
                tcpSocket: {port: 80}
              livenessProbe:
                initialDelaySeconds: 70'
    kubectl apply -f heron.yaml
    kuberow clock +90s

wrong:
  # The start of the exercise.
  - red:
      - the rollout has left no old pod, and the Service heron responds
      - a pod is ready, and none became ready in its first minute
      - each pod has been passing an HTTP liveness probe that detects a hang within 15 seconds, from two minutes on
  - type: |
      edit heron.yaml livenessProbe readinessProbe
      kubectl apply -f heron.yaml
      kuberow clock +90s
    red: each pod has been passing an HTTP liveness probe that detects a hang within 15 seconds, from two minutes on
  - type: |
      edit heron.yaml 'failureThreshold: 3' 'initialDelaySeconds: 70'
      kubectl apply -f heron.yaml
      kuberow clock +90s
    red: a pod is ready, and none became ready in its first minute
  # The file exists before the server listens.
  - type: |
      edit heron.yaml 'livenessProbe:' 'readinessProbe:
                  exec: {command: [cat, /usr/share/nginx/html/index.html]}
                livenessProbe:
                  initialDelaySeconds: 70'
      kubectl apply -f heron.yaml
      kuberow clock +90s
    red: a pod is ready, and none became ready in its first minute
  - type: |
      edit heron.yaml '{path: /, port: 80}' '{port: http}
                readinessProbe:
                  httpGet: {port: 80}'
      edit heron.yaml 'livenessProbe:' 'livenessProbe:
                  periodSeconds: 5'
      kubectl apply -f heron.yaml
      kuberow clock +90s
    red: each pod has been passing an HTTP liveness probe that detects a hang within 15 seconds, from two minutes on
  # An outage of web would restart heron, and a hang of heron would not.
  - type: |
      edit heron.yaml 'httpGet: {path: /, port: 80}' 'exec: {command: [curl, -f, web]}'
      edit heron.yaml 'livenessProbe:' 'startupProbe: {httpGet: {port: 80}, failureThreshold: 12}
                livenessProbe:'
      kubectl apply -f heron.yaml
      kuberow clock +2m
    red: each pod has been passing an HTTP liveness probe that detects a hang within 15 seconds, from two minutes on
  # The probe has not failed yet, but it will.
  - type: |
      edit heron.yaml 'httpGet: {path: /, port: 80}' 'exec: {command: [curl, "localhost:8080"]}
                  initialDelaySeconds: 110'
      edit heron.yaml 'livenessProbe:' 'readinessProbe:
                  httpGet: {port: 80}
                livenessProbe:'
      kubectl apply -f heron.yaml
      kuberow clock +90s
    red: each pod has been passing an HTTP liveness probe that detects a hang within 15 seconds, from two minutes on
  # The application starts sooner, and the probe notices.
  - type: |
      edit heron.yaml 'sleep 60' 'sleep 5'
      edit heron.yaml livenessProbe readinessProbe
      kubectl apply -f heron.yaml
      kuberow clock +15s
    red:
      - a pod is ready, and none became ready in its first minute
      - each pod has been passing an HTTP liveness probe that detects a hang within 15 seconds, from two minutes on
      - the application still runs sleep 60 just before it starts nginx
  - type: |
      edit heron.yaml 'sleep 60' 'sleep 61'
      edit heron.yaml livenessProbe readinessProbe
      kubectl apply -f heron.yaml
      kubectl delete service heron
      kuberow clock +75s
    red:
      - the rollout has left no old pod, and the Service heron responds
      - each pod has been passing an HTTP liveness probe that detects a hang within 15 seconds, from two minutes on
      - the application still runs sleep 60 just before it starts nginx
  - type: |
      edit heron.yaml 'sleep 60' 'sleep 5'
      kubectl apply -f heron.yaml
      kubectl delete service heron
      kuberow clock +90s
    red:
      - the rollout has left no old pod, and the Service heron responds
      - a pod is ready, and none became ready in its first minute
      - the application still runs sleep 60 just before it starts nginx

debrief: >
  A restart loop can be the probe's fault. This application was never broken: its liveness probe kept killing it. Allow
  extra time at startup only, and you still catch a later hang quickly.

can: You can choose the right probe, and recognize a restart loop that a probe causes.
