# The format is described in docs/writing-lessons.md.
version: 2
podSimulation: full

setup:
  - |
    kubectl patch storageclass standard -p 'allowVolumeExpansion: false'

checks:
  - fact: db-scratch has 3Gi
    sql: SELECT 1 FROM persistentvolumeclaims WHERE name = 'db-scratch' AND capacity IN ('3Gi', '3221225472')
    sees: |
      SELECT 'its capacity is ' || coalesce(max(json ->> '$.status.capacity.storage'), 'not set')
      FROM all_objects WHERE key = '/registry/persistentvolumeclaims/default/db-scratch'
    hints:
      - How do the two classes differ in `kubectl get storageclasses`?
      - Set `allowVolumeExpansion` in `standard`, and then raise the claim's request.

  - fact: keep is the only default class
    sql: |
      SELECT 1 WHERE 'keep' = (SELECT group_concat(name) FROM all_objects WHERE key LIKE '/registry/storageclasses/%'
        AND json ->> '$.metadata.annotations."storageclass.kubernetes.io/is-default-class"' = 'true')
    sees: |
      SELECT 'default classes: ' || coalesce(group_concat(name, ', '), 'none')
      FROM all_objects WHERE key LIKE '/registry/storageclasses/%'
        AND json ->> '$.metadata.annotations."storageclass.kubernetes.io/is-default-class"' = 'true'
    hints:
      - Annotating one class does not remove the annotation from another.

solve:
  - |
    kubectl patch storageclass standard -p 'allowVolumeExpansion: true'
    kubectl patch pvc db-scratch -p 'spec: {resources: {requests: {storage: 3Gi}}}'
    kubectl annotate storageclass keep storageclass.kubernetes.io/is-default-class=true
    kubectl annotate storageclass standard storageclass.kubernetes.io/is-default-class-
  - |
    kubectl annotate storageclass standard storageclass.kubernetes.io/is-default-class=false --overwrite
    kubectl annotate storageclass keep storageclass.kubernetes.io/is-default-class=true
    kubectl patch storageclass standard -p 'allowVolumeExpansion: true'
    kubectl patch pvc db-scratch -p 'spec: {resources: {requests: {storage: 3Gi}}}'

wrong:
  # The start of the exercise.
  - red:
      - db-scratch has 3Gi
      - keep is the only default class
  - type: |
      kubectl patch storageclass standard -p 'allowVolumeExpansion: true'
      kubectl patch pvc db-scratch -p 'spec: {resources: {requests: {storage: 3Gi}}}'
      kubectl annotate storageclass keep storageclass.kubernetes.io/is-default-class=true
    red: keep is the only default class
  # The class does not allow the expansion.
  - type: |
      kubectl patch pvc db-scratch -p 'spec: {resources: {requests: {storage: 3Gi}}}'
      kubectl annotate storageclass keep storageclass.kubernetes.io/is-default-class=true
      kubectl annotate storageclass standard storageclass.kubernetes.io/is-default-class-
    red: db-scratch has 3Gi

debrief: >
  A class's `allowVolumeExpansion` applies to existing claims too. The default class matters only for new ones, so
  `db-scratch` stays in `standard`.

can: You can define a StorageClass, expand a claim, and give a pod a temporary one.
