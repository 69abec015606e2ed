# The format is described in docs/lessons.md.
version: 2
podSimulation: full
names:
  heron: [heron, otter, raven, ibex]

checks:
  - fact: the CronJob heron exists
    sql: SELECT 1 FROM cronjobs WHERE namespace = 'default' AND name = 'heron'
    sees: |
      SELECT 'the namespace default has no CronJob with that name'
    hints:
      - Run `kubectl apply -f heron.yaml`. Which field does the error name?
      - A container that always restarts can never finish. The error lists the policies that a Job accepts.

  # The controller records the scheduled time in an annotation, which a Job that was started by hand lacks.
  - fact: two scheduled backups, five minutes apart, have completed
    sql: |
      WITH runs AS (
        SELECT max(json_extract(value, '$.status.succeeded')) AS succeeded, strftime('%s',
          json_extract(value, '$.metadata.annotations."batch.kubernetes.io/cronjob-scheduled-timestamp"')) AS due
        FROM kv WHERE key GLOB '/registry/jobs/default/heron-*' GROUP BY due)
      SELECT 1 FROM (SELECT due - lag(due) OVER (ORDER BY due) AS gap FROM runs WHERE succeeded) WHERE gap = 300
    sees: |
      SELECT 'the schedule is "' || schedule || '"; test it with kuberow clock +11m' FROM cronjobs WHERE name = 'heron'
    hints:
      - Advance the clock and run `kubectl get jobs`. How many times per hour does the schedule match?
      - A plain 5 in the first field means five minutes past each hour. Use a step, written with a slash.

  - fact: a slow backup can finish, and no other starts in the meantime
    sql: |
      SELECT 1 FROM live JOIN kv USING (id) WHERE live.key = '/registry/cronjobs/default/heron'
        AND json_extract(value, '$.spec.concurrencyPolicy') = 'Forbid'
        AND (value ->> '$.spec.jobTemplate.spec.activeDeadlineSeconds' <= 300) IS NOT 1
        AND (value ->> '$.spec.jobTemplate.spec.template.spec.activeDeadlineSeconds' <= 300) IS NOT 1
    sees: |
      SELECT 'when the next backup is due, a slow one would be '
        || CASE value ->> '$.spec.concurrencyPolicy'
          WHEN 'Replace' THEN 'deleted' WHEN 'Allow' THEN 'overlapped' ELSE 'past its deadline' END
      FROM live JOIN kv USING (id) WHERE live.key = '/registry/cronjobs/default/heron'
    hints:
      - Suppose that a backup takes seven minutes. What does the controller do after five?
      - Compare the three values in `kubectl explain cronjob.spec.concurrencyPolicy`.

solution: >
  A Job's container must be allowed to finish, the schedule needs a step, and `Forbid` holds back a run while the
  previous one is active.

solve:
  - |
    edit heron.yaml 'restartPolicy: Always' 'restartPolicy: Never'
    edit heron.yaml '"5 * * * *"' '"*/5 * * * *"'
    edit heron.yaml 'concurrencyPolicy: Allow' 'concurrencyPolicy: Forbid'
    kubectl apply -f heron.yaml
    kuberow clock +11m
  - |
    kubectl create cronjob heron --image=busybox --schedule='2-59/5 * * * *' -- sh -c 'sleep 20; echo done'
    kubectl patch cronjob heron -p '{"spec":{"concurrencyPolicy":"Forbid","successfulJobsHistoryLimit":1}}'
    kuberow clock +11m

wrong:
  # The start of the exercise.
  - red:
      - the CronJob heron exists
      - two scheduled backups, five minutes apart, have completed
      - a slow backup can finish, and no other starts in the meantime
  - type: |
      edit heron.yaml Always Never
      edit heron.yaml Allow Forbid
      kubectl apply -f heron.yaml
      kubectl create job heron-1 --from=cronjob/heron
      kuberow clock +5m
      kubectl create job heron-2 --from=cronjob/heron
      kuberow clock +30s
    red: two scheduled backups, five minutes apart, have completed
  - type: |
      edit heron.yaml Always Never
      edit heron.yaml '"5 ' '"*/5 '
      edit heron.yaml Allow Replace
      kubectl apply -f heron.yaml
      kuberow clock +11m
    red: a slow backup can finish, and no other starts in the meantime
  # The deadline would kill a slow backup.
  - type: |
      kubectl create cronjob heron --image=busybox --schedule='*/5 * * * *' -- echo done
      kubectl patch cronjob heron -p 'spec: {concurrencyPolicy: Forbid,
        jobTemplate: {spec: {activeDeadlineSeconds: 60}}}'
      kuberow clock +11m
    red: a slow backup can finish, and no other starts in the meantime
  - type: |
      edit heron.yaml Always Never
      kubectl apply -f heron.yaml
    red:
      - two scheduled backups, five minutes apart, have completed
      - a slow backup can finish, and no other starts in the meantime
  - type: |
      kubectl create cronjob heron --image=busybox --schedule='*/5 * * * *' -- echo done
      kuberow clock +11m
      kubectl delete cronjob heron
    red:
      - the CronJob heron exists
      - a slow backup can finish, and no other starts in the meantime

debrief: >
  Check a new CronJob by the Jobs that it creates. The API server caught only one of the three mistakes. The other two
  were valid settings that meant something else.

can: You can run a task once or on a schedule, and control its retries and overlaps.
