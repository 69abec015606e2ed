# The format is described in docs/writing-lessons.md.
version: 2
podSimulation: full
names:
  heron: [heron, otter, raven]
  TEAMUID: SELECT uid FROM live WHERE key = '/registry/configmaps/default/team'

setup:
  - kubectl create -f objects.yaml
  - kubectl create configmap team
  - kubectl delete configmap logs heron --wait=false

checks:
  - fact: the disk of heron was removed before your finalizer, and only its other finalizer remains
    sql: |
      SELECT 1 FROM all_objects AS waiting, all_objects AS disks
      WHERE waiting.name = 'heron' AND waiting.json ->> '$.metadata.finalizers' = '["example.com/audit"]'
        AND disks.name = 'disks' AND disks.json ->> '$.data.heron' IS NULL
      -- Not regraded:
      -- The disk was already gone when the finalizer was removed.
      AND (SELECT value ->> '$.data.heron' FROM kv WHERE key = disks.key AND id < (
          SELECT min(id) FROM kv WHERE key = waiting.key AND id > (
            SELECT max(id) FROM kv WHERE key = waiting.key
              AND value ->> '$.metadata.finalizers' LIKE '%example.com/disk%'))
        ORDER BY id DESC) IS NULL
    sees: |
      SELECT CASE
        WHEN count(*) < 2 THEN 'the ConfigMap heron or disks is gone'
        WHEN max(json ->> '$.data.heron') NOT NULL THEN 'disks still has the key heron'
        WHEN max(json ->> '$.metadata.finalizers') LIKE '%example.com/disk%' THEN 'it still has example.com/disk'
        ELSE 'its finalizer was removed before its disk' END
      FROM all_objects WHERE key IN ('/registry/configmaps/default/heron', '/registry/configmaps/default/disks')
    hints:
      - Remove one item with `kubectl edit`, or with a JSON patch for `/metadata/finalizers/1`.
      - If a ConfigMap has disappeared, or the finalizer went first, run `kuberow lesson back`.

  - fact: team owns disks
    sql: SELECT 1 FROM owner JOIN live USING (uid) WHERE live.name = 'team' AND owner.key LIKE '%/default/disks'
    sees: |
      SELECT coalesce('its owner has the UID ' || max(json ->> '$.metadata.ownerReferences[0].uid'),
        iif(count(*), 'it has no owner', 'it was deleted'))
      FROM all_objects WHERE key = '/registry/configmaps/default/disks'
    hints:
      - "`kubectl get configmap team -o yaml` has all four values for the reference."

  - fact: the Lease has no holder
    sql: SELECT 1 FROM all_objects WHERE name = 'cleaner' AND coalesce(json ->> '$.spec.holderIdentity', '') = ''
    sees: |
      SELECT coalesce('its holder is ' || max(json ->> '$.spec.holderIdentity'), 'it does not exist')
      FROM all_objects WHERE name = 'cleaner'
    hints:
      - Keep the Lease, and set `holderIdentity` to `null`.

solve:
  - |
    kubectl patch configmap disks -p 'data: {heron: null}'
    kubectl patch configmap heron --type=json -p '[{op: remove, path: /metadata/finalizers/1}]'
    kubectl patch configmap disks -p 'metadata: {ownerReferences: [
      {apiVersion: v1, kind: ConfigMap, name: team, uid: TEAMUID}]}'
    kubectl patch lease cleaner -p 'spec: {holderIdentity: null}'
  - |
    kubectl patch configmap disks -p 'data: null
    metadata: {ownerReferences: [{apiVersion: v1, kind: ConfigMap, name: team, uid: TEAMUID}]}'
    kubectl patch configmap heron --type=merge -p 'metadata: {finalizers: [example.com/audit]}'
    kubectl patch lease cleaner -p 'spec: {holderIdentity: ""}'

wrong:
  # The start of the exercise.
  - red:
      - the disk of heron was removed before your finalizer, and only its other finalizer remains
      - team owns disks
      - the Lease has no holder
  - type: |
      kubectl patch configmap disks -p 'data: null
      metadata: {ownerReferences: [{apiVersion: v1, kind: ConfigMap, name: team, uid: TEAMUID}]}'
      kubectl patch configmap heron -p 'metadata: {finalizers: null}'
      kubectl patch lease cleaner -p 'spec: {holderIdentity: null}'
    red: the disk of heron was removed before your finalizer, and only its other finalizer remains
  # A crash between the first two commands would leave the disk behind.
  - type: |
      kubectl patch configmap heron --type=json -p '[{op: remove, path: /metadata/finalizers/1}]'
      kubectl patch configmap disks -p 'data: null
      metadata: {ownerReferences: [{apiVersion: v1, kind: ConfigMap, name: team, uid: TEAMUID}]}'
      kubectl patch lease cleaner -p 'spec: {holderIdentity: null}'
    red: the disk of heron was removed before your finalizer, and only its other finalizer remains
  - type: |
      kubectl patch configmap disks -p 'data: {heron: null}'
      kubectl patch configmap heron --type=json -p '[{op: remove, path: /metadata/finalizers/1}]'
    red:
      - team owns disks
      - the Lease has no holder
  - type: |
      kubectl patch configmap disks -p 'metadata: {ownerReferences: [
        {apiVersion: v1, kind: ConfigMap, name: team, uid: TEAMUID}]}'
    red:
      - the disk of heron was removed before your finalizer, and only its other finalizer remains
      - the Lease has no holder
  - type: |
      kubectl patch lease cleaner -p 'spec: {holderIdentity: null}'
    red:
      - the disk of heron was removed before your finalizer, and only its other finalizer remains
      - team owns disks

debrief: >
  Leases and finalizers are only agreements among clients. The API server can't tell whether the cleanup was done, so
  remove the finalizer last.

can: You can take over a Lease, finish a stuck deletion, and give an object an owner.
