# The format is described in docs/lessons.md.
version: 2

names:
  heron: [heron, otter, raven, ibex]

checks:
  - fact: an object named heron exists
    sql: SELECT key FROM live WHERE name = 'heron'
    sees: |
      SELECT 'the last object that you created is ' || object FROM history
      WHERE change = 'created' AND cause_revision IS NULL AND agent LIKE 'kubectl%' ORDER BY revision DESC
    hints:
      - In `kubectl create deployment web`, which word was the kind, and which was the name?
      - "`kubectl create --help` lists the kinds. Look for one that only stores data."

  - fact: you created it, and no controller reacted or will react
    sql: |
      SELECT object FROM history AS mine
      WHERE object LIKE '%/heron' AND change = 'created' AND cause_revision IS NULL
        AND NOT EXISTS (SELECT * FROM history WHERE cause_revision = mine.revision)
        AND object NOT LIKE 'cronjobs/%'
    sees: |
      SELECT iif(cause_revision IS NULL, 'a controller reacts to a CronJob when its time comes',
        agent || ' reacted to ' || cause_object) FROM history
      WHERE cause_object LIKE '%/heron' OR object LIKE 'cronjobs/%/heron' ORDER BY revision DESC LIMIT 1
    hints:
      - Run `kuberow ripple`. What work did your object give the controllers?
      - >-
        No controller acts on an object that only stores data, such as configuration. Objects of different kinds can
        share a name, so try another kind.

solve:
  - kubectl create configmap heron
  - kubectl create serviceaccount heron

wrong:
  # The start of the exercise.
  - red:
      - an object named heron exists
      - you created it, and no controller reacted or will react
  - type: kubectl create cronjob heron --image=busybox --schedule=@yearly
    red: you created it, and no controller reacted or will react
  - type: kubectl create deployment heron --image=nginx --replicas=0
    red: you created it, and no controller reacted or will react
  - type: kubectl create service clusterip heron --tcp=80
    red: you created it, and no controller reacted or will react

debrief: >-
  The API server only stores objects, and controllers do everything else. No controller had work to do for your object,
  so one command wrote one row.

can: You can now explain each step from `kubectl create deployment` to a running container.
