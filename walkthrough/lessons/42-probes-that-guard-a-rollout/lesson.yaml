# The format is described in docs/writing-lessons.md.
version: 2
podSimulation: full
names:
  heron: [heron, otter, raven]

setup:
  - kubectl apply -f heron.yaml

checks:
  - fact: the readiness probe runs redis-cli ping, and a pod has passed it
    sql: |
      SELECT 1 FROM container_specs WHERE kind = 'Deployment' AND name = 'heron'
        AND json ->> '$.readinessProbe.exec.command' LIKE '%redis-cli%ping%'
      -- Not regraded:
      AND json ->> '$.readinessProbe.exec.command' IN (
        SELECT value ->> '$.spec.containers[0].readinessProbe.exec.command' FROM kv
        WHERE kv.key GLOB '/registry/pods/default/heron-*' AND value ->> '$.status.containerStatuses[0].ready')
      -- A shell runs only the item after -c. The later ones are its $0, $1 and so on.
      AND (json ->> '$.readinessProbe.exec.command[0]' GLOB '*sh'
        AND json ->> '$.readinessProbe.exec.command[1]' GLOB '-*c*'
        AND json ->> '$.readinessProbe.exec.command[2]' NOT LIKE '%ping%'
        AND json ->> '$.readinessProbe.exec.command[2]' NOT GLOB '*$[0-9@*]*') IS NOT 1
    sees: |
      SELECT coalesce('it runs the program ' || max(iif(item.key = 0, '"' || item.value || '"', NULL)) || ' with '
        || coalesce(group_concat('"' || item.value || '"', ', ') FILTER (WHERE item.key > 0), 'no arguments')
        || ', which a pod must pass', 'it runs no command')
      FROM container_specs AS c, json_each(c.json, '$.readinessProbe.exec.command') AS item
      WHERE kind = 'Deployment' AND name = 'heron'
    hints:
      - A probe has exactly one method, so replace `httpGet` with `exec`.
      - No shell splits a probe's command, so each word is an item of the list. `kuberow clock +30s` skips the wait.

  - fact: the liveness probe is a TCP probe of port 6379
    sql: |
      SELECT 1 FROM container_specs WHERE kind = 'Deployment' AND name = 'heron'
        AND json ->> '$.livenessProbe.tcpSocket.port' IN (
          SELECT 6379 UNION SELECT port_name FROM container_ports AS p
          WHERE p.key = container_specs.key AND p.container = container_specs.container AND port = 6379)
    sees: |
      SELECT coalesce('it connects to port ' || max(json ->> '$.livenessProbe.tcpSocket.port'), 'it has no tcpSocket')
      FROM container_specs WHERE kind = 'Deployment' AND name = 'heron'
    hints:
      - Use `tcpSocket` as `web.yaml` does, with the port's number, or a name that the container gives it.

  - fact: the rollout has finished
    run: kubectl rollout status deployment/heron --watch=false
    output: successfully
    hints:
      - What do the new pod's events say after `kuberow clock +30s`?

solve:
  - |
    edit heron.yaml 'httpGet: {path: /ready, port: 80}' 'exec: {command: [redis-cli, ping]}'
    edit heron.yaml 'httpGet: {path: /alive, port: 80}' 'tcpSocket: {port: 6379}'
    kubectl apply -f heron.yaml
    kuberow clock +30s
  - |
    edit heron.yaml 'httpGet: {path: /ready, port: 80}' 'exec: {command: [sh, -c, redis-cli ping | grep PONG]}'
    edit heron.yaml 'httpGet: {path: /alive, port: 80}' 'tcpSocket: {port: db}'
    edit heron.yaml 'image: redis' 'image: redis
              ports: [{name: db, containerPort: 6379}]'
    kubectl replace -f heron.yaml
    kuberow clock +30s

wrong:
  # The start of the exercise.
  - red:
      - the readiness probe runs redis-cli ping, and a pod has passed it
      - the liveness probe is a TCP probe of port 6379
      - the rollout has finished
  - type: |
      edit heron.yaml 'httpGet: {path: /ready, port: 80}' 'exec: {command: [redis-cli, ping]}'
      kubectl apply -f heron.yaml
      kuberow clock +10s
    red: the liveness probe is a TCP probe of port 6379
  - type: |
      edit heron.yaml 'httpGet: {path: /ready, port: 80}' 'exec: {command: [sh, -c, redis-cli, ping]}'
      edit heron.yaml 'httpGet: {path: /alive, port: 80}' 'tcpSocket: {port: 6379}'
      kubectl apply -f heron.yaml
      kuberow clock +30s
    red: the readiness probe runs redis-cli ping, and a pod has passed it
  - type: |
      edit heron.yaml 'httpGet: {path: /ready, port: 80}' 'exec: {command: [redis-cli, ping]}'
      edit heron.yaml '  selector:' '  minReadySeconds: 300
        selector:'
      kubectl apply -f heron.yaml
      kuberow clock +10s
    red:
      - the liveness probe is a TCP probe of port 6379
      - the rollout has finished
  - type: |
      edit heron.yaml 'httpGet: {path: /alive, port: 80}' 'tcpSocket: {port: 6379}'
      kubectl apply -f heron.yaml
    red:
      - the readiness probe runs redis-cli ping, and a pod has passed it
      - the rollout has finished
  - type: |
      edit heron.yaml 'httpGet: {path: /ready, port: 80}' 'tcpSocket: {port: 6379}'
      kubectl apply -f heron.yaml
      kuberow clock +10s
    red:
      - the readiness probe runs redis-cli ping, and a pod has passed it
      - the liveness probe is a TCP probe of port 6379

debrief: >
  A rolling update is only as careful as its probes, because readiness is all that it waits for. Choose a probe that
  the program can answer.

can: You can probe a program that does not speak HTTP, and return to any earlier pod template.
