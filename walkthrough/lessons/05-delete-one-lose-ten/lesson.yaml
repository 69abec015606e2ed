# The format is described in docs/lessons.md.
version: 2

names:
  heron: [heron, otter, raven, ibex]

setup:
  - kubectl create deployment web --image=nginx --replicas=10
  - kubectl create deployment shop --image=nginx --replicas=10
  - kubectl create deployment heron --image=nginx --replicas=3

checks:
  - fact: the Deployment heron is deleted
    sql: SELECT 'gone' WHERE NOT EXISTS (SELECT * FROM deployments WHERE name = 'heron')
    sees: |
      SELECT 'it still exists, with ' || ready || ' replicas ready' FROM deployments WHERE name = 'heron'
    hints:
      - Both background and foreground deletion would delete the pods too.
      - "`--cascade` has a third value. See `kubectl delete --help`."

  - fact: its ReplicaSet is deleted
    sql: SELECT 'gone' WHERE NOT EXISTS (SELECT * FROM replicasets WHERE name LIKE 'heron-%')
    sees: SELECT name || ' still manages ' || desired || ' pods' FROM replicasets WHERE name LIKE 'heron-%'
    hints:
      - The ReplicaSet still owns the pods. Find it with `kubectl get replicasets`, and delete it in the same way.

  # original is the first three pods of the newest Deployment with that name.
  - fact: the original three pods are running
    sql: |
      WITH original(key) AS (
        SELECT key FROM kv WHERE key LIKE '/registry/pods/default/heron-%' AND version = 1 AND mod_revision > (
          SELECT max(mod_revision) FROM kv WHERE key = '/registry/deployments/default/heron' AND version = 1)
        ORDER BY id LIMIT 3
      )
      SELECT 'three' WHERE 3 = (SELECT count(*) FROM original JOIN live USING (key) JOIN pods USING (namespace, name) WHERE status = 'Running')
    sees: |
      SELECT 'at least one was deleted, or is not running'
    hints:
      - Run `kuberow ripple`. What deleted the pods, and why?
      - "`kuberow lesson back` restores them. Then read about `--cascade` in `kubectl delete --help`."

solve:
  - |
    kubectl delete deployment heron --cascade=orphan
    kubectl delete replicaset -l app=heron --cascade=orphan
  # The ReplicaSet releases the pods, so only their replacements are deleted.
  - |
    kubectl label pod -l app=heron app-
    kubectl delete deployment heron
  # Recovers from a failed attempt.
  - |
    kubectl delete deployment heron
    kubectl create deployment heron --image=nginx --replicas=3
    kubectl delete deployment heron --cascade=orphan
    kubectl delete replicaset --all --cascade=orphan

wrong:
  # The start of the exercise.
  - red:
      - the Deployment heron is deleted
      - its ReplicaSet is deleted
  - type: kubectl delete deployment heron --cascade=orphan
    red: its ReplicaSet is deleted
  - type: |
      kubectl delete deployment heron --cascade=orphan
      kubectl delete replicaset -l app=heron
    red: the original three pods are running
  # Three pods are running, but they are replacements.
  - type: |
      kubectl delete pod -l app=heron
      kubectl delete deployment heron --cascade=orphan
      kubectl delete replicaset -l app=heron --cascade=orphan
    red: the original three pods are running
  - type: |
      kubectl delete deployment heron
      kubectl run heron-1 --image=nginx
      kubectl run heron-2 --image=nginx
      kubectl run heron-3 --image=nginx
    red: the original three pods are running
  - type: |
      kubectl delete deployment heron --cascade=orphan
      kubectl delete pod -l app=heron
    red:
      - its ReplicaSet is deleted
      - the original three pods are running
  # A paused Deployment creates no ReplicaSet.
  - type: |
      kubectl rollout pause deployment heron
      kubectl delete replicaset -l app=heron
    red:
      - the Deployment heron is deleted
      - the original three pods are running

debrief: >-
  Deletion follows owner references. Your pods lost theirs, so the garbage collector leaves them alone. They are now
  orphans: if one is deleted, nothing replaces it.

can: You can now predict what a deletion will remove, and explain why an object is stuck terminating.
