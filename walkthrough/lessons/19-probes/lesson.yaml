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
  - fact: the Service heron responds
    sql: |
      SELECT 1 FROM live JOIN kv USING (id) WHERE live.key = '/registry/deployments/default/heron'
        AND json_extract(value, '$.status.updatedReplicas') = json_extract(value, '$.status.replicas')
    run: kubectl exec client -- wget -qO- -T 5 heron
    sees: SELECT 'a new pod needs a minute; kuberow clock +90s skips the wait'
    hints:
      - Read the events in `kubectl describe pod -l app=heron`. What stops the container, and after how long?
      - >
        See `kubectl explain pod.spec.containers.startupProbe`. A probe allows about `periodSeconds` times
        `failureThreshold` seconds. Leave some margin.

  - fact: a pod is not ready until it can respond
    sql: |
      SELECT 1 FROM live JOIN kv USING (id), json_each(kv.value, '$.spec.template.spec.containers[0]') AS probe
      WHERE live.key = '/registry/deployments/default/heron' AND probe.key IN ('startupProbe', 'readinessProbe')
        AND (json_extract(probe.value, '$.exec') IS NULL OR probe.value LIKE '%curl%' OR probe.value LIKE '%nginx%')
    sees: SELECT 'no readiness or startup probe tests the server'
    hints:
      - What does `kubectl get pods` show under READY during a pod's first minute? What happens to requests then?
      - Without a readiness or startup probe that tests the server, a container is ready as soon as it runs.

  - fact: a liveness probe detects a hang within 15 seconds
    sql: |
      SELECT 1 FROM live JOIN kv USING (id), json_each(kv.value, '$.spec.template.spec.containers[0]') AS probe
      WHERE live.key = '/registry/deployments/default/heron' AND probe.key = 'livenessProbe'
        AND (probe.value LIKE '%curl%' OR json_extract(probe.value, '$.httpGet.path') IN ('/', '/index.html')
          AND (json_extract(probe.value, '$.httpGet.port') = 80 OR json_type(probe.value, '$.httpGet.port') = 'text'))
        AND json_extract(probe.value, '$.periodSeconds') * json_extract(probe.value, '$.failureThreshold') <= 15
        AND coalesce(json_extract(probe.value, '$.initialDelaySeconds'), 0) <= 120
    hints:
      - If the server stopped responding after two minutes, which probe would notice, and how soon?
      - >
        Keep the original HTTP liveness probe, because a hung server can still accept TCP connections.
        Allow the extra time only at startup.

  - fact: the application still takes a minute to start
    sql: |
      SELECT 1 FROM live JOIN kv USING (id) WHERE live.key = '/registry/deployments/default/heron'
        AND json_extract(value, '$.spec.template.spec.containers[0].command') LIKE '%sleep 60%nginx%'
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
  - type: |
      edit heron.yaml livenessProbe readinessProbe
      kubectl apply -f heron.yaml
      kuberow clock +90s
    red: a liveness probe detects a hang within 15 seconds
  - type: |
      edit heron.yaml 'failureThreshold: 3' 'initialDelaySeconds: 70'
      kubectl apply -f heron.yaml
      kuberow clock +90s
    red: a pod is not ready until it can respond

debrief: >
  The application was never broken; its liveness probe kept killing it. Because the pod now becomes ready only when it
  can respond, future rolling updates will also keep the old pod until the new one has started.

can: You can choose the right probe, and recognize a restart loop that a probe causes.
