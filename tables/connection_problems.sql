-- Rules for the connections that a workload is configured to open. The database holds no traffic, so it is only likely
-- that the workload uses them.
--
-- view: connection_problems

-- workload_strings: one row per environment variable, argument and probe command of a workload that has pods.
-- It has the values in the spec and in ConfigMaps, and none from Secrets. Init containers count while a pod is pending.
CREATE VIEW workload_strings AS
SELECT w.namespace, workload,
  coalesce(iif(list.key = 'env', item.value ->> '$.name', data.key),
    'its ' || iif(item.key = 'exec', replace(list.key, 'Probe', ' probe'), 'command'))
    AS variable, -- the variable's name, or words such as its command
  CASE list.key
    WHEN 'env' THEN coalesce(item.value ->> '$.value', data.value)
    WHEN 'envFrom' THEN data.value
    ELSE iif(item.key = 'exec', (SELECT group_concat(value, ' ') FROM json_each(item.value, '$.command')), item.value)
  END AS text, -- the value; NULL if it is unknown
  iif(data.key IS NULL, w.key, map.value) AS source_key, -- the key of the object that holds the value
  iif(data.key IS NULL, printf('%s.spec.%s[%d].%s', template, part.value, c.key, list.key)
      || iif(item.key = 'exec', '.exec', printf('[%d]', item.key)),
    printf('$.data."%s"', data.key)) AS source_path, -- the value's path in that object
  template, w.key, w.json
FROM top_workloads AS w CROSS JOIN json_each(iif(instr(w.json, '"initContainers"') AND EXISTS (
      SELECT * FROM workload_pods AS own CROSS JOIN all_objects AS pod ON pod.key = pod_key
      WHERE own.key = w.key AND instr(pod.json, '"phase":"Pending"')),
    '["containers", "initContainers"]', '["containers"]')) AS part
  CROSS JOIN json_each(w.json, template || '.spec.' || part.value) AS c
  CROSS JOIN json_each(c.value) AS list ON list.key IN ('env', 'envFrom', 'command', 'args',
    'startupProbe', 'readinessProbe', 'livenessProbe')
  CROSS JOIN json_each(list.value) AS item ON list.type = 'array' OR item.key = 'exec'
  CROSS JOIN json_each(json_array(iif(item.type = 'object', '/registry/configmaps/' || namespace || '/' ||
    coalesce(item.value ->> '$.configMapRef.name', item.value ->> '$.valueFrom.configMapKeyRef.name'), NULL))) AS map
  LEFT JOIN json_each((SELECT o.json -> '$.data' FROM all_objects AS o WHERE o.key = map.value)) AS data
    ON list.key = 'envFrom' OR data.key = item.value ->> '$.valueFrom.configMapKeyRef.key'
WHERE w.json ->> '$.spec.replicas' IS NOT 0 AND w.json ->> '$.status.completionTime' IS NULL
  AND printf('%s', w.json ->> '$.status.phase') NOT IN ('Succeeded', 'Failed');

-- workload_connections: one row per address in a workload's settings that has the form of a Service's DNS name.
-- An address is a URL, the value of a variable with a name such as DB_HOST, or the host that the command of a probe or
-- an init container names.
CREATE VIEW workload_connections AS
SELECT namespace, workload, variable,
  address.value AS address, -- the host, and the port if one is given
  service.value AS service, -- the Service's name
  printf('/registry/services/specs/%s/%s', coalesce(nullif({{upto domain.value; '.'}}, ''), namespace), service.value)
    AS service_key, -- the Service's key, which need not exist
  CASE
    WHEN instr(address.value, ':') THEN {{rest address.value; ':'}} + 0
    WHEN instr(text, 'http://' || address.value) THEN 80
    WHEN instr(text, 'https://' || address.value) THEN 443
  END AS port, -- the port; NULL if the address does not say
  source_key, source_path, template, s.key, s.json
FROM workload_strings AS s,
  -- Other words of a probe are often a Service's name by chance, as in pg_isready -U postgres.
  json_each(json_array(iif((variable GLOB 'its * probe' OR variable = 'its command' AND instr(source_path, '.initC'))
    AND NOT instr(text, '://'), (
    SELECT {{rest text; mark.value}}
    FROM json_each('[" -h ", " --host ", " --host=", "nc -z ", "nc -zv ", "nc -vz ", "nslookup ", "getent hosts ",
      "/dev/tcp/"]') AS mark
    WHERE instr(text, mark.value)), NULL))) AS probed,
  -- Drop the scheme and the credentials, then keep the characters that a host and a port can have.
  json_each(json_array(coalesce(probed.value, {{rest {{rest text; '://'}}; '@'}}))) AS tail,
  json_each(json_array(substr(tail.value, 1,
    length(tail.value) - length(ltrim(tail.value, 'abcdefghijklmnopqrstuvwxyz0123456789.-:'))))) AS address,
  json_each(json_array({{upto replace(address.value, ':', '.'); '.'}})) AS service,
  json_each(json_array(substr({{upto address.value; ':'}}, length(service.value) + 2))) AS domain
WHERE (instr(text, '://') AND text NOT LIKE '%unix://%' AND text NOT LIKE '%s3://%' OR probed.value IS NOT NULL
    OR variable GLOB '*HOST' OR variable GLOB '*Host' OR variable GLOB '*ADDR*' OR variable GLOB '*HOSTNAME')
  AND service.value GLOB '[a-z]*' AND service.value <> 'localhost' AND address.value NOT GLOB '*:'
  AND substr(tail.value, length(address.value) + 1) NOT GLOB '[A-Z_$%{]*'
  AND (domain.value = '' OR {{rest domain.value; '.'}} || '.' GLOB 'svc.*'
    OR EXISTS (SELECT * FROM live WHERE key = '/registry/namespaces/' || domain.value));

-- connection_problems: one row per workload and Service that it names, but cannot reach.
CREATE VIEW connection_problems AS
SELECT * FROM problem_columns
-- culprits: configmaps

UNION ALL
-- Settings often name optional Services. A missing one counts if it once existed, another has nearly its name,
-- or the name is that of a workload whose Service has another one.
SELECT 'service-name' AS rule, c.key, 'cannot reach ' || address AS symptom,
  printf('%s names %s, but there is no such Service.', {{variable}}, address)
    || iif(EXISTS (SELECT * FROM kv WHERE key = service_key), ' The pods likely still need it.',
      ' It likely means ' || similar.value || '.')
    || coalesce(' Also, with ' || {{outsidedns c.json -> (template || '.spec')}} || ', which knows no Services.', '')
    AS cause,
  json_set(json_object(source_key, source_path, service_key, '$.kind'),
    {{identity 'variable', variable, 'address', address}}) AS suspects,
  'kubectl get services --all-namespaces' AS command
FROM workload_connections AS c, json_each(json_array(iif(EXISTS (SELECT * FROM live WHERE key = service_key), 0, (
  SELECT coalesce(min(iif(l.namespace = c.namespace, l.name, NULL)), min(l.name || '.' || l.namespace))
  FROM live AS l
  WHERE l.key GLOB '/registry/services/specs/*' AND (l.name = service
    OR l.namespace = c.namespace AND (service GLOB l.name || '-*' OR l.name GLOB service || '-*'
      OR EXISTS (SELECT * FROM json_each('["deployments", "statefulsets", "daemonsets"]') AS r
        CROSS JOIN all_objects AS w ON w.key = printf('/registry/%s/%s/%s', r.value, c.namespace, service)
        CROSS JOIN all_objects AS s ON s.key = l.key
        WHERE w.key <> c.key AND s.json -> '$.spec.selector' <> '{}'
          AND {{selects s.json -> '$.spec.selector'; w.json; '$.spec.template'}}))))))) AS similar
WHERE similar.value IS NOT 0 AND (similar.value IS NOT NULL OR EXISTS (SELECT * FROM kv WHERE key = service_key))
  AND c.json -> (template || '.spec.hostAliases') IS NULL
  AND {{complete 'Service'; {{upto substr(service_key, 26); '/'}}}}

UNION ALL
-- The Service exists, but the pods cannot resolve its name or use the wrong port.
SELECT iif(resolver.value <> '', 'dns-policy', 'service-port') AS rule, c.key, 'cannot reach ' || address AS symptom,
  iif(resolver.value <> '',
    printf('The pods likely need service/%s, but with %s, which knows no Services.', service, resolver.value),
    printf(iif(EXISTS (SELECT * FROM kv WHERE key = s.key AND value GLOB printf('*"port":%d[,}]*', c.port)),
        '%s names port %d of service/%s, which now has only port %s. The pods likely still need the old port.',
        '%s likely has the wrong port: it names port %d of service/%s, which has only port %s.'),
      {{variable}}, c.port, service, (SELECT group_concat(port, ' and ') FROM service_ports WHERE key = s.key)))
    AS cause,
  json_set(iif(resolver.value <> '',
    json_object(source_key, source_path, c.key, template || '.spec.dnsPolicy', c.key, template || '.spec.hostNetwork',
      c.key, template || '.spec.dnsConfig.nameservers[0]'),
    json_object(source_key, source_path, s.key, '$.spec.ports')),
    {{identity 'service', service, 'port', iif(resolver.value <> '', NULL, c.port)}}) AS suspects,
  printf('kuberow trace %s %s:%d', workload, {{upto address; ':'}}, coalesce(c.port, s.json ->> '$.spec.ports[0].port'))
    AS command
FROM workload_connections AS c CROSS JOIN all_objects AS s ON s.key = service_key,
  json_each(json_array({{outsidedns c.json -> (template || '.spec')}})) AS resolver
-- The API server's name also appears as the issuer of tokens.
WHERE s.key <> '/registry/services/specs/default/kubernetes'
  AND (resolver.value <> '' AND c.json -> (template || '.spec.hostAliases') IS NULL
    OR s.json ->> '$.spec.clusterIP' <> 'None' AND c.port NOT IN (SELECT port FROM service_ports WHERE key = s.key));
