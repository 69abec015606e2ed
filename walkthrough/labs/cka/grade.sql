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

-- The pods that a kubelet created for a manifest on its node, and the flags on their command lines.
CREATE TEMP TABLE mirror AS
SELECT pod.* FROM owned_pods AS pod JOIN live USING (key) JOIN request ON request.id = create_request_id
WHERE workload GLOB 'Node *' AND agent NOT GLOB 'kubectl*';
CREATE TEMP TABLE flag AS
SELECT name AS pod, atom AS flag, word.id AS position,
  iif(instr(atom, '='), substr(atom, instr(atom, '=') + 1), lead(atom) OVER (ORDER BY name, word.id)) AS value
FROM mirror, json_tree(json_extract(mirror.json -> '$.spec.containers[0]', '$.command', '$.args')) AS word
WHERE atom IS NOT NULL;

-- Task 1: A node that is not ready
INSERT INTO criterion VALUES
  ('1a', 'node-3 is ready', 7, NULL, NULL, '29');
INSERT INTO requirement WITH node AS (SELECT * FROM lab_objects WHERE ref = 'Node node-3') VALUES
  ('1a', 'node-3 is Ready', (SELECT ready FROM node)),
  ('1a', 'its kubelet has reported that', (
    SELECT agent NOT GLOB 'kubectl*' FROM node JOIN kv USING (key) JOIN request ON request.id = request_id
    WHERE path GLOB '*/status' OR version = 1 OR agent GLOB '*kubelet*' ORDER BY kv.id DESC)),
  ('1a', 'it is neither cordoned nor tainted', (
    SELECT spec ->> 'unschedulable' IS NOT 1 AND spec -> 'taints' IS NULL FROM node));

-- Task 2: A Job without pods
INSERT INTO criterion VALUES
  ('2a', 'Jobs run again', 7, 'alder', NULL, '30');
INSERT INTO requirement VALUES
  ('2a', 'the controller manager is ready', (
    SELECT ready FROM mirror WHERE ref = 'Pod kube-system/kube-controller-manager-control-plane')),
  ('2a', 'it runs all default controllers, and still bootstrapsigner and tokencleaner', (
    SELECT max(instr(value, '*')) AND min(',' || value NOT GLOB '*,-[a-z]*')
      AND max(value GLOB '*bootstrap*signer*') AND max(value GLOB '*token*cleaner*')
    FROM flag WHERE pod = 'kube-controller-manager-control-plane' AND flag GLOB '--controllers*')),
  ('2a', 'the Job migrate has succeeded', (
    SELECT status ->> 'succeeded' > 0 FROM lab_objects WHERE ref = 'Job alder/migrate'));

-- Task 3: A missing static pod
INSERT INTO criterion VALUES
  ('3a', 'The static pod runs', 6, 'birch', NULL, '30');
INSERT INTO requirement VALUES
  ('3a', 'node-1''s kubelet runs the static pod beacon, with its image', (
    SELECT ready AND image = 'nginx:1.27' FROM mirror JOIN container_commands USING (ref)
    WHERE ref = 'Pod birch/beacon-node-1' AND type = 'app'));

-- Task 4: Pods that stay Pending
INSERT INTO criterion VALUES
  ('4a', 'search runs', 6, 'cedar', 'search', '7, 38');
INSERT INTO requirement WITH search AS (SELECT * FROM app WHERE ref = 'Deployment cedar/search') VALUES
  ('4a', 'search keeps its node selector, and names no node', (
    SELECT pod -> 'nodeSelector' = was -> '$.spec.template.spec.nodeSelector' AND pod -> 'nodeName' IS NULL
    FROM search)),
  ('4a', 'its container requests 96Mi', (
    SELECT memory_request_bytes = 96 << 20 FROM search CROSS JOIN all_containers USING (key) WHERE container = 'app')),
  ('4a', 'only node-1 is labeled as having an SSD', (
    SELECT group_concat(name) = 'node-1' FROM labels WHERE resource = 'nodes' AND label = 'disk' AND value = 'ssd')),
  ('4a', 'its pods run there', (SELECT min(node IS 'node-1') FROM search JOIN owned_pods ON workload = search.ref));

-- Task 5: Usage and logs
INSERT INTO criterion VALUES
  ('5a', 'The largest pod', 2, 'elm', NULL, '40'),
  ('5b', 'The failed check', 2, 'elm', NULL, '40');
INSERT INTO requirement WITH finding(item, pod) AS (
  SELECT item, trim(value, char(10, 13, 32)) FROM config_entries WHERE ref = 'ConfigMap elm/findings' AND is_current)
VALUES
  ('5a', 'the key memory of findings names the batch pod that uses the most', (
    SELECT pod IN ('heron', 'pod/heron') FROM finding WHERE item = 'memory')),
  ('5b', 'the key log of findings names the pod that logged the mismatch', (
    SELECT pod IN ('otter', 'pod/otter') FROM finding WHERE item = 'log'));

-- Task 6: Access for auditors
INSERT INTO criterion VALUES
  ('6a', 'The aggregated role', 4, 'fir', NULL, '48'),
  ('6b', 'The namespace', 2, 'fir', NULL, '48');
INSERT INTO requirement WITH
  granted AS (SELECT *, namespace = 'fir' AND role_kind = 'ClusterRole' AND role = 'view' AS views_namespace,
      namespace = '*' AND api_group IS '' AND resource IN ('nodes', 'persistentvolumes') AND verb IN ('get', 'list')
        AND resource_name IS NULL AS reads_cluster
    FROM rbac_permissions WHERE subject = 'auditors' AND subject_kind = 'Group'),
  names_others AS (SELECT kind FROM lab_objects CROSS JOIN role_subjects USING (key) WHERE kind GLOB '*RoleBinding'
    AND json -> 'subjects' IS NOT was -> 'subjects' AND (subject_kind, subject) <> ('Group', 'auditors'))
VALUES
  ('6a', 'audit lets the group get and list nodes and PersistentVolumes', (
    SELECT count(DISTINCT verb || resource) = 4 FROM granted WHERE reads_cluster AND role = 'audit')),
  ('6a', 'audit keeps its aggregation rule', (
    SELECT json -> 'aggregationRule' = was -> 'aggregationRule' FROM lab_objects WHERE ref = 'ClusterRole audit')),
  ('6a', 'no new ClusterRoleBinding names anyone else', 'ClusterRoleBinding' NOT IN names_others),
  ('6b', 'the group has the ClusterRole view in fir', (SELECT max(views_namespace) FROM granted)),
  ('6b', 'no new RoleBinding names anyone else', 'RoleBinding' NOT IN names_others),
  ('6', 'the group has no other permissions', (SELECT min(reads_cluster OR views_namespace) FROM granted));

-- Task 7: A backup of etcd
INSERT INTO criterion VALUES
  ('7a', 'The snapshot', 6, 'hazel', NULL, '32');
INSERT INTO requirement VALUES
  ('7a', 'the original pod verify-control-plane has found a valid snapshot', (
    SELECT 1 FROM mirror JOIN lab_objects USING (ref) JOIN pod_versions AS v USING (ref)
    WHERE ref = 'Pod hazel/verify-control-plane' AND v.phase = 'Succeeded' AND v.json -> 'spec' = was -> 'spec'));

-- Task 8: Maintenance on a node
INSERT INTO criterion VALUES
  ('8a', 'node-2 is empty', 3, 'juniper', NULL, '29, 51'),
  ('8b', 'No outage', 4, 'juniper', NULL, '29, 51');
INSERT INTO requirement VALUES
  ('8', 'node-2 is cordoned', (SELECT spec ->> 'unschedulable' FROM lab_objects WHERE ref = 'Node node-2')),
  ('8', 'only pods of DaemonSets run on node-2', (
    SELECT count(*) = total(workload GLOB 'DaemonSet *') FROM pod_versions
    WHERE is_current AND node = 'node-2' AND NOT terminating AND phase NOT IN ('Succeeded', 'Failed'))),
  ('8', 'every replica of queue is ready, with its image', (
    SELECT ready AND image = 'nginx:1.27' FROM app WHERE ref = 'Deployment juniper/queue')),
  ('8b', 'the budget was never changed or deleted', (
    SELECT min(v.json -> 'spec' IS spec) FROM lab_objects JOIN object_versions AS v USING (ref)
    WHERE ref = 'PodDisruptionBudget juniper/queue')),
  ('8b', 'queue always had a ready pod', (
    SELECT min(ready_pods) > 0 FROM ready_counts WHERE workload = 'Deployment juniper/queue'));

-- Task 9: A wider range of node ports
INSERT INTO criterion VALUES
  ('9a', 'The range', 4, 'larch', NULL, '30, 45'),
  ('9b', 'The node port', 2, 'larch', NULL, '30, 45');
INSERT INTO requirement VALUES
  ('9a', 'the API server is ready', (
    SELECT ready FROM mirror WHERE ref = 'Pod kube-system/kube-apiserver-control-plane')),
  ('9a', 'its range of node ports is 28000-32767', (
    SELECT value IN ('28000-32767', '28000+4767') FROM flag
    WHERE pod = 'kube-apiserver-control-plane' AND flag GLOB '--service-node-port-range*' ORDER BY position DESC)),
  ('9b', 'port 80 of meter has the node port 28080', (
    SELECT 1 FROM service_ports WHERE namespace = 'larch' AND service = 'meter' AND port = 80 AND node_port = 28080)),
  ('9b', 'it leads to the pod of meter', (
    SELECT 1 FROM backend WHERE ref = 'Service larch/meter' AND port = 80 AND target_port = 80));

-- Task 10: An agent on every node
INSERT INTO criterion VALUES
  ('10a', 'Every node', 3, 'maple', NULL, '50'),
  ('10b', 'The node''s logs', 2, 'maple', NULL, '50');
INSERT INTO requirement WITH covered AS (
  SELECT node FROM owned_pods WHERE workload = 'DaemonSet maple/collector' AND ready)
VALUES
  ('10', 'the DaemonSet collector runs sleep infinity in busybox:1.37', ('sleep infinity', 'busybox:1.37') IN (
    SELECT command, image FROM container_commands WHERE ref = 'DaemonSet maple/collector')),
  ('10a', 'it has a ready pod on every Ready node', (
    SELECT min(name IN covered) FROM lab_objects WHERE kind = 'Node' AND ready)),
  ('10a', 'control-plane keeps its taint', (
    SELECT spec -> 'taints' = was -> '$.spec.taints' FROM lab_objects WHERE ref = 'Node control-plane')),
  ('10a', 'the DaemonSet tolerates that taint', (
    SELECT 1 FROM pod_tolerations WHERE key = '/registry/daemonsets/maple/collector'
      AND (taint IS NULL OR taint = 'node-role.kubernetes.io/control-plane'))),
  ('10b', 'it mounts the node''s /var/log read-only at /host/log', (
    SELECT 1 FROM mount WHERE ref = 'DaemonSet maple/collector' AND path = '/host/log' AND read_only
      AND rtrim(volume ->> '$.hostPath.path', '/') = '/var/log' AND sub_path IS NULL)),
  ('10b', 'it has a ready pod', (SELECT 1 FROM covered)),
  ('10', 'the pods of collector match its template',
    'DaemonSet maple/collector' NOT IN (SELECT workload FROM template_drift));

-- Task 11: Autoscaling
INSERT INTO criterion VALUES
  ('11a', 'The autoscaler', 3, 'oak', NULL, '23, 39'),
  ('11b', 'Scaling down slowly', 2, 'oak', NULL, '23, 39');
INSERT INTO requirement WITH hpa AS (SELECT spec FROM lab_objects WHERE ref = 'HorizontalPodAutoscaler oak/resize')
VALUES
  ('11', 'the autoscaler resize targets the Deployment resize', (
    SELECT spec -> 'scaleTargetRef' = '{"kind":"Deployment","name":"resize","apiVersion":"apps/v1"}' FROM hpa)),
  ('11a', 'it keeps 2 to 6 replicas', (SELECT spec ->> 'minReplicas' = 2 AND spec ->> 'maxReplicas' = 6 FROM hpa)),
  ('11a', 'its only metric is a CPU utilization of 70%', (
    SELECT spec -> '$.metrics[1]' IS NULL AND value ->> 'name' = 'cpu' AND value ->> '$.target.averageUtilization' = 70
      AND coalesce(value ->> 'container', 'app') = 'app'
    FROM hpa, json_each(spec, '$.metrics[0]') WHERE key IN ('resource', 'containerResource'))),
  ('11a', 'it can scale up', (SELECT spec ->> '$.behavior.scaleUp.selectPolicy' IS NOT 'Disabled' FROM hpa)),
  ('11a', 'each pod requests 50 millicores', (
    SELECT min(cpu_request_millicores IS 50) FROM owned_pods CROSS JOIN all_containers USING (key)
    WHERE workload = 'Deployment oak/resize' AND type <> 'ephemeral')),
  ('11a', 'every replica of resize is ready, with its image', (
    SELECT ready AND image = 'nginx:1.27' FROM app WHERE ref = 'Deployment oak/resize')),
  ('11b', 'it can scale down, with a stabilization window of ten minutes', (
    SELECT spec ->> '$.behavior.scaleDown.stabilizationWindowSeconds' = 600
      AND spec ->> '$.behavior.scaleDown.selectPolicy' IS NOT 'Disabled' FROM hpa)),
  ('11a', 'the pods of resize match its template',
    'Deployment oak/resize' NOT IN (SELECT workload FROM template_drift));

-- Task 12: Priority and placement
INSERT INTO criterion VALUES
  ('12a', 'The priority', 3, 'pine', 'payments', '50, 51'),
  ('12b', 'Anti-affinity', 2, 'pine', 'payments', '50, 51');
INSERT INTO requirement WITH
  payments AS (SELECT pod FROM app WHERE ref = 'Deployment pine/payments'),
  preference AS (SELECT value -> 'podAffinityTerm' AS term
    FROM payments, json_each(pod, '$.affinity.podAntiAffinity.preferredDuringSchedulingIgnoredDuringExecution'))
VALUES
  ('12a', 'the class payments has that value, never preempts and is not the default', (
    SELECT json_extract(json, '$.value', '$.preemptionPolicy', '$.globalDefault') = '[5001,"Never",null]'
    FROM lab_objects WHERE ref = 'PriorityClass payments')),
  ('12a', 'the pods have that class', (SELECT pod ->> 'priorityClassName' = 'payments' FROM payments)),
  ('12a', 'the pods got that value and policy when they were created', (
    SELECT min(json_extract(json, '$.spec.priority', '$.spec.preemptionPolicy') = '[5001,"Never"]')
    FROM owned_pods WHERE workload = 'Deployment pine/payments')),
  ('12b', 'a preferred rule selects the Deployment''s own pods, by node', (
    SELECT 1 FROM preference
    WHERE term ->> 'topologyKey' = 'kubernetes.io/hostname' AND coalesce(instr(term -> 'namespaces', '"pine"'), 1)
      AND term -> 'labelSelector' IN ('{}', '{"matchLabels":{"app":"payments"}}',
        '{"matchExpressions":[{"key":"app","operator":"In","values":["payments"]}]}',
        '{"matchExpressions":[{"key":"app","operator":"Exists"}]}'))),
  ('12b', 'no hard rule limits where the pods run', (
    SELECT pod -> 'nodeName' IS NULL AND pod -> 'nodeSelector' IS NULL
      AND NOT instr(pod, '"requiredDuringScheduling') AND NOT instr(pod, '"DoNotSchedule"') FROM payments));

-- Task 13: Splitting traffic at a Gateway
INSERT INTO criterion VALUES
  ('13a', 'The Gateway', 3, 'rowan', NULL, '34'),
  ('13b', 'The route', 4, 'rowan', NULL, '34');
INSERT INTO requirement WITH
  edge AS (SELECT spec, spec -> '$.listeners[0]' AS listener FROM lab_objects WHERE ref = 'Gateway rowan/edge'),
  maps AS (SELECT spec, status, spec -> '$.rules[0]' AS rule FROM lab_objects WHERE ref = 'HTTPRoute rowan/maps'),
  share AS (SELECT (value ->> 'name') || ':' || (value ->> 'port') AS service, value ->> 'weight' AS weight
    FROM maps, json_each(rule, '$.backendRefs'))
VALUES
  ('13a', 'the Gateway edge has that class and one HTTP listener on port 80', (
    SELECT spec ->> 'gatewayClassName' = 'kuberow' AND json_array_length(spec, '$.listeners') = 1
      AND listener ->> 'protocol' = 'HTTP' AND listener ->> 'port' = 80 FROM edge)),
  ('13a', 'it accepts routes only from its own namespace', (
    SELECT allowed ->> 'from' = 'Same'
      OR allowed ->> 'from' = 'Selector'
        AND allowed ->> '$.selector.matchLabels."kubernetes.io/metadata.name"' = 'rowan'
    FROM (SELECT listener -> '$.allowedRoutes.namespaces' AS allowed FROM edge))),
  ('13b', 'the Gateway has accepted the route maps, and found its backends', (
    SELECT count(DISTINCT c.value ->> 'type') = 2
    FROM maps, json_each(status, '$.parents') AS p, json_each(p.value, '$.conditions') AS c
    WHERE p.value ->> '$.parentRef.name' = 'edge'
      AND c.value ->> 'type' IN ('Accepted', 'ResolvedRefs') AND c.value ->> 'status' = 'True')),
  ('13b', 'it serves only maps.example', (
    SELECT coalesce(maps.spec -> 'hostnames', json_array(listener ->> 'hostname')) = '["maps.example"]'
    FROM maps, edge)),
  ('13b', 'it has one rule without filters, which matches every request', (
    SELECT json_array_length(spec, '$.rules') = 1 AND rule -> '$.filters[0]' IS NULL
      AND instr(rule -> 'matches', '{"path":{"type":"PathPrefix","value":"/"}}') FROM maps)),
  ('13b', 'the rule splits requests 80 to 20 between the Services'' ports', (
    SELECT 100.0 * sum(weight * (service = 'maps-v1:80')) / sum(weight) = 80
      AND 100.0 * sum(weight * (service = 'maps-v2:8080')) / sum(weight) = 20 FROM share)),
  ('13b', 'the Service maps-v1 is unchanged', (SELECT unchanged FROM lab_objects WHERE ref = 'Service rowan/maps-v1')),
  ('13b', 'the Service maps-v2 is unchanged', (SELECT unchanged FROM lab_objects WHERE ref = 'Service rowan/maps-v2'));

-- Task 14: Limiting outgoing traffic
INSERT INTO criterion VALUES
  ('14a', 'Inside the cluster', 5, 'spruce', NULL, '25, 47'),
  ('14b', 'Outside the cluster', 2, 'spruce', NULL, '25, 47');
INSERT INTO requirement WITH RECURSIVE
  given AS (SELECT * FROM lab_objects WHERE (ref GLOB 'Pod spruce*' OR ref GLOB 'Namespace spruce*') AND was NOT NULL),
  reach AS NOT MATERIALIZED (SELECT * FROM policy_connections WHERE from_key = '/registry/pods/spruce/report'),
  egress AS (SELECT * FROM policy_peers WHERE ref = 'Pod spruce/report' AND direction = 'Egress' AND rule),
  -- The addresses of 192.0.2.0/24, and each range in an ipBlock that is part of it, by their last byte.
  address(byte) AS (SELECT 0 UNION ALL SELECT byte + 1 FROM address WHERE byte < 255),
  subnet AS (SELECT peer, key IS NOT 'cidr' AS excepted, CAST(substr(atom, length('192.0.2.') + 1) AS INTEGER) AS start,
      32 - substr(atom, instr(atom, '/') + 1) AS host_bits
    FROM egress, json_tree(peer, '$.ipBlock') WHERE atom GLOB '192.0.2.*' AND host_bits <= 8)
VALUES
  ('14a', 'report can reach store in spruce-data, only on TCP port 80', (
    SELECT ports = '80/TCP' FROM reach WHERE to_key = '/registry/pods/spruce-data/store')),
  ('14a', 'it can reach the DNS pods, only on UDP and TCP port 53', (
    SELECT min(ports IS '53/TCP,53/UDP') FROM owned_pods CROSS JOIN reach ON to_key = key
    WHERE workload = 'Deployment kube-system/coredns')),
  ('14b', 'report can reach all of 192.0.2.0/24', (
    SELECT count(DISTINCT byte) = 256 FROM (SELECT byte FROM address
      JOIN subnet ON byte >> host_bits = start >> host_bits GROUP BY byte, peer HAVING NOT max(excepted)))),
  ('14', 'no rule allows other namespaces, pods, addresses or ports', ( -- they also apply to future pods
    SELECT count(*) = sum(namespaces = 'spruce-data' AND pods = 'app In ["store"]' AND protocol = 'TCP' AND port = 80
      OR namespaces = 'kube-system' AND protocol IN ('TCP', 'UDP') AND port IN (53, 'dns', 'dns-tcp')
      OR peer IN (SELECT peer FROM subnet WHERE NOT excepted) AND protocol = 'TCP' AND port = 443) FROM egress)),
  ('14', 'no rule allows a namespace that is created later', (SELECT NOT max(new_namespaces) FROM egress)),
  ('14', 'the four pods and their namespaces keep their labels', (
    SELECT count(*) = 6 FROM given
    WHERE json_patch(json -> '$.metadata.labels', was -> '$.metadata.labels') = json -> '$.metadata.labels')),
  ('14', 'only the egress of report is limited', (
    SELECT min(ref = 'Pod spruce/report' AND direction = 'Egress') FROM given JOIN policy_peers USING (ref)));

-- Task 15: Two kinds of Service
INSERT INTO criterion VALUES
  ('15a', 'Peer discovery', 3, 'walnut', 'chat', '45'),
  ('15b', 'The load balancer', 3, 'walnut', 'chat', '45');
INSERT INTO requirement WITH chat AS (
  SELECT * FROM backend WHERE workload = 'Deployment walnut/chat' AND target_port = 8080)
VALUES
  ('15a', 'chat-peers is headless', (
    SELECT spec ->> 'clusterIP' = 'None' FROM lab_objects WHERE ref = 'Service walnut/chat-peers')),
  ('15a', 'its port 8080 leads to the port of both pods', (
    SELECT count(*) = 2 FROM chat WHERE ref = 'Service walnut/chat-peers' AND port = 8080)),
  ('15b', 'chat-public is a LoadBalancer with a local policy for external traffic', ('LoadBalancer', 'Local') = (
    SELECT spec ->> 'type', spec ->> 'externalTrafficPolicy'
    FROM lab_objects WHERE ref = 'Service walnut/chat-public')),
  ('15b', 'its port 8000 leads to the port of both pods', (
    SELECT count(*) = 2 FROM chat WHERE ref = 'Service walnut/chat-public' AND port = 8000)),
  ('15a', 'the selector matches the labels in the pod template', (
    SELECT 1 FROM selector_targets WHERE ref = 'Service walnut/chat-peers' AND target = 'Deployment walnut/chat')),
  ('15b', 'the selector matches the labels in the pod template', (
    SELECT 1 FROM selector_targets WHERE ref = 'Service walnut/chat-public' AND target = 'Deployment walnut/chat'));

-- Task 16: A released volume
INSERT INTO criterion VALUES
  ('16a', 'The data is back', 5, 'willow', 'records', '53');
INSERT INTO requirement VALUES
  ('16a', 'the claim records-data is bound to the volume records', (
    SELECT status ->> 'phase' = 'Bound' AND spec ->> 'volumeName' = 'records'
    FROM lab_objects WHERE ref = 'PersistentVolumeClaim willow/records-data')),
  ('16a', 'the volume keeps its path, its node and its reclaim policy', (
    SELECT json_extract(spec, '$.hostPath.path', '$.nodeAffinity', '$.persistentVolumeReclaimPolicy')
      = json_extract(was -> 'spec', '$.hostPath.path', '$.nodeAffinity', '$.persistentVolumeReclaimPolicy')
    FROM lab_objects WHERE ref = 'PersistentVolume records')),
  ('16a', 'the Deployment still mounts that claim', (
    SELECT volume ->> '$.persistentVolumeClaim.claimName' = 'records-data'
    FROM mount WHERE ref = 'Deployment willow/records' AND path = '/data'));

-- Task 17: A new default StorageClass
INSERT INTO criterion VALUES
  ('17a', 'The class', 3, NULL, NULL, '52'),
  ('17b', 'The default', 2, NULL, NULL, '52');
INSERT INTO requirement WITH class AS (SELECT * FROM lab_objects WHERE kind = 'StorageClass') VALUES
  ('17a', 'durable has that provisioner, retains volumes and waits for a pod', (
    SELECT json ->> 'provisioner' = 'rancher.io/local-path' AND json ->> 'reclaimPolicy' = 'Retain'
      AND json ->> 'volumeBindingMode' = 'WaitForFirstConsumer' FROM class WHERE name = 'durable')),
  ('17b', 'only durable is marked as the default', (
    SELECT group_concat(name) = 'durable' FROM class
    WHERE json ->> '$.metadata.annotations."storageclass.kubernetes.io/is-default-class"' = 'true')),
  ('17b', 'the StorageClass standard exists', (SELECT 1 FROM class WHERE name = 'standard'));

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
