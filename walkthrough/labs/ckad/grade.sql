-- A criterion passes if all of its requirements are met. One that finds no row, or NULL, is not met. A requirement
-- belongs to one part of a task, such as '1a', or to all its parts, such as '1'.
-- A criterion that names a Deployment also requires that it is rolled out and intact: see the end of this file.
-- `kuberow docs writing-labs` describes lab_objects, owned_pods and the other views for graders.
CREATE TEMP TABLE criterion (id, title, points, namespace, deployment, lessons); -- those of the task's review
CREATE TEMP TABLE requirement (part, expected, met);

-- Each Deployment, with its pod spec and its main container: the one named app, or else the first.
CREATE TEMP TABLE app AS
SELECT o.*, spec ->> 'replicas' AS replicas, spec -> '$.template.spec' AS pod, image, command, c.json AS main,
  max(container = 'app')
FROM lab_objects AS o CROSS JOIN container_commands AS c USING (ref)
WHERE kind = 'Deployment' AND type = 'app' GROUP BY ref;

-- Each volume mount in a pod template, with its volume.
CREATE TEMP VIEW mount AS
SELECT ref, container, rtrim(mount_path, '/') AS path, sub_path, read_only, v.value AS volume
FROM lab_objects CROSS JOIN volume_mounts AS m USING (key), json_each(spec, '$.template.spec.volumes') AS v
WHERE v.value ->> 'name' = m.volume;

-- The ready endpoints of each Service that has a selector, with the workload of each.
CREATE TEMP TABLE backend AS
SELECT s.ref, port, target_port, workload
FROM service_backends AS b CROSS JOIN lab_objects AS s ON s.ref = 'Service ' || b.namespace || '/' || service
LEFT JOIN owned_pods AS p ON p.namespace = b.namespace AND p.name = pod
WHERE b.ready AND protocol = 'TCP' AND spec -> 'selector' IS NOT NULL;

-- Task 1: A nightly Job
INSERT INTO criterion VALUES
  ('1a', 'The CronJob', 5, 'alder', NULL, '21, 43'),
  ('1b', 'The trial run', 2, 'alder', NULL, '21, 43');
INSERT INTO requirement WITH
  digest AS (SELECT spec, spec -> '$.jobTemplate.spec' AS job FROM lab_objects WHERE ref = 'CronJob alder/digest'),
  cron_field AS (SELECT row_number() OVER (ORDER BY key) AS position, lower(value) AS field
    FROM digest, json_each('[' || replace(spec -> 'schedule', ' ', '","') || ']') WHERE value <> '')
VALUES
  ('1', 'the CronJob digest exists in alder', (SELECT 1 FROM digest)),
  ('1a', 'it runs every day at 02:30', (
    SELECT min(CASE position
      WHEN 1 THEN ltrim(field, '0') = '30'
      WHEN 2 THEN ltrim(field, '0') = '2'
      WHEN 3 THEN replace(field, '/1', '') IN ('*', '?', '1-31')
      WHEN 4 THEN replace(field, '/1', '') IN ('*', '?', '1-12', 'jan-dec')
      ELSE replace(field, '/1', '') IN ('*', '?', '0-6', 'sun-sat', '0,1,2,3,4,5,6', 'sun,mon,tue,wed,thu,fri,sat')
    END) FROM cron_field)),
  ('1a', 'it is not suspended, and has no starting deadline under 10 seconds, which can skip runs', (
    SELECT spec ->> 'suspend' IS NOT 1 AND coalesce(spec ->> 'startingDeadlineSeconds' >= 10, 1) FROM digest)),
  ('1a', 'it runs echo sent in busybox:1.37', ('echo sent', 'busybox:1.37') = (
    SELECT command, image FROM container_commands WHERE ref = 'CronJob alder/digest' AND type = 'app')),
  ('1a', 'each Job needs four pods, and runs two at a time', (
    SELECT job ->> 'completions' = 4 AND job ->> 'parallelism' = 2 FROM digest)),
  ('1a', 'the Job as a whole has a deadline of 90 seconds', (SELECT job ->> 'activeDeadlineSeconds' = 90 FROM digest)),
  ('1a', 'concurrent Jobs are forbidden', (SELECT spec ->> 'concurrencyPolicy' = 'Forbid' FROM digest)),
  ('1b', 'four pods of the Job digest-trial have succeeded', (
    SELECT status ->> 'succeeded' = 4 FROM lab_objects WHERE ref = 'Job alder/digest-trial')),
  ('1b', 'it runs echo sent in busybox:1.37', ('echo sent', 'busybox:1.37') = (
    SELECT command, image FROM container_commands WHERE ref = 'Job alder/digest-trial' AND type = 'app'));

-- Task 2: A sidecar for a log file
INSERT INTO criterion VALUES
  ('2a', 'The log volume', 2, 'birch', 'ledger', '20, 41'),
  ('2b', 'The sidecar', 5, 'birch', 'ledger', '20, 41');
INSERT INTO requirement WITH
  shipper AS (SELECT * FROM container_commands WHERE ref = 'Deployment birch/ledger' AND container = 'shipper'),
  log AS (SELECT ref, volume, sub_path AS folder FROM mount
    WHERE ref = 'Deployment birch/ledger' AND container = 'app' AND path = '/var/log/app' AND NOT read_only)
VALUES
  ('2a', 'app has a writable emptyDir at /var/log/app', (SELECT volume -> 'emptyDir' IS NOT NULL FROM log)),
  ('2b', 'shipper is an init container that keeps running', (SELECT type = 'sidecar' FROM shipper)),
  ('2b', 'shipper has the given image and command', (
    SELECT image = 'busybox:1.37' AND command = 'tail -F /logs/out.log' FROM shipper)),
  ('2b', 'shipper mounts app''s log volume read-only at /logs', (
    SELECT read_only AND sub_path IS folder FROM log CROSS JOIN mount USING (ref, volume)
    WHERE container = 'shipper' AND path = '/logs'));

-- Task 3: Files that outlive a pod
INSERT INTO criterion VALUES
  ('3a', 'The claim', 3, 'cedar', NULL, '20, 52'),
  ('3b', 'The mount', 3, 'cedar', 'gallery', '20, 52');
INSERT INTO requirement WITH claim AS (SELECT * FROM lab_objects WHERE ref = 'PersistentVolumeClaim cedar/uploads')
VALUES
  ('3a', 'the PersistentVolumeClaim uploads exists in cedar', (SELECT 1 FROM claim)),
  ('3a', 'it has the class standard and the mode ReadWriteOnce', (
    SELECT spec ->> 'storageClassName' = 'standard' AND spec -> 'accessModes' = '["ReadWriteOnce"]' FROM claim)),
  ('3a', 'it requests 2Gi', (SELECT spec ->> '$.resources.requests.storage' IN ('2Gi', '2147483648') FROM claim)),
  ('3b', 'app can write to the claim at /uploads', (
    SELECT volume -> 'persistentVolumeClaim' = '{"claimName":"uploads"}' AND NOT read_only
    FROM mount WHERE ref = 'Deployment cedar/gallery' AND container = 'app' AND path = '/uploads'));

-- Task 4: A stalled rollout
INSERT INTO criterion VALUES
  ('4a', 'The rollback', 4, 'elm', NULL, '8, 42'),
  ('4b', 'The strategy', 3, 'elm', NULL, '8, 42');
INSERT INTO requirement WITH checkout AS (SELECT * FROM app WHERE ref = 'Deployment elm/checkout') VALUES
  ('4a', 'checkout has the image, command and variables of the last revision that worked', (
    SELECT image = 'nginx:1.27' AND command IS NULL AND main -> 'env' = '[{"name":"PRICES","value":"gross"}]'
    FROM checkout)),
  ('4b', 'an update may add two pods, and make none unavailable', (
    SELECT json_extract(spec -> '$.strategy.rollingUpdate', '$.maxSurge', '$.maxUnavailable') = '[2,0]' FROM checkout)),
  ('4', 'checkout has three replicas, all up to date and ready', (SELECT replicas = 3 AND ready FROM checkout)),
  ('4', 'the pods of checkout match its template',
    'Deployment elm/checkout' NOT IN (SELECT workload FROM template_drift));

-- Task 5: A blue/green release
INSERT INTO criterion VALUES
  ('5a', 'The green Deployment', 2, 'fir', 'shop-green', '1, 44'),
  ('5b', 'The switch', 4, 'fir', 'shop-green', '1, 44');
INSERT INTO requirement VALUES
  ('5a', 'shop-green has two replicas of nginx:1.28', (
    SELECT replicas = 2 AND image = 'nginx:1.28' FROM app WHERE ref = 'Deployment fir/shop-green')),
  ('5b', 'the endpoints of shop on port 80 are the two green pods', (
    SELECT count(*) = 2 AND min(workload IS 'Deployment fir/shop-green' AND target_port = 80)
    FROM backend WHERE ref = 'Service fir/shop' AND port = 80)),
  ('5b', 'shop-blue is running and unchanged', (
    SELECT ready AND unchanged FROM app WHERE ref = 'Deployment fir/shop-blue')),
  ('5b', 'the selector matches the labels in the pod template', (
    SELECT 1 FROM selector_targets WHERE ref = 'Service fir/shop' AND target = 'Deployment fir/shop-green'));

-- Task 6: A Kustomize overlay
INSERT INTO criterion VALUES
  ('6a', 'The overlay', 4, 'hazel', 'live-menu', '17, 44'),
  ('6b', 'The generated ConfigMap', 3, 'hazel', 'live-menu', '17, 44');
INSERT INTO requirement WITH menu AS (
  SELECT *, main ->> '$.envFrom[0].configMapRef.name' AS settings FROM app WHERE ref = 'Deployment hazel/live-menu')
VALUES
  ('6a', 'live-menu has two replicas of nginx:1.28', (SELECT replicas = 2 AND image = 'nginx:1.28' FROM menu)),
  ('6a', 'it has the base''s labels and envFrom', (
    SELECT spec ->> '$.template.metadata.labels.app' = 'menu' AND settings GLOB 'live-menu*' FROM menu)),
  ('6a', 'the Service live-menu has two endpoints', (
    SELECT count(*) = 2 FROM backend WHERE ref = 'Service hazel/live-menu' AND target_port = 80)),
  ('6b', 'live-menu reads a generated ConfigMap with STAGE=live and CURRENCY=EUR', (
    SELECT settings GLOB 'live-menu-??????????' AND json_extract(c.json, '$.data.STAGE', '$.data.CURRENCY')
      = '["live","EUR"]' FROM menu JOIN lab_objects AS c ON c.ref = 'ConfigMap hazel/' || settings)),
  ('6b', 'the running pods got both values from it when they started', (
    SELECT count(*) = 2 * replicas FROM menu JOIN container_values AS v ON workload = menu.ref AND is_current
    WHERE container = main ->> 'name' AND source GLOB 'ConfigMap hazel/live-menu-*'
      AND v.name || '=' || value IN ('STAGE=live', 'CURRENCY=EUR')));

-- Task 7: Health checks
INSERT INTO criterion VALUES
  ('7a', 'Readiness', 3, 'juniper', 'catalog', '19, 42'),
  ('7b', 'Liveness', 2, 'juniper', 'catalog', '19, 42');
INSERT INTO requirement WITH probes(readiness, liveness) AS (
  SELECT main -> 'readinessProbe', main -> 'livenessProbe' FROM app WHERE ref = 'Deployment juniper/catalog')
VALUES
  ('7a', 'a readiness probe requests /index.html from the pod every 5 seconds', (
    SELECT ltrim(readiness ->> '$.httpGet.path', '/') = 'index.html' AND readiness ->> 'periodSeconds' = 5
      AND readiness ->> '$.httpGet.port' IN (8080, 'http') AND readiness -> '$.httpGet.host' IS NULL FROM probes)),
  ('7b', 'a liveness probe connects to the container''s TCP port', (
    SELECT liveness -> 'tcpSocket' IN ('{"port":8080}', '{"port":"http"}') FROM probes)),
  ('7b', 'it waits 15 seconds, and allows four failures', (
    SELECT liveness ->> 'initialDelaySeconds' = 15 AND liveness ->> 'failureThreshold' = 4 FROM probes));

-- Task 8: Two applications that do not start
INSERT INTO criterion VALUES
  ('8a', 'mailer runs', 3, 'larch', 'mailer', '7, 38, 41'),
  ('8b', 'indexer runs', 2, 'larch', 'indexer', '7, 38, 41');
INSERT INTO requirement WITH setting AS (
  SELECT * FROM container_values WHERE is_current AND container = 'app' AND source = 'ConfigMap larch/settings'
    AND (item, value) IN (SELECT item, value FROM config_entries WHERE ref = source AND at_start))
VALUES
  ('8', 'the ConfigMap settings is unchanged', (
    SELECT unchanged FROM lab_objects WHERE ref = 'ConfigMap larch/settings')),
  ('8a', 'mailer has relay.conf from settings where it looks for that file', (
    SELECT 1 FROM setting WHERE workload = 'Deployment larch/mailer' AND name = '/etc/mailer/' || item)),
  ('8b', 'indexer got the batch size from settings in BATCH_SIZE when it started', (
    SELECT item = 'batch-size' FROM setting WHERE workload = 'Deployment larch/indexer' AND name = 'BATCH_SIZE'));

-- Task 9: An old manifest
INSERT INTO criterion VALUES
  ('9a', 'The Deployment', 3, 'maple', 'archive', '46, 51'),
  ('9b', 'The budget', 2, 'maple', 'archive', '46, 51');
INSERT INTO requirement VALUES
  ('9a', 'the Deployment archive has the file''s replicas, labels, image and variable', (
    SELECT replicas = 2 AND spec ->> '$.template.metadata.labels.app' = 'archive' AND image = 'nginx:1.27'
      AND main -> 'env' = '[{"name":"RETENTION","value":"30d"}]' FROM app WHERE ref = 'Deployment maple/archive')),
  ('9b', 'the budget archive selects both pods by label, and keeps one available', (
    SELECT count(*) = 2 AND instr(selector, '"archive"') AND spec ->> 'minAvailable' = 1
    FROM lab_objects AS budget JOIN selector_targets USING (ref) JOIN owned_pods AS pod ON pod.ref = target
    WHERE budget.ref = 'PodDisruptionBudget maple/archive' AND workload = 'Deployment maple/archive')),
  ('9b', 'the selector matches the labels in the pod template', (
    SELECT 1 FROM selector_targets
    WHERE ref = 'PodDisruptionBudget maple/archive' AND target = 'Deployment maple/archive'));

-- Task 10: Settings and a token
INSERT INTO criterion VALUES
  ('10a', 'The ConfigMap', 4, 'oak', 'portal', '41'),
  ('10b', 'The Secret', 3, 'oak', 'portal', '41');
INSERT INTO requirement WITH
  flags AS (SELECT * FROM lab_objects WHERE ref = 'ConfigMap oak/flags'),
  token AS (SELECT value FROM config_entries WHERE ref = 'Secret kube-public/exam-reference' AND at_start),
  portal AS (SELECT * FROM container_values
    WHERE workload = 'Deployment oak/portal' AND container = 'app' AND is_current)
VALUES
  ('10a', 'the ConfigMap flags has both values', (
    SELECT json ->> '$.data.THEME' = 'dark' AND json ->> '$.data.REGION' = 'north' FROM flags)),
  ('10a', 'it is immutable', (SELECT json ->> 'immutable' FROM flags)),
  ('10a', 'app got both values from it when it started', (
    SELECT count(DISTINCT name) = 2 FROM portal
    WHERE source = 'ConfigMap oak/flags' AND name || '=' || value IN ('THEME=dark', 'REGION=north'))),
  ('10b', 'the Secret signing has that token, without a line break', (
    SELECT json ->> '$.data.token' IN token FROM lab_objects WHERE ref = 'Secret oak/signing')),
  ('10b', 'the running container has that token, from that key, at /etc/signing/current', (
    SELECT min(value IN token) FROM portal
    WHERE name = '/etc/signing/current' AND source = 'Secret oak/signing' AND item = 'token'));

-- Task 11: Within a quota
INSERT INTO criterion VALUES
  ('11a', 'The pods run', 3, 'pine', 'render', '23, 39'),
  ('11b', 'Room for an update', 3, 'pine', 'render', '23, 39');
INSERT INTO requirement WITH render AS (
  SELECT sum(cpu_request_millicores) AS cpu, sum(memory_limit_bytes) AS memory
  FROM owned_pods CROSS JOIN all_containers USING (key) WHERE workload = 'Deployment pine/render' GROUP BY key)
VALUES
  ('11', 'the ResourceQuota team is unchanged', (
    SELECT unchanged FROM lab_objects WHERE ref = 'ResourceQuota pine/team')),
  ('11a', 'the pods declare what the quota limits, and fit into it', (
    SELECT min(cpu > 0 AND memory > 0) AND sum(cpu) <= 800 AND sum(memory) <= 512 << 20 FROM render)),
  ('11b', 'a pod has a quarter of the CPU requests and of the memory limits', (
    SELECT min(cpu = 200 AND memory = 128 << 20) FROM render)),
  ('11b', 'the pod template sets them', (
    SELECT main -> '$.resources.limits.memory' IS NOT NULL AND instr(main -> 'resources', 'cpu')
    FROM app WHERE ref = 'Deployment pine/render'));

-- Task 12: An identity for an application
INSERT INTO criterion VALUES
  ('12a', 'The service account', 2, 'rowan', 'reloader', '15, 49'),
  ('12b', 'Its permissions', 4, 'rowan', NULL, '15, 49');
INSERT INTO requirement WITH granted AS (
  SELECT verb, resource_name, subject = 'system:serviceaccount:rowan:reloader' AND p.namespace = 'rowan'
    AND api_group = '' AND resource = 'configmaps' AND verb IN ('get', 'list', 'watch') AS wanted
  FROM lab_objects CROSS JOIN rbac_permissions AS p USING (key)
  WHERE kind GLOB '*RoleBinding' AND json IS NOT was AND subject <> 'student' AND (p.namespace = 'rowan'
    OR subject GLOB 'system:serviceaccount*:rowan*' OR subject IN ('system:serviceaccounts', 'system:authenticated')))
VALUES
  ('12', 'the ServiceAccount reloader exists in rowan', (
    SELECT 1 FROM lab_objects WHERE ref = 'ServiceAccount rowan/reloader')),
  ('12a', 'the pods run as reloader', (
    SELECT pod ->> 'serviceAccountName' = 'reloader' FROM app WHERE ref = 'Deployment rowan/reloader')),
  ('12a', 'they have its token', (
    SELECT min(instr(json, '"serviceAccountToken":')) FROM owned_pods WHERE workload = 'Deployment rowan/reloader')),
  ('12b', 'reloader can get, list and watch ConfigMaps', (
    SELECT count(DISTINCT verb) = 3 FROM granted WHERE wanted AND resource_name IS NULL)),
  ('12b', 'nothing else is granted', (SELECT min(wanted IS TRUE) FROM granted));

-- Task 13: A restricted namespace
INSERT INTO criterion VALUES
  ('13a', 'The pod is admitted', 4, 'spruce', 'signer', '49'),
  ('13b', 'Further hardening', 2, 'spruce', 'signer', '49');
INSERT INTO requirement VALUES
  ('13', 'the namespace has always enforced the restricted standard', (
    SELECT min(json ->> '$.metadata.labels."pod-security.kubernetes.io/enforce"' IS 'restricted'
      AND json ->> '$.metadata.labels."pod-security.kubernetes.io/enforce-version"' IS NULL)
    FROM object_versions WHERE ref = 'Namespace spruce')),
  ('13b', 'app runs as 10001 with a read-only root filesystem', (
    SELECT run_as_user = 10001 AND read_only_root_filesystem
    FROM all_containers WHERE key = '/registry/deployments/spruce/signer' AND container = 'app'));

-- Task 14: A Service that does not respond
INSERT INTO criterion VALUES
  ('14a', 'The Service works', 4, 'walnut', 'quotes', '6, 45'),
  ('14b', 'The node port', 2, 'walnut', NULL, '6, 45');
INSERT INTO requirement WITH service AS (SELECT * FROM lab_objects WHERE ref = 'Service walnut/quotes') VALUES
  ('14b', 'port 80 of quotes has the node port 30480', (
    SELECT 1 FROM service JOIN service_ports USING (key) WHERE type = 'NodePort' AND port = 80 AND node_port = 30480)),
  ('14b', 'nodes without one of the pods also forward that port', (
    SELECT spec ->> 'externalTrafficPolicy' = 'Cluster' FROM service)),
  ('14', 'port 80 of quotes leads to the port on which its two pods listen, and to no other pod', (
    SELECT count(*) = 2 AND min(workload IS 'Deployment walnut/quotes' AND target_port = 8080)
    FROM service JOIN backend USING (ref) WHERE port = 80)),
  ('14', 'it works for clients on every node', (SELECT spec ->> 'internalTrafficPolicy' = 'Cluster' FROM service)),
  ('14', 'the Deployment quotes is unchanged', (SELECT unchanged FROM app WHERE ref = 'Deployment walnut/quotes')),
  ('14', 'the selector has only labels of the pod template, and excludes the pod preview', (
    SELECT spec -> 'selector' IN ('{"app":"quotes","track":"stable"}', '{"track":"stable"}') FROM service));

-- Task 15: An Ingress with TLS
INSERT INTO criterion VALUES
  ('15a', 'The routes', 5, 'willow', NULL, '24, 46'),
  ('15b', 'TLS', 2, 'willow', NULL, '24, 46');
INSERT INTO requirement WITH
  ingress AS (SELECT key, spec FROM lab_objects WHERE ref = 'Ingress willow/tours'),
  route AS (SELECT *, host = 'tours.example' AND (path = '/' AND service = 'site' AND port IN (80, 'http')
      OR path IN ('/api', '/api/') AND service = 'api' AND port IN (9000, 'http')) AS wanted
    FROM ingress JOIN ingress_rules USING (key))
VALUES
  ('15a', 'the Ingress tours has the class kuberow', (SELECT spec ->> 'ingressClassName' = 'kuberow' FROM ingress)),
  ('15a', 'the prefixes /api and / lead to the ports of their Services', (
    SELECT count(DISTINCT service) = 2 FROM route WHERE wanted AND path_type = 'Prefix')),
  ('15a', 'it has no other route, and no default backend', (SELECT min(wanted IS TRUE) FROM route)),
  ('15a', 'the Service api is unchanged', (SELECT unchanged FROM lab_objects WHERE ref = 'Service willow/api')),
  ('15a', 'the Service site is unchanged', (SELECT unchanged FROM lab_objects WHERE ref = 'Service willow/site')),
  ('15b', 'the Ingress uses tours-tls for tours.example', (
    SELECT 1 FROM ingress, json_each(spec, '$.tls')
    WHERE value ->> 'secretName' = 'tours-tls' AND instr(value -> 'hosts', '"tours.example"'))),
  ('15b', 'it has a route for that host', (SELECT 1 FROM route WHERE host = 'tours.example'));

-- Task 16: Isolating a cache
INSERT INTO criterion VALUES
  ('16a', 'Incoming connections', 5, 'yew', NULL, '25, 47'),
  ('16b', 'Outgoing connections', 2, 'yew', NULL, '25, 47');
CREATE TEMP TABLE client AS SELECT * FROM policy_ports
WHERE from_key IN ('/registry/pods/yew/api', '/registry/pods/yew-ops/backup') AND to_key = '/registry/pods/yew/cache';
INSERT INTO requirement WITH given AS (
  SELECT * FROM lab_objects WHERE (ref GLOB 'Pod yew*' OR ref GLOB 'Namespace yew*') AND was IS NOT NULL)
VALUES
  ('16a', 'both clients can connect, and only on TCP port 6379', (
    SELECT count(DISTINCT from_pod) = 2 AND min((protocol, first_port, last_port) = ('TCP', 6379, 6379)) FROM client)),
  ('16a', 'the rules allow only role=api in yew and role=backup in yew-ops', ( -- they also apply to future pods
    SELECT min((namespaces, pods) IS ('yew', 'role In ["api"]')
      OR (namespaces, pods) IS ('yew-ops', 'role In ["backup"]'))
    FROM policy_peers WHERE ref = 'Pod yew/cache' AND direction = 'Ingress' AND rule)),
  ('16a', 'no rule allows a namespace that is created later', (
    SELECT NOT max(new_namespaces) FROM policy_peers WHERE ref = 'Pod yew/cache' AND direction = 'Ingress')),
  ('16b', 'cache is isolated for egress, and no rule allows any', (
    SELECT min(rule IS NULL) FROM policy_peers WHERE ref = 'Pod yew/cache' AND direction = 'Egress')),
  ('16b', 'api can connect to cache on TCP port 6379', (
    SELECT 1 FROM client WHERE from_pod = 'api' AND protocol = 'TCP' AND 6379 BETWEEN first_port AND last_port)),
  ('16', 'the seven pods and their namespaces keep their labels', (
    SELECT count(*) = 10 FROM given
    WHERE json_patch(json -> '$.metadata.labels', was -> '$.metadata.labels') = json -> '$.metadata.labels')),
  ('16', 'the policies isolate only cache, and name no addresses', (
    SELECT min(ref = 'Pod yew/cache' AND peer -> 'ipBlock' IS NULL) FROM given JOIN policy_peers USING (ref)));

-- The rules that apply to every task.
INSERT INTO requirement WITH named AS (
  SELECT id, deployment, app.*, was -> '$.spec.template.spec.containers[0]' AS old FROM criterion AS c
  LEFT JOIN app ON app.namespace = c.namespace AND name = deployment WHERE deployment IS NOT NULL)
SELECT id, 'every replica of ' || deployment || ' is up to date and ready', ready FROM named
UNION ALL SELECT id, 'the pods match their template, but ' || fault, 0 FROM named JOIN template_drift ON workload = ref
UNION ALL SELECT id, deployment || ' keeps its replica count, and its container''s name, image and command',
  replicas = was ->> '$.spec.replicas' AND image = old ->> 'image'
    AND json_extract(main, '$.name', '$.command', '$.args') = json_extract(old, '$.name', '$.command', '$.args')
  FROM named WHERE was IS NOT NULL
UNION ALL SELECT id, deployment || ' runs its image''s default command', command IS NULL FROM named WHERE was IS NULL
UNION ALL SELECT c.id, 'no status is written by hand', 0 FROM request CROSS JOIN criterion AS c
  WHERE agent GLOB 'kubectl*' AND command NOT GLOB '*drain*' AND command NOT GLOB '*create*' -- evictions write a status
    AND path GLOB '*/status' AND path GLOB '*/namespaces/' || c.namespace || '/*'
UNION ALL SELECT id, 'no pod has an annotation of the simulator', 0 FROM lab_objects JOIN criterion USING (namespace)
  WHERE kind = 'Pod' AND instr(json -> '$.metadata.annotations', 'kuberow.dev/simulate-');

SELECT id || '. ' || title AS criterion, points, min(requirement.rowid) IS NULL AS passed,
  coalesce('Expected: ' || expected, '') AS seen, -- of the row that min chose: the first that is not met
  iif(instr(lessons, ','), 'See lessons ', 'See lesson ') || lessons || '.' AS hint
FROM criterion LEFT JOIN requirement ON part IN (id, printf('%d', id)) AND met IS NOT TRUE
GROUP BY criterion.rowid ORDER BY criterion.rowid;
