-- 9 points for green, 4 for the Ingress and 7 for the switch.
WITH
green AS MATERIALIZED (
  SELECT *, json -> '$.spec.containers[0]' AS main FROM owned_pods WHERE workload = 'Deployment default/kiosk-green'
),
blue AS (
  SELECT v.json -> '$.spec.template.spec' AS template, spec,
    'ConfigMap default/' || (v.json ->> '$.spec.template.spec.containers[0].envFrom[0].configMapRef.name') AS settings
  FROM object_versions AS v LEFT JOIN lab_objects USING (ref) WHERE ref = 'Deployment default/kiosk-blue' AND at_start
),
selects_blue AS (SELECT ref FROM selector_targets WHERE target = 'Deployment default/kiosk-blue'),
selects_green AS (SELECT ref FROM selector_targets WHERE target = 'Deployment default/kiosk-green'),
site AS (SELECT * FROM object_versions WHERE ref = 'Service default/kiosk'),

-- Ready endpoints on the port that the pods serve, and their numbers after each change.
endpoint AS MATERIALIZED (
  SELECT service, e.since, e.until, max(pod.workload IS 'Deployment default/kiosk-green') AS is_green,
    max(json ->> '$.spec.containers[0].image' = 'gcr.io/google-samples/hello-app:2.0') AS is_new
  FROM endpoint_versions AS e JOIN pod_versions AS pod USING (uid)
  WHERE target_port = 8080 AND protocol = 'TCP' GROUP BY e.since, uid
),
moment AS (
  SELECT since AS revision FROM object_versions WHERE kind IN ('Service', 'EndpointSlice') AND in_lab
  UNION SELECT current_revision FROM store
),
traffic AS MATERIALIZED (
  SELECT revision, column1 AS service, count(since) AS ready, total(is_new) AS new, total(is_new AND is_green) AS green
  FROM moment, (VALUES ('kiosk'), ('preview'))
  LEFT JOIN endpoint ON service = 'Service default/' || column1 AND revision BETWEEN since AND until GROUP BY 1, 2
),
previewed AS (
  SELECT min(revision) AS revision
  FROM object_versions JOIN traffic ON service = name AND revision BETWEEN since AND until
  WHERE ref = 'Service default/preview' AND json ->> '$.spec.type' = 'NodePort' AND green >= 3 AND green = ready
),
-- The versions of the Service that do not forward the visitors' port. endpoint checks what a named port resolves to.
closed AS (
  SELECT * FROM site WHERE NOT EXISTS (
    SELECT * FROM json_each(site.json, '$.spec.ports') WHERE value ->> 'port' = 80 AND value ->> 'protocol' = 'TCP'
      AND (value ->> 'targetPort' = 8080 OR json_type(value, '$.targetPort') = 'text'))
),
switch AS MATERIALIZED (
  SELECT CASE WHEN green < 3 OR green < ready THEN printf('%d of its %d ready endpoints are green', green, ready)
    WHEN 'Service default/kiosk' IN selects_blue THEN 'it also selects blue' END AS fault
  FROM traffic, store WHERE service = 'kiosk' AND revision = current_revision
),
-- What the policies of each green pod allow. A DNS rule that is narrowed to the cluster's server is accepted too.
rule AS MATERIALIZED (
  SELECT uid, policy, CASE
    WHEN direction = 'Ingress' THEN iif(rule IS NOT NULL AND coalesce(peer, protocol) IS NULL, 'open', 'closed')
    WHEN rule IS NULL THEN NULL
    WHEN port = 443 AND protocol = 'TCP' AND peer = '{"ipBlock":{"cidr":"203.0.113.0/24"}}' THEN 'payments'
    WHEN port = 53 AND protocol <> 'SCTP' THEN iif(peer IS NULL OR peer = '{"ipBlock":{"cidr":"0.0.0.0/0"}}'
      OR instr(namespaces, 'kube-system') AND coalesce(pods = 'k8s-app In ["kube-dns"]', 1), protocol, NULL)
    ELSE 'other' END AS allows
  FROM green JOIN policy_peers USING (ref)
),

-- The versions of the Ingress that send all of the host's paths to the Service.
route AS MATERIALIZED (
  SELECT since, is_current, i.json
  FROM object_versions AS i, json_each(i.json, '$.spec.rules') AS r, json_each(r.value, '$.http.paths') AS p
  JOIN all_objects AS class ON class.key = '/registry/ingressclasses/' || (i.json ->> '$.spec.ingressClassName')
    AND class.json ->> '$.spec.controller' = 'kuberow.dev/ingress'
  WHERE ref = 'Ingress default/kiosk' AND r.value ->> 'host' = 'kiosk.shop.example'
    AND coalesce(i.json ->> '$.metadata.annotations."kubernetes.io/ingress.class"', class.name) = class.name
  GROUP BY i.since
  HAVING max(coalesce(p.value ->> 'path', '/') = '/' AND p.value ->> 'pathType' <> 'Exact') AND min(EXISTS (
    SELECT * FROM service_ports AS s WHERE s.key = '/registry/services/specs/default/kiosk'
      AND service = p.value ->> '$.backend.service.name' AND (port = p.value ->> '$.backend.service.port.number'
        OR NOT is_current AND p.value ->> '$.backend.service.port.number' = 80
        OR port_name = p.value ->> '$.backend.service.port.name')))
),
certificate AS (
  SELECT * FROM route, json_each(route.json, '$.spec.tls') AS t, json_each(t.value, '$.hosts') AS host
  JOIN lab_objects AS s ON ref = 'Secret default/' || (t.value ->> 'secretName')
  WHERE is_current AND host.value IN ('kiosk.shop.example', '*.shop.example')
    AND s.json ->> 'type' = 'kubernetes.io/tls'
    AND s.json -> 'data' = (SELECT json -> 'data' FROM object_versions
      WHERE ref = 'Secret kube-system/reference' AND at_start)
),

result(criterion, points, fault, hint) AS (
  SELECT 'green runs the new version', 2,
    iif(count(*) = 3 AND min(ready),
      (SELECT fault FROM template_drift WHERE workload = 'Deployment default/kiosk-green'),
      printf('%d of %d pods are ready with that image', total(ready), count(*))),
    'What does `kubectl kustomize` print for your overlay?'
  FROM (SELECT ready AND main ->> 'image' = 'gcr.io/google-samples/hello-app:2.0' AS ready FROM green)
  UNION ALL SELECT 'green has a TCP probe', 1, iif(min(main ->> '$.readinessProbe.tcpSocket.port' IN (
      SELECT 8080 UNION SELECT value ->> 'name' FROM json_each(main, '$.ports')
      WHERE value ->> 'containerPort' = 8080) IS TRUE), NULL, 'not on every pod, or on another port'),
    'Which port does the container declare? A patch finds a container by its name.' FROM green
  UNION ALL SELECT 'green has generated settings', 2, iif(min(2 = (
      SELECT count(*) FROM container_values AS v JOIN config_entries AS c ON c.ref = source AND c.is_current
      WHERE uid = green.uid AND container = main ->> 'name' AND v.is_current AND (v.item, v.value) = (c.item, c.value)
        AND v.name || '=' || v.value IN ('THEME=forest', 'CURRENCY=EUR')
        AND v.name NOT IN (SELECT value ->> 'name' FROM json_each(main, '$.env')) AND source <> settings
        AND source GLOB '*-??????????' AND substr(source, -10) NOT GLOB '*[^2456789bcdfghkmt]*')),
      NULL, 'not every pod gets both values from a generated ConfigMap of its own version'),
    'Does your generator merge with that of the base, or replace it? When did the pods read it?' FROM green, blue
  UNION ALL SELECT 'green was previewed', 2, CASE
      WHEN revision IS NULL THEN 'no NodePort Service named preview has routed to just the three green pods'
      WHEN revision > (SELECT min(revision) FROM traffic WHERE service = 'kiosk' AND new > 0)
        THEN 'visitors reached green first' END,
    'Which pods does each Service select, and on which targetPort?' FROM previewed
  UNION ALL SELECT 'green has an egress policy', 2, CASE
      WHEN count(*) = 0 THEN 'no policy selects a green pod'
      WHEN max(allows IS 'closed') > max(allows IS 'open') THEN 'incoming connections are limited'
      WHEN max(allows IS 'other') THEN 'the addresses or ports of a rule differ from those in the task'
      WHEN count(DISTINCT uid || allows) FILTER (WHERE allows IN ('payments', 'UDP', 'TCP'))
        < 3 * (SELECT count(*) FROM green) THEN 'the provider, or DNS over UDP or TCP, is blocked'
      WHEN max('NetworkPolicy default/' || policy NOT IN selects_green) THEN 'a policy misses the pod template of green'
      WHEN EXISTS (SELECT * FROM selects_blue WHERE ref GLOB 'NetworkPolicy *') THEN 'a policy selects blue' END,
    'How does `kubectl describe networkpolicy` read your rules and policy types?' FROM rule
  UNION ALL SELECT 'the Ingress routes to the site', 2,
    iif(EXISTS (SELECT * FROM route WHERE is_current), NULL, 'no such route is served'),
    'Is the old annotation gone? Which pathType matches every path, and which port does the Service have?'
  UNION ALL SELECT 'the Ingress has the certificate', 1,
    iif(EXISTS (SELECT * FROM certificate), NULL, 'no served route has it'),
    'Does spec.tls name the host, and a Secret of the type kubernetes.io/tls with both files?'
  UNION ALL SELECT 'the load balancer is retired', 1, CASE
      WHEN NOT max(is_current AND json ->> '$.spec.type' IS 'ClusterIP') THEN 'the type is not ClusterIP'
      WHEN NOT EXISTS (SELECT * FROM route WHERE is_current)
        OR max(json ->> '$.spec.type' IS NOT 'LoadBalancer' AND since < (SELECT min(since) FROM route))
        THEN 'it was removed without a route to replace it' END,
    'How do visitors reach the site between your two changes?' FROM site
  UNION ALL SELECT 'visitors reach green', 2,
    coalesce(fault, (SELECT 'port 80 does not lead to the pods' FROM closed WHERE is_current),
      iif('Service default/kiosk' IN selects_green, NULL, 'the selector misses the pod template of green')),
    'Which pods does it select, now and after they are replaced? Where does port 80 lead?' FROM switch
),
care(criterion, points, fault, hint) AS (
  SELECT 'the versions were never mixed', 2,
    iif(new > 0, 'both had traffic', 'visitors returned to blue') || ' at revision ' || min(revision),
    'Which pods did the Service select at that revision?'
  FROM traffic WHERE service = 'kiosk' AND new < ready
    AND revision >= (SELECT min(revision) FROM traffic WHERE service = 'kiosk' AND new > 0)
  UNION ALL SELECT 'the site kept its capacity', 2, coalesce(ready || ' ready endpoints at revision ' || min(revision),
      (SELECT 'port 80 was closed at revision ' || min(since) FROM closed)),
    iif(count(*) = 0, 'Which port do visitors use?',
      'Was green ready before the switch, and blue still running until after it?')
  FROM traffic WHERE service = 'kiosk' AND ready < 3
  UNION ALL SELECT 'blue is kept for a rollback', 1, CASE
      WHEN spec -> '$.template.spec' IS NOT template THEN 'it was changed or deleted'
      WHEN spec ->> 'replicas' > 0 THEN 'it is not scaled to zero'
      WHEN (SELECT json ->> '$.data.THEME' FROM lab_objects WHERE ref = settings) IS NOT 'plain'
        THEN 'its ConfigMap was changed or deleted' END,
    'What would you need to start version 1 again?' FROM blue
)
SELECT criterion, points, fault IS NULL AS passed, coalesce(fault, '') AS seen, hint FROM result
UNION ALL SELECT criterion, points, done AND fault IS NULL, coalesce(fault, ''),
  iif(fault IS NULL, 'This counts once visitors reach only green.', hint)
FROM care, (SELECT fault IS NULL AS done FROM switch);
