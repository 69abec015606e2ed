-- Rules for Services. They read pods and not EndpointSlices, which many exports lack.
--
-- view: service_problems

-- service_samples: one row per Service with a selector, with one of the pods that it sends connections to.
CREATE VIEW service_samples AS
SELECT namespace,
  name AS service, -- the Service's name
  json -> '$.spec.selector' AS selector, -- the labels that it selects, as JSON
  (SELECT pod_key FROM selector_matches AS m CROSS JOIN all_objects AS o ON o.key = pod_key
    WHERE m.key = s.key AND o.json ->> '$.metadata.deletionTimestamp' IS NULL AND {{ready o.json}})
    AS pod_key, -- the key of a ready pod that it selects; NULL if there is none
  key, json
FROM all_objects AS s
WHERE key GLOB '/registry/services/specs/*' AND selector <> '{}' AND json ->> '$.spec.type' IS NOT 'ExternalName'
  AND json ->> '$.metadata.deletionTimestamp' IS NULL;

-- service_workloads: one row per Service without a ready pod, and workload whose pods it would select.
-- If there is no such workload, the Service has one row with NULL.
CREATE VIEW service_workloads AS
SELECT s.namespace, service, selector,
  found.value ->> '$[0]' AS workload, -- such as deployment/web, or a pod without an owner
  found.value ->> '$[1]' AS workload_key, -- its key
  found.value ->> '$[2]' AS replicas, -- its desired number of pods, if it has one
  s.key, s.json
FROM service_samples AS s LEFT JOIN json_each((
  SELECT json_group_array(json_array(workload, key, w.json ->> '$.spec.replicas')) FROM top_workloads AS w
  WHERE key IN {{workloads s.namespace}} AND {{selects selector; w.json; template}})) AS found
WHERE pod_key IS NULL AND {{complete 'Pod'; s.namespace}};

-- service_problems: one row per Service that has no pods, or sends connections to the wrong port.
CREATE VIEW service_problems AS
SELECT * FROM problem_columns
-- applies to: services
-- culprits: none

UNION ALL
-- Operators create Services ahead of need, so those with an owner are left out.
SELECT 'selector' AS rule, s.key, 'no endpoints' AS symptom,
  'The Service selects pods with ' || {{pairs selector}} || coalesce((
      SELECT ', but only in its own namespace, ' || s.namespace || '. Such pods are in ' || group_concat(name, ', ') || '.'
      FROM (SELECT DISTINCT o.namespace AS name FROM all_objects AS o
        WHERE o.key GLOB '/registry/pods/*' AND o.namespace <> s.namespace AND {{selects s.selector; o.json; '$'}}
        ORDER BY 1 LIMIT 5)),
    printf(', and no pod has %s.', iif(instr(selector, '","'), 'all of these labels', 'that label'))) AS cause,
  -- Besides the selector, every workload that it has ever matched is a suspect.
  json_set((SELECT json_set(json_group_object(matched, path), printf('$."%s"', s.key), '$.spec.selector') FROM (
      SELECT DISTINCT old.key AS matched, template.value || '.metadata.labels' AS path
      FROM json_each('{"deployments": "$.spec.template", "statefulsets": "$.spec.template",
          "daemonsets": "$.spec.template", "pods": "$"}') AS template
        CROSS JOIN kv AS old ON old.key > printf('/registry/%s/%s/', template.key, namespace)
          AND old.key < printf('/registry/%s/%s0', template.key, namespace)
      WHERE old.value NOT GLOB '*ownerReferences*' AND json_valid(old.value)
        AND {{selects selector; old.value; template.value}})),
    {{identity 'field', 'spec.selector'}}) AS suspects,
  'kubectl get pods --show-labels' AS command
FROM service_workloads AS s
WHERE workload IS NULL AND json -> '$.metadata.ownerReferences' IS NULL
  AND NOT EXISTS (SELECT * FROM selector_matches AS m WHERE m.key = s.key)
  AND {{applied json ->> '$.metadata.creationTimestamp'}} AND {{complete 'Deployment.apps'; namespace}}

UNION ALL
-- Scaling to zero is a problem only while something uses the Service.
SELECT 'no-replicas' AS rule, key, 'no endpoints' AS symptom,
  printf('%s is scaled to 0 replicas, so the Service has no pods.', workload) AS cause,
  json_set(json_object(workload_key, '$.spec.replicas', key, '$.spec.selector'),
    {{identity 'workload', workload}}) AS suspects,
  'kubectl get ' || workload AS command
FROM service_workloads AS s
WHERE replicas = 0 AND NOT EXISTS (SELECT * FROM selector_matches AS m WHERE m.key = s.key)
  AND (json ->> '$.spec.type' <> 'ClusterIP' OR key = '/registry/services/specs/kube-system/kube-dns' OR key IN (
    SELECT service_key FROM route_backends UNION ALL SELECT service_key FROM workload_connections))

UNION ALL
-- A target port with a name must be declared. One with a number only has to be where the program listens.
SELECT 'target-port' AS rule, s.key, printf('port %d leads nowhere', p.port) AS symptom,
  iif(typeof(target_port) = 'text',
    printf('The targetPort is "%s", but no port of the pods%s has that name.', target_port,
      iif({{complete 'Pod'; s.namespace}}, '', ' in the dump'))
      || coalesce((SELECT ' They have ' || group_concat(json_quote(port_name), ', ') || '.' FROM container_ports
        WHERE key = sample.value AND port_name IS NOT NULL), ''),
    printf('The targetPort is %d, but the pods likely listen on %s.', target_port,
      (SELECT group_concat(port, ' and ') FROM listening_ports WHERE key = sample.value))) AS cause,
  json_set((SELECT json_object(s.key, '$.' || p.field || '.targetPort', s.key, '$.spec.selector',
      workload_key, template || '.spec.containers[0].ports',
      workload_key, iif(typeof(target_port) = 'text', NULL, template || '.spec.containers[0].image'))
    FROM pod_workloads WHERE key = sample.value),
    {{identity 'port', target_port}}) AS suspects,
  'kubectl describe service ' || s.service AS command
FROM service_samples AS s CROSS JOIN json_each(json_array(pod_key)) AS sample
  CROSS JOIN service_ports AS p ON p.key = s.key
-- Clients of a headless Service connect to the pods directly.
WHERE sample.value IS NOT NULL AND iif(typeof(target_port) = 'text',
  NOT EXISTS (SELECT * FROM selector_matches AS m CROSS JOIN container_ports AS c ON c.key = m.pod_key
    WHERE m.key = s.key AND c.port_name = target_port),
  s.json ->> '$.spec.clusterIP' IS NOT 'None' AND NOT EXISTS (SELECT * FROM listening_ports
    WHERE key = sample.value
      AND (port IS NULL OR port = target_port OR settings GLOB printf('*[^0-9]%d[^0-9]*', target_port)))
    AND NOT EXISTS (SELECT * FROM all_objects
      WHERE key = sample.value AND json GLOB printf('*"port":%d[,}]*', target_port))
    -- The simulator reports a pod whose spec does not predict its ports. The Event may have expired.
    AND NOT EXISTS (SELECT * FROM live AS pod CROSS JOIN kv
        ON kv.key BETWEEN '/registry/events/' || substr(pod.key, 16) || '.'
          AND '/registry/events/' || substr(pod.key, 16) || '/'
      WHERE pod.key = sample.value AND instr(kv.value, '"reason":"UnexpectedPort"') AND instr(kv.value, pod.uid)))
  -- After its first port, a Service often lists some that only certain configurations use.
  AND (p.field = 'spec.ports[0]' OR s.key || ':' || p.port IN (
    SELECT service_key || ':' || port FROM route_backends));
