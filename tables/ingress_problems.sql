-- Rules for Ingresses, Gateways and routes.
--
-- view: ingress_problems

-- route_backends: one row per Service that a rule of an Ingress or HTTPRoute sends requests to.
CREATE VIEW route_backends AS
SELECT kind, namespace, name,
  coalesce(b.value ->> '$.service.name', b.value ->> '$.name') AS service, -- the Service's name
  coalesce(b.value ->> '$.service.port.number', b.value ->> '$.service.port.name', b.value ->> '$.port')
    AS port, -- the number or name of the Service's port
  b.fullkey AS path, -- the backend's path in the JSON
  printf('/registry/services/specs/%s/%s', coalesce(b.value ->> '$.namespace', namespace),
    coalesce(b.value ->> '$.service.name', b.value ->> '$.name')) AS service_key, -- the Service's key
  o.key
FROM all_objects AS o, json_tree(json_remove(o.json, '$.metadata', '$.status')) AS b
WHERE (o.key GLOB '/registry/ingress/*' OR o.key GLOB '/registry/gateway.networking.k8s.io/httproutes/*') AND iif(
  b.type = 'object', iif(kind = 'Ingress', b.fullkey GLOB '*ackend' AND b.value -> '$.service' IS NOT NULL,
    b.path GLOB '*.backendRefs' AND coalesce(b.value ->> '$.kind', 'Service') = 'Service'), 0);

-- ingress_problems: one row per Ingress, Gateway or route that is not served, or has a broken backend.
CREATE VIEW ingress_problems AS
SELECT * FROM problem_columns
-- applies to: ingresses, gateway.networking.k8s.io
-- culprits: ingressclasses, secrets

UNION ALL
-- A controller can serve a class that has no object, and then publishes an address.
SELECT 'class' AS rule, o.key, 'no address' AS symptom,
  printf('No controller serves it, because %sclass/%s does not exist.', lower(kind), class.value) AS cause,
  json_set(json_object(o.key, printf('$.spec.%sClassName', lower(kind)), classes.value || class.value, '$.kind'),
    {{identity 'class', class.value}}) AS suspects,
  printf('kubectl get %sclasses', lower(kind)) AS command
FROM all_objects AS o,
  json_each(json_array(o.json ->> printf('$.spec.%sClassName', lower(kind)))) AS class,
  json_each(json_array(iif(kind = 'Ingress', '/registry/ingressclasses/',
    '/registry/gateway.networking.k8s.io/gatewayclasses/'))) AS classes
WHERE (o.key GLOB '/registry/ingress/*' OR o.key GLOB '/registry/gateway.networking.k8s.io/gateways/*')
  AND class.value IS NOT NULL AND o.json -> '$.status.loadBalancer.ingress[0]' IS NULL
  AND NOT EXISTS (SELECT * FROM live WHERE key = classes.value || class.value)
  AND {{complete kind || 'Class.' || api_group; ''}}

UNION ALL
-- An Ingress can also get its class from an older annotation, or from the default.
SELECT 'unserved' AS rule, o.key, 'no address' AS symptom,
  printf('It has no address, so likely no controller serves its class, %s.', class.value)
    || coalesce(' That class belongs to the controller ' || (definition.value ->> '$.spec.controller') || '.', '')
    || iif(EXISTS (SELECT * FROM live WHERE key = '/registry/ingressclasses/kuberow'),
      ' The built-in controller serves the class kuberow.', '') AS cause,
  json_set(json_object(o.key, '$.spec.ingressClassName', o.key, '$.metadata.annotations."kubernetes.io/ingress.class"',
      '/registry/ingressclasses/' || class.value, '$', 'partial', 1), {{identity 'class', class.value}}) AS suspects,
  'kubectl get ingressclasses' AS command
FROM all_objects AS o,
  json_each(json_array(coalesce(o.json ->> '$.spec.ingressClassName',
    o.json ->> '$.metadata.annotations."kubernetes.io/ingress.class"',
    (SELECT name FROM all_objects WHERE key GLOB '/registry/ingressclasses/*'
      AND json ->> '$.metadata.annotations."ingressclass.kubernetes.io/is-default-class"' = 'true')))) AS class,
  {{lookup '/registry/ingressclasses/' || class.value}} AS definition
WHERE o.key GLOB '/registry/ingress/*' AND class.value IS NOT NULL
  AND o.json -> '$.status.loadBalancer.ingress[0]' IS NULL AND {{waited o.created}} > 10
  AND iif(definition.value IS NULL, o.json ->> '$.spec.ingressClassName' IS NULL,
    definition.value ->> '$.spec.controller' <> 'kuberow.dev/ingress')
  AND {{complete 'IngressClass.networking.k8s.io'; ''}} AND {{complete 'ClusterRole.rbac.authorization.k8s.io'; ''}}
  -- Some controllers publish no address. One may run if it has a role, unless the pods are simulated.
  AND NOT (EXISTS (SELECT * FROM all_objects WHERE key GLOB '/registry/clusterroles/*'
      AND instr(json, '"ingressclasses"') AND NOT instr(json, '"kubernetes.io/bootstrapping"'))
    AND NOT EXISTS (SELECT * FROM all_objects
      WHERE key GLOB '/registry/pods/*' AND instr(json, '"imageID":"simulated://')))

UNION ALL
SELECT 'backend' AS rule, b.key, 'requests fail' AS symptom,
  iif(s.value IS NULL,
    printf('It sends requests to service/%s, which does not exist.', service),
    printf('It sends requests to port %s of service/%s, which has only port %s.', port, service,
      (SELECT group_concat(p.port || coalesce(' (' || port_name || ')', ''), ' and ') FROM service_ports AS p
        WHERE p.key = service_key))) AS cause,
  json_set(json_object(b.key, b.path, service_key, iif(s.value IS NULL, '$.kind', '$.spec.ports')),
    {{identity 'backend', service, 'port', iif(s.value IS NULL, NULL, port)}}) AS suspects,
  'kubectl get services' AS command
FROM route_backends AS b, {{lookup service_key}} AS s
-- The AWS controller takes this port name to mean that an annotation defines the backend.
WHERE port <> 'use-annotation' AND iif(s.value IS NULL,
  {{complete 'Service'; b.namespace}} AND service_key GLOB '*/' || b.namespace || '/*',
  s.value ->> '$.spec.type' <> 'ExternalName'
    AND NOT EXISTS (SELECT * FROM service_ports AS p WHERE p.key = service_key AND b.port IN (p.port, port_name)))

UNION ALL
-- cert-manager creates the Secret of an annotated Ingress some time later.
SELECT 'reference' AS rule, r.key, iif(r.kind = 'Ingress', 'no certificate', 'not served') AS symptom,
  printf('It needs %s/%s, which does not exist.', lower(target_kind), target_name) AS cause,
  json_set(json_object(r.key, '$.' || field, printf('/registry/%s/%s/%s',
    iif(target_kind = 'Secret', 'secrets', 'gateway.networking.k8s.io/gateways'), target_namespace, target_name),
    '$.kind'),
    {{identity 'missing', lower(target_kind) || '/' || target_name}}) AS suspects,
  printf('kubectl get %ss -n %s', lower(target_kind), target_namespace) AS command
FROM all_objects AS o CROSS JOIN object_references AS r ON r.key = o.key
WHERE (o.key GLOB '/registry/ingress/*' OR o.key GLOB '/registry/gateway.networking.k8s.io/httproutes/*')
  AND o.json NOT GLOB '*cert-manager.io/*' AND target_kind IN ('Secret', 'Gateway') AND NOT target_exists

UNION ALL
-- The controller of a Gateway reports on it, on each listener and on each route.
SELECT DISTINCT 'gateway-status' AS rule, o.key, c.value ->> '$.reason' AS symptom,
  'Its controller reports: ' || (c.value ->> '$.message') AS cause,
  json_set('{}', {{identity 'reason', c.value ->> '$.reason'}}) AS suspects,
  printf('kubectl describe %s %s', lower(kind), name) AS command
FROM all_objects AS o, json_tree(o.json -> '$.status') AS c
WHERE o.key GLOB '/registry/gateway.networking.k8s.io/*' AND iif(c.path GLOB '*.conditions',
  c.value ->> '$.type' IN ('Accepted', 'ResolvedRefs') AND c.value ->> '$.status' = 'False'
    AND c.value ->> '$.reason' NOT IN ('Pending', 'BackendNotFound', 'ListenersNotValid')
    AND c.value ->> '$.observedGeneration' = o.json ->> '$.metadata.generation', 0);
