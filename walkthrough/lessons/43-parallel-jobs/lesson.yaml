# The format is described in docs/writing-lessons.md.
version: 2
podSimulation: full
names:
  heron: [heron, otter, raven]

setup:
  - kubectl apply -f heron.yaml

checks:
  - fact: the CronJob's Jobs complete exactly three pods, all at once
    sql: |
      SELECT 1 FROM all_objects WHERE key = '/registry/cronjobs/default/heron'
        AND json ->> '$.spec.jobTemplate.spec.parallelism' >= 3
        -- Without completions, a Job starts as many pods as parallelism says, and replaces none that succeeds.
        AND coalesce(json ->> '$.spec.jobTemplate.spec.completions', json ->> '$.spec.jobTemplate.spec.parallelism') = 3
    sees: |
      SELECT 'it has ' || coalesce(group_concat(
        printf('completions: %s and parallelism: %s', coalesce(job ->> 'completions', 'unset'),
          coalesce(job ->> 'parallelism', 'unset')),
        ', '), 'not been created')
      FROM (SELECT json -> '$.spec.jobTemplate.spec' AS job FROM all_objects
        WHERE key = '/registry/cronjobs/default/heron')
    hints:
      - The file has three nested specs. Which is the Job's?
      - Put `completions` and `parallelism` next to the deadline, and apply the file.

  - fact: three pods of the Job trial have succeeded
    sql: SELECT 1 FROM all_objects WHERE key = '/registry/jobs/default/trial' AND json ->> '$.status.succeeded' = 3
    sees: |
      SELECT 'trial is ' || coalesce(group_concat(
        status || ' with ' || completions || ' completions',
        ', '), 'missing')
      FROM jobs WHERE name = 'trial'
    hints:
      - A Job copies the template once. If yours is older than your change, delete it and create it again.

solve:
  - |
    edit heron.yaml 'activeDeadlineSeconds: 100' 'activeDeadlineSeconds: 100
          completions: 3
          parallelism: 3'
    kubectl apply -f heron.yaml
    kubectl create job trial --from=cronjob/heron
    kuberow clock +2m
  - |
    kubectl patch cronjob heron -p 'spec: {jobTemplate: {spec: {completions: 3, parallelism: 3}}}'
    kubectl create job trial --from=cronjob/heron
    kuberow clock +2m
  # A Job for a work queue has no completions.
  - |
    kubectl patch cronjob heron -p 'spec: {jobTemplate: {spec: {parallelism: 3}}}'
    kubectl create job trial --from=cronjob/heron
    kuberow clock +2m

wrong:
  # The start of the exercise.
  - red:
      - the CronJob's Jobs complete exactly three pods, all at once
      - three pods of the Job trial have succeeded
  - type: |
      kubectl create job trial --from=cronjob/heron
      kubectl patch cronjob heron -p 'spec: {jobTemplate: {spec: {completions: 3, parallelism: 3}}}'
      kuberow clock +2m
    red: three pods of the Job trial have succeeded
  # Changes the CronJob back after the test.
  - type: |
      kubectl patch cronjob heron -p 'spec: {jobTemplate: {spec: {completions: 3, parallelism: 3}}}'
      kubectl create job trial --from=cronjob/heron
      kubectl patch cronjob heron -p 'spec: {jobTemplate: {spec: {parallelism: 2}}}'
      kuberow clock +70s
    red: the CronJob's Jobs complete exactly three pods, all at once

debrief: >
  A Job copies its CronJob's template once, so a change affects only future Jobs. Start one by hand to test it, rather
  than wait a year.

can: You can spread work over several pods, limit its time, and run a CronJob on demand.
