-- Views of where traffic goes. They follow the pattern that all_objects.sql describes.
--
-- view: service_backends

-- service_ports: one row per port of a Service.
CREATE VIEW service_ports AS
SELECT namespace, -- the Service's namespace
  name AS service, -- the Service's name
  o.json ->> '$.spec.type' AS type, -- ClusterIP, NodePort, LoadBalancer or ExternalName
  value ->> '$.name' AS port_name, -- the port's name; NULL if it has none
  value ->> '$.port' AS port, -- the port that clients connect to
  coalesce(value ->> '$.protocol', 'TCP') AS protocol, -- TCP, UDP or SCTP
  coalesce(nullif(value ->> '$.targetPort', 0), value ->> '$.port')
    AS target_port, -- the number or name of the pods' port
  value ->> '$.nodePort' AS node_port, -- the port on every node; NULL for none
  substr(fullkey, 3) AS field, -- the port's path, such as spec.ports[0]
  o.key -- the Service's key
FROM all_objects AS o, json_each(o.json, '$.spec.ports')
WHERE o.key GLOB '/registry/services/specs/*';

-- service_backends: one row per endpoint and port of a Service, from its EndpointSlices.
-- A Service without endpoints has no row.
CREATE VIEW service_backends AS
SELECT namespace, -- the Service's namespace
  label.value AS service, -- the Service's name
  (SELECT value ->> '$.port' FROM all_objects AS s, json_each(s.json -> '$.spec.ports')
    WHERE s.key = printf('/registry/services/specs/%s/%s', o.namespace, label.value)
      AND coalesce(value ->> '$.name', '') = p.value ->> '$.name') AS port, -- the port that clients connect to
  p.value ->> '$.port' AS target_port, -- the endpoint's port
  p.value ->> '$.protocol' AS protocol, -- TCP, UDP or SCTP
  e.value ->> '$.addresses[0]' AS address, -- the endpoint's IP address
  iif(e.value ->> '$.targetRef.kind' = 'Pod', e.value ->> '$.targetRef.name', NULL) AS pod, -- the pod at that address
  e.value ->> '$.nodeName' AS node, -- the endpoint's node
  -- A slice has no port if its pods lack the named targetPort, or if it belongs to a headless Service without ports.
  e.value ->> '$.conditions.ready' IS NOT 0 AND (p.key IS NOT NULL OR (SELECT s.json -> '$.spec.ports[0]' IS NULL
    FROM all_objects AS s WHERE s.key = printf('/registry/services/specs/%s/%s', o.namespace, label.value)))
    AS ready, -- 1 if it receives new connections; 0 if it is not ready, or has none of the Service's target ports
  e.value ->> '$.conditions.terminating' IS 1 AS terminating, -- 1 if its pod is being deleted
  o.name AS slice, -- the EndpointSlice's name
  o.key -- the EndpointSlice's key
FROM label JOIN all_objects AS o USING (key), json_each(o.json -> '$.endpoints') AS e
LEFT JOIN json_each(o.json -> '$.ports') AS p
WHERE label.name = 'kubernetes.io/service-name' AND resource = 'endpointslices';

-- ingress_rules: one row per path of an Ingress, and one for its default backend.
-- json_insert appends that backend as one more rule.
CREATE VIEW ingress_rules AS
SELECT namespace, -- the Ingress's namespace
  name AS ingress, -- the Ingress's name
  o.json ->> '$.spec.ingressClassName' AS class, -- its IngressClass
  rule.value ->> '$.host' AS host, -- the host name to match; NULL for any
  p.value ->> '$.path' AS path, -- the path to match; NULL for the default backend
  p.value ->> '$.pathType' AS path_type, -- Exact, Prefix or ImplementationSpecific
  p.value ->> '$.backend.service.name' AS service, -- the Service that receives the requests
  coalesce(p.value ->> '$.backend.service.port.number', p.value ->> '$.backend.service.port.name')
    AS port, -- the number or name of the Service's port
  o.key -- the Ingress's key
FROM all_objects AS o, json_each(json_insert(coalesce(o.json -> '$.spec.rules', '[]'),
    '$[#].http.paths[0].backend', o.json -> '$.spec.defaultBackend')) AS rule,
  json_each(rule.value -> '$.http.paths') AS p
WHERE o.key GLOB '/registry/ingress/*' AND p.value -> '$.backend' IS NOT NULL;
