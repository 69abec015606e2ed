# The format is described in docs/lessons.md.
version: 2

names:
  heron: [heron, otter, raven, ibex]

setup:
  - kubectl run client --image=curlimages/curl --command -- sleep infinity
  - kubectl create deployment shop --image=nginx:1.28 --replicas=4
  - kubectl expose deployment shop --port=80
  - kubectl create deployment heron --image=nginx:1.28 --replicas=4
  - |
    kubectl patch deployment heron -p '{"spec":{"strategy":{"type":"Recreate","rollingUpdate":null}}}'

checks:
  - fact: all 4 pods of heron run nginx:1.29, and are ready
    sql: |
      SELECT name FROM deployments
      WHERE name = 'heron' AND ready = '4/4' AND uptodate = 4 AND images LIKE '%nginx:1.29'
    sees: |
      SELECT ready || ' pods are ready, and ' || uptodate || ' have the image ' || images
      FROM deployments WHERE name = 'heron'
    hints:
      - Change the strategy before the image. Which field allowed `shop` to drop to three ready pods?
      - >-
        `kubectl explain deployment.spec.strategy --recursive` lists the fields. Then set the image as you did for
        `shop`.

  # at_that counts the ready pods at each revision of the last rollout.
  # sure is what the strategy guaranteed, so that a pod that happens to start quickly cannot pass the check.
  - fact: the last rollout guaranteed 4 ready pods throughout
    sql: |
      WITH moment(revision) AS (
        SELECT mod_revision FROM kv WHERE key LIKE '/registry/pods/default/heron-%' AND mod_revision >= (
          SELECT max(revision) FROM changes WHERE object = 'deployments/default/heron' AND field LIKE 'spec.template.%')
      ), at_that(revision, ready) AS (
        SELECT revision, (SELECT count(*) FROM pods_row WHERE ready = '1/1' AND status = 'Running' AND id IN (
          SELECT max(id) FROM kv WHERE key LIKE '/registry/pods/default/heron-%' AND mod_revision <= revision GROUP BY key))
        FROM moment
      ), rollout(replicas, missing) AS (
        SELECT value -> 'spec' ->> 'replicas', value ->> '$.spec.strategy.rollingUpdate.maxUnavailable' FROM kv
        WHERE key = '/registry/deployments/default/heron' AND mod_revision < (SELECT min(revision) FROM moment) ORDER BY id DESC LIMIT 1
      ), sure(ready) AS (
        SELECT replicas - iif(missing LIKE '%!%' ESCAPE '!', replicas * CAST(missing AS INTEGER) / 100, missing) FROM rollout
      )
      SELECT 'always' WHERE (SELECT min(ready) FROM at_that) >= 4 AND (SELECT ready FROM sure) >= 4
    sees: |
      WITH moment(revision) AS (
        SELECT mod_revision FROM kv WHERE key LIKE '/registry/pods/default/heron-%' AND mod_revision >= (
          SELECT max(revision) FROM changes WHERE object = 'deployments/default/heron' AND field LIKE 'spec.template.%')
      ), at_that(revision, ready) AS (
        SELECT revision, (SELECT count(*) FROM pods_row WHERE ready = '1/1' AND status = 'Running' AND id IN (
          SELECT max(id) FROM kv WHERE key LIKE '/registry/pods/default/heron-%' AND mod_revision <= revision GROUP BY key))
        FROM moment
      )
      SELECT iif(ready < 4, 'only ' || ready || ' ready at revision ' || revision, 'the strategy allowed fewer than 4 ready pods')
      FROM at_that ORDER BY ready, revision LIMIT 1
    hints:
      - Which field allowed `shop` to drop to three ready pods?
      - >-
        See `kubectl explain deployment.spec.strategy.rollingUpdate`. After changing the strategy, start another
        rollout with `kubectl rollout restart`.

solve:
  - |
    kubectl patch deployment heron -p 'spec: {strategy: {type: RollingUpdate, rollingUpdate: {maxUnavailable: 0}}}'
    kubectl set image deployment heron nginx=nginx:1.29
  # 25% of five rounds down to one, which the extra replica makes up for.
  - |
    kubectl scale deployment heron --replicas=5
    kubectl patch deployment heron -p '{"spec":{"strategy":{"type":"RollingUpdate"}}}'
    kubectl set image deployment heron nginx=nginx:1.29
    kubectl scale deployment heron --replicas=4
  # Only the last rollout counts.
  - |
    kubectl set image deployment heron nginx=nginx:1.29
    kubectl patch deployment heron -p '{"spec":{"strategy":{"type":"RollingUpdate","rollingUpdate":{"maxUnavailable":0}}}}'
    kubectl rollout restart deployment heron
  # Pausing lets the image change before the strategy.
  - |
    kubectl rollout pause deployment heron
    kubectl set image deployment heron nginx=nginx:1.29
    kubectl patch deployment heron -p '{"spec":{"strategy":{"type":"RollingUpdate","rollingUpdate":{"maxUnavailable":0}}}}'
    kubectl rollout resume deployment heron

wrong:
  # The start of the exercise.
  - red:
      - all 4 pods of heron run nginx:1.29, and are ready
      - the last rollout guaranteed 4 ready pods throughout
  - type: |
      kubectl patch deployment heron -p '{"spec":{"strategy":{"type":"RollingUpdate"}}}'
      kubectl set image deployment heron nginx=nginx:1.29
    red: the last rollout guaranteed 4 ready pods throughout
  - type: kubectl set image deployment heron nginx=nginx:1.29
    red: the last rollout guaranteed 4 ready pods throughout
  # Four pods stay ready, but none is replaced.
  - type: |
      kubectl patch deployment heron -p '{"spec":{"strategy":{"type":"RollingUpdate","rollingUpdate":{"maxUnavailable":0}}}}'
      kubectl set image deployment heron nginx=nginx:1.29-typo
    red: all 4 pods of heron run nginx:1.29, and are ready

debrief: >-
  To lose no capacity in a rollout, start each new pod before an old one stops. The price is spare room: the cluster
  must fit an extra pod.

can: You can now roll out a new version without downtime, and roll back a bad one.
