# The format is described in docs/lessons.md.
version: 2
podSimulation: full
names:
  heron: [heron, otter, raven, ibex]

setup:
  - kubectl run content --image=hashicorp/http-echo -- -text=Hello
  - kubectl apply -f heron.yaml

checks:
  # The query rejects a page that was written into the server's own file system.
  - fact: every pod of heron is ready, and nginx serves the price list from a volume that it shares with refresh
    sql: |
      WITH mounts AS (
        SELECT c.value ->> 'name' AS container, m.value ->> 'name' AS volume, m.value ->> 'mountPath' AS path
        FROM all_objects AS o, json_each(o.json, '$.spec.template.spec') AS list, json_each(list.value) AS c,
          json_each(c.value, '$.volumeMounts') AS m
        WHERE o.key = '/registry/deployments/default/heron' AND list.key IN ('containers', 'initContainers')
          AND o.json ->> '$.status.readyReplicas' = o.json ->> '$.status.replicas')
      SELECT 1 FROM mounts AS served JOIN mounts AS written USING (volume)
      WHERE served.container = 'server' AND served.path GLOB '/usr/share/nginx*' AND written.container = 'refresh'
    run: kubectl exec deployment/heron -c server -- curl -sS localhost
    output: Prices as of
    sees: |
      SELECT coalesce(
        (SELECT name || ' is in ' || status FROM pods WHERE name LIKE 'heron-%' AND status <> 'Running'),
        'run curl localhost in the container server to see what it serves')
    hints:
      - What is the kubelet waiting for, and will that ever happen? Once nginx runs, which directory does it serve?
      - Compare `refresh` with `logger` in `site.yaml`, and then the `volumeMounts` of the two servers.

  - fact: refresh keeps running
    sql: |
      SELECT 1 FROM live JOIN kv USING (id), json_tree(kv.value, '$.status') AS c
      WHERE resource = 'pods' AND name LIKE 'heron-%' AND c.type = 'object'
        AND json_extract(kv.value, '$.metadata.deletionTimestamp') IS NULL
        AND json_extract(c.value, '$.name') = 'refresh' AND json_extract(c.value, '$.state.running') IS NOT NULL
    sees: |
      SELECT 'refresh is ' || coalesce(group_concat(state || ' in ' || pod, ', '), 'in no pod')
      FROM pod_containers WHERE pod LIKE 'heron-%' AND container = 'refresh'
    hints:
      - If `refresh` exits, how old will the prices be tomorrow?
      - Keep the loop, and see `kubectl explain pod.spec.initContainers.restartPolicy`.

  - fact: a container that writes the list starts before nginx
    sql: |
      SELECT 1 FROM live JOIN kv USING (id), json_each(kv.value, '$.spec.template.spec.initContainers') AS c
      WHERE live.key = '/registry/deployments/default/heron'
        AND c.value LIKE '%index.html%' AND EXISTS (
          SELECT 1 FROM json_each(c.value, '$.volumeMounts') AS written,
            json_each(kv.value, '$.spec.template.spec.containers') AS app,
            json_each(app.value, '$.volumeMounts') AS served
          WHERE app.value ->> 'name' = 'server' AND served.value ->> 'name' = written.value ->> 'name'
            AND written.value ->> 'readOnly' IS NOT 1)
    sees: |
      SELECT iif(count(*), 'no init container writes index.html to a volume of nginx', 'the pod has no init container')
      FROM container_specs WHERE key = '/registry/deployments/default/heron' AND type <> 'app'
    hints:
      - Which of a pod's two lists of containers has a guaranteed order?
      - A container can stay in `initContainers` and keep running, as `logger` does in `site.yaml`.

solution: >
  An endless loop must be a sidecar, and the volume must be mounted where nginx looks for pages.

solve:
  - |
    edit heron.yaml '          image: busybox' '          image: busybox
              restartPolicy: Always'
    edit heron.yaml /var/www /usr/share/nginx/html
    kubectl apply -f heron.yaml
  # The older pattern: an init container writes the first page, and an ordinary container refreshes it.
  - |
    edit heron.yaml '      containers:' ''
    edit heron.yaml 'initContainers:' 'initContainers:
            - name: first
              image: busybox
              command: [sh, -c, "echo Prices as of $(date) >/page/index.html"]
              volumeMounts: [{name: page, mountPath: /page}]
          containers:'
    edit heron.yaml /var/www /usr/share/nginx/html
    kubectl apply -f heron.yaml

wrong:
  # The start of the exercise.
  - red: every pod of heron is ready, and nginx serves the price list from a volume that it shares with refresh
  - type: |
      edit heron.yaml 'sleep 10 & wait' break
      edit heron.yaml /var/www /usr/share/nginx/html
      kubectl apply -f heron.yaml
    red: refresh keeps running
  # nginx serves a page of its own, which is never refreshed.
  - type: |
      edit heron.yaml '          image: busybox' '          image: busybox
                restartPolicy: Always'
      edit heron.yaml 'image: nginx' 'image: nginx
                command: [sh, -c, "echo Prices as of 1999 >/usr/share/nginx/html/index.html;
                  exec nginx -g \"daemon off;\""]'
      kubectl apply -f heron.yaml
    red: every pod of heron is ready, and nginx serves the price list from a volume that it shares with refresh
  - type: |
      edit heron.yaml '      containers:' ''
      edit heron.yaml initContainers containers
      edit heron.yaml /var/www /usr/share/nginx/html
      kubectl apply -f heron.yaml
    red: a container that writes the list starts before nginx
  # Another container writes the list.
  - type: |
      edit heron.yaml '      containers:' ''
      edit heron.yaml initContainers containers
      edit heron.yaml 'name: refresh' 'name: writer'
      edit heron.yaml /var/www /usr/share/nginx/html
      kubectl apply -f heron.yaml
    red:
      - every pod of heron is ready, and nginx serves the price list from a volume that it shares with refresh
      - refresh keeps running
      - a container that writes the list starts before nginx
  # refresh has the volume, but exits without writing to it.
  - type: |
      edit heron.yaml '      containers:' ''
      edit heron.yaml 'name: refresh' 'name: writer'
      edit heron.yaml 'initContainers:' 'initContainers:
              - {name: refresh, image: busybox, command: ["true"], volumeMounts: [{name: page, mountPath: /page}]}
            containers:'
      edit heron.yaml /var/www /usr/share/nginx/html
      kubectl apply -f heron.yaml
    red:
      - refresh keeps running
      - a container that writes the list starts before nginx
  - type: |
      edit heron.yaml '      containers:' ''
      edit heron.yaml initContainers containers
      kubectl apply -f heron.yaml
    red:
      - every pod of heron is ready, and nginx serves the price list from a volume that it shares with refresh
      - a container that writes the list starts before nginx
  - type: |
      edit heron.yaml 'sleep 10 & wait' break
      kubectl apply -f heron.yaml
    red:
      - every pod of heron is ready, and nginx serves the price list from a volume that it shares with refresh
      - refresh keeps running

debrief: >
  The kubelet waits for an init container to finish, but only for a sidecar to start. So an endless loop must not be a
  plain init container. And a volume must be mounted where the program looks.

can: You can order the containers of a pod, and share files between them.
