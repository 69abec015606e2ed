# The format is described in docs/writing-lessons.md.
version: 2
podSimulation: full
names:
  heron: [heron, otter, raven, ibex]

setup:
  - kubectl apply -f backends.yaml -f heron.yaml

checks:
  - fact: localhost:7000 reaches the Service stock
    run: kubectl exec deploy/heron -c app -- wget -qO- -T 3 localhost:7000
    output: from stock
    hints:
      - On which port does `proxy` listen, and where does it connect?
      - Its command has two ports. `kubectl get service stock` shows the second.

  - fact: the adapter serves the status of app
    sql: |
      SELECT 1 FROM volume_mounts
      WHERE kind = 'Deployment' AND name = 'heron' AND container <> 'app' AND volume = 'work'
    run: kubectl exec deploy/heron -c app -- wget -qO- -T 3 localhost:9100/metrics
    output: app_orders 31
    sees: |
      SELECT 'mounts: ' || coalesce(group_concat(
        printf('%s has %s at %s', container, volume, mount_path),
        ', '), 'none')
      FROM volume_mounts WHERE kind = 'Deployment' AND name = 'heron'
    hints:
      - Which volume does `app` write to, and what is the file's name?
      - Mount that volume in `adapter`, and make its script read that file.

  - fact: the container app is unchanged
    sql: |
      SELECT 1 FROM container_specs AS c WHERE kind = 'Deployment' AND name = 'heron' AND json = (
        SELECT json_extract(value, '$.spec.template.spec.containers[0]') FROM kv
        WHERE kv.key = c.key ORDER BY mod_revision LIMIT 1)
    sees: |
      SELECT 'changed fields: ' || coalesce(group_concat(
        replace(field, 'spec.template.spec.', ''),
        ', '), 'it was replaced')
      FROM changes WHERE object = 'deployments/default/heron' AND field LIKE 'spec.template.spec.containers[0]%'
        AND id IN (SELECT id FROM kv WHERE version > 1)
    hints:
      - The helpers must fit the application. Undo your change to `app`.

solution: >
  The ambassador must listen where the application connects, and forward to the Service's port. The adapter must mount
  the application's volume, and read the file by its real name.

solve:
  - |
    edit heron.yaml '9000 -e nc rates 80' '7000 -e nc stock 8080'
    edit heron.yaml 'name: status, mountPath' 'name: work, mountPath'
    edit heron.yaml /in/now /in/state
    kubectl apply -f heron.yaml
  - |
    edit heron.yaml '9000 -e nc rates 80' '7000 -s 127.0.0.1 -e nc stock.default 8080'
    edit heron.yaml 'name: status, mountPath: /in' 'name: work, mountPath: /var/app, readOnly: true'
    edit heron.yaml /in/now /var/app/state
    kubectl apply -f heron.yaml

wrong:
  # The start of the exercise.
  - red:
      - localhost:7000 reaches the Service stock
      - the adapter serves the status of app
  - type: |
      edit heron.yaml '9000 -e nc rates 80' '7000 -e nc stock 8080'
      edit heron.yaml /in/now /var/app/state
      kubectl apply -f heron.yaml
    red: the adapter serves the status of app
  - type: |
      edit heron.yaml '9000 -e nc rates 80' '7000 -e nc stock 8080'
      edit heron.yaml 'name: status, mountPath' 'name: work, mountPath'
      edit heron.yaml /var/app/state /var/app/now
      kubectl apply -f heron.yaml
    red: the container app is unchanged
  - type: |
      edit heron.yaml '9000 -e nc rates 80' '7000 -e nc stock 8080'
      edit heron.yaml /var/app/state /var/app/now
      kubectl apply -f heron.yaml
    red:
      - the adapter serves the status of app
      - the container app is unchanged
  - type: |
      edit heron.yaml 'name: status, mountPath' 'name: work, mountPath'
      edit heron.yaml /var/app/state /var/app/now
      kubectl apply -f heron.yaml
    red:
      - localhost:7000 reaches the Service stock
      - the container app is unchanged

debrief: >
  Containers in a pod always share `localhost`, but share files only through a volume. You fitted the helpers to the
  application, and its image never changed.

can: You can fit an application into a cluster with helper containers, without changing its image.
