# The format is described in docs/lessons.md.
version: 2

names:
  web-5fc9f4bf66-nz57s: SELECT name FROM pods ORDER BY name LIMIT 1
  web-5fc9f4bf66-g2fhk: SELECT name FROM live JOIN kv USING (id) WHERE resource = 'pods' ORDER BY create_revision DESC LIMIT 1

setup:
  - kubectl create deployment web --image=nginx --replicas=2

checks:
  - fact: a running pod has no owner, and so belongs to no ReplicaSet
    sql: |
      SELECT name FROM pods
      WHERE status = 'Running' AND '/registry/pods/default/' || name NOT IN (SELECT key FROM owner)
    sees: |
      SELECT coalesce(group_concat(name || ' is ' || status, ', '), 'every pod has an owner')
      FROM pods WHERE '/registry/pods/default/' || name NOT IN (SELECT key FROM owner)
    hints:
      - A ReplicaSet doesn't know its pods by name. How does it find them?
      - You can change or remove a label on a running pod. See the examples in `kubectl label --help`.

  - fact: that pod came from web
    sql: |
      SELECT name FROM why JOIN pods USING (namespace, name)
      WHERE resource = 'pods' AND step = 0 AND agent = 'replicaset-controller'
        AND status = 'Running' AND key NOT IN (SELECT key FROM owner)
      -- Not regraded:
      AND name GLOB 'web-*'
    sees: |
      SELECT 'you created ' || name || ' yourself' FROM why
      WHERE resource = 'pods' AND step = 0 AND agent <> 'replicaset-controller'
    hints:
      - A new pod has none of the old pod's files, so the evidence is lost. Change the labels of an existing pod.

  - fact: web has 2 of 2 replicas ready
    sql: SELECT name FROM deployments WHERE name = 'web' AND ready = '2/2'
    sees: |
      SELECT coalesce(max(ready) || ' are ready', 'web does not exist') FROM deployments WHERE name = 'web'
    hints:
      - >-
        `kubectl get deployment web` shows the ready and desired replicas, and `kubectl scale` sets the desired
        number.

  - fact: the Deployment web was never deleted
    sql: |
      SELECT 1 WHERE 1 >= (SELECT count(*) FROM history WHERE object = 'deployments/default/web' AND change = 'created')
      -- Not regraded:
      AND NOT EXISTS (SELECT * FROM history WHERE object = 'deployments/default/web' AND change = 'deleted')
    sees: |
      SELECT 'it was deleted at revision ' || min(revision) FROM history
      WHERE object = 'deployments/default/web' AND change = 'deleted'
    hints:
      - While the Deployment was missing, nothing managed its pods. `kuberow lesson back` restores it.

solve:
  - kubectl label pod web-5fc9f4bf66-g2fhk app-
  - |
    kubectl scale deployment web --replicas=3
    kubectl label pod web-5fc9f4bf66-g2fhk pod-template-hash=odd --overwrite
    kubectl scale deployment web --replicas=2

wrong:
  # The start of the exercise.
  - red:
      - a running pod has no owner, and so belongs to no ReplicaSet
      - that pod came from web
  - type: kubectl run copy --image=nginx
    red: that pod came from web
  - type: |
      kubectl delete deployment web --cascade=orphan
      kubectl delete replicaset --all --cascade=orphan
      kubectl create deployment web --image=httpd --replicas=2
    red: the Deployment web was never deleted
  - type: |
      kubectl delete deployment web
      kubectl run copy --image=nginx
    red:
      - that pod came from web
      - web has 2 of 2 replicas ready
      - the Deployment web was never deleted
  - type: |
      kubectl delete deployment web --cascade=orphan
      kubectl delete replicaset --all --cascade=orphan
    red:
      - web has 2 of 2 replicas ready
      - the Deployment web was never deleted
  - type: |
      kubectl delete deployment web
      kubectl create deployment web --image=nginx --replicas=2
    red:
      - a running pod has no owner, and so belongs to no ReplicaSet
      - that pod came from web
      - the Deployment web was never deleted
  - type: kubectl scale deployment web --replicas=1
    red:
      - a running pod has no owner, and so belongs to no ReplicaSet
      - that pod came from web
      - web has 2 of 2 replicas ready
  # The pod belongs to a Job.
  - type: kubectl create job copy --image=nginx
    red:
      - a running pod has no owner, and so belongs to no ReplicaSet
      - that pod came from web

solution: >-
  A trailing minus sign removes a label.

debrief: >-
  Labels decide which pods belong to a ReplicaSet. When yours stopped matching, the controller counted one pod too few
  and created another. The old pod is yours to inspect.

can: You can now explain reconciliation, and isolate a pod for debugging.
