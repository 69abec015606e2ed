# The format is described in docs/lessons.md.
version: 2

names:
  heron: [heron, otter, raven, ibex]

# The selector has stage=prod, but the pods have stage=production.
setup:
  - kubectl run client --image=curlimages/curl --command -- sleep infinity
  - kubectl create deployment web --image=nginx --replicas=2
  - kubectl expose deployment web --port=80
  - kubectl create deployment heron --image=nginx:1.28 --replicas=0
  - |
    kubectl patch deployment heron -p '{"spec":{"template":{"metadata":{"labels":{"stage":"production"}}}}}'
  - kubectl scale deployment heron --replicas=2
  - kubectl run heron-test --image=nginx:1.29 --labels=app=heron,stage=test
  - kubectl create service clusterip heron --tcp=80
  - kubectl set selector service heron app=heron,stage=prod

checks:
  - fact: both pods of the Deployment receive traffic, and so would replacements
    sql: |
      WITH reached AS (
        SELECT DISTINCT json_extract(e.value, '$.targetRef.name') AS name
        FROM label JOIN live USING (key) JOIN kv USING (id), json_each(kv.value, '$.endpoints') AS e
        WHERE label.name = 'kubernetes.io/service-name' AND label.value = 'heron' AND json_extract(e.value, '$.conditions.ready'))
      SELECT 'both' WHERE 2 <= (
        SELECT count(*) FROM reached JOIN owner ON owner.key = '/registry/pods/default/' || reached.name WHERE reached.name LIKE 'heron-%')
      -- Not regraded:
      AND 1 <= (SELECT count(*)
        FROM all_objects AS s, (SELECT name, json -> '$.spec.template.metadata.labels' AS labels FROM all_objects
          WHERE key = '/registry/deployments/default/heron') AS d
        WHERE s.key = '/registry/services/specs/default/heron'
          AND json_patch(labels, s.json -> '$.spec.selector') = labels)
    run: kubectl exec client -- curl -sS -m 5 http://heron
    sees: |
      SELECT iif(count(*), printf('the Service selects %s; ready endpoints: %d%s', s.selector,
          (SELECT count(DISTINCT pod) FROM service_backends WHERE service = 'heron' AND ready),
          iif(json_patch(labels, json_extract(o.json, '$.spec.selector')) = labels, '', '; new pods would not match')),
        'the Service or Deployment is missing')
      FROM services AS s, all_objects AS o, (SELECT json_extract(json, '$.spec.template.metadata.labels') AS labels
        FROM all_objects WHERE key = '/registry/deployments/default/heron')
      WHERE s.name = 'heron' AND o.key = '/registry/services/specs/default/heron'
    hints:
      - Compare the selector in `kubectl describe service heron` with `kubectl get pods --show-labels`.
      - A pod must match every label in the selector. See `kubectl set selector --help`.

  - fact: heron-test is running, but receives no traffic
    sql: |
      SELECT name FROM pods WHERE name = 'heron-test' AND status = 'Running' AND NOT EXISTS (
        SELECT * FROM label JOIN live USING (key) JOIN kv USING (id), json_each(kv.value, '$.endpoints') AS e
        WHERE label.name = 'kubernetes.io/service-name' AND label.value = 'heron' AND json_extract(e.value, '$.targetRef.name') = 'heron-test')
    sees: |
      SELECT iif(EXISTS (SELECT * FROM pods WHERE name = 'heron-test' AND status = 'Running'),
        'heron-test matches the selector', 'heron-test is not running')
    hints:
      - A selector can also match too much. Which label separates the Deployment's pods from `heron-test`?

  - fact: the Service has its original ClusterIP
    sql: |
      SELECT clusterip FROM services WHERE name = 'heron' AND clusterip = (
        SELECT json_extract(value, '$.spec.clusterIP') FROM kv WHERE key = '/registry/services/specs/default/heron' ORDER BY id LIMIT 1)
    sees: |
      SELECT 'it was ' || json_extract(value, '$.spec.clusterIP') FROM kv WHERE key = '/registry/services/specs/default/heron' ORDER BY id LIMIT 1
    hints:
      - A recreated Service gets a new ClusterIP, which breaks clients that still use the old one.
      - Run `kuberow lesson back`, and change the selector in place.

solve:
  - kubectl set selector service heron app=heron,stage=production
  # Changes the template, so that future pods match too.
  - |
    kubectl patch deployment heron -p '{"spec":{"template":{"metadata":{"labels":{"stage":"prod"}}}}}'
  # Relabels the test pod. A third replica is also acceptable.
  - |
    kubectl label pod heron-test app=test --overwrite
    kubectl set selector service heron app=heron
    kubectl scale deployment heron --replicas=3

wrong:
  # The start of the exercise.
  - red: both pods of the Deployment receive traffic, and so would replacements
  # The replacements of these pods would have the old label.
  - type: kubectl label pod -l stage=production stage=prod --overwrite
    red: both pods of the Deployment receive traffic, and so would replacements
  - type: kubectl set selector service heron app=heron
    red: heron-test is running, but receives no traffic
  - type: |
      kubectl set selector service heron app=heron
      kubectl delete pod heron-test
    red: heron-test is running, but receives no traffic
  - type: |
      kubectl delete service heron
      kubectl create service clusterip heron --tcp=80
      kubectl set selector service heron stage=production
    red: the Service has its original ClusterIP
  - type: |
      kubectl delete service heron
      kubectl create service clusterip heron --tcp=80
    red:
      - heron-test is running, but receives no traffic
      - the Service has its original ClusterIP
  - type: kubectl delete service heron
    red:
      - both pods of the Deployment receive traffic, and so would replacements
      - the Service has its original ClusterIP
  - type: kubectl delete pod heron-test
    red:
      - both pods of the Deployment receive traffic, and so would replacements
      - heron-test is running, but receives no traffic

debrief: >-
  A Service reaches exactly the pods that match every label in its selector. When one has no endpoints, compare its
  selector with the pods' labels first.

can: You can now diagnose a Service that has no endpoints, and control which pods receive its traffic.
