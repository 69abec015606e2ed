-- Views of the lists inside a pod spec, for pods and pod templates. They follow the pattern that all_objects.sql
-- describes.
--
-- view: container_specs

-- container_specs: one row per container of a pod or of a pod template, with its JSON.
CREATE VIEW container_specs AS
SELECT kind, -- Pod, or the kind of the workload
  namespace, -- the namespace of the pod or workload
  name, -- the name of the pod or workload
  c.value ->> '$.name' AS container, -- the container's name
  {{containertype}} AS type, -- app, init, sidecar or ephemeral
  printf('%s.%s[%d]', substr(spec_path, 3), list.key, c.key) AS field, -- the container's path, as in object_fields
  s.key, -- the key of the pod or workload
  c.value AS json -- the container's spec
FROM pod_specs AS s, json_each(s.json -> spec_path) AS list, json_each(list.value) AS c
WHERE list.key LIKE '%containers';

-- container_ports: one row per port that a container of a pod or pod template declares.
-- A program can also listen on a port that its container does not declare.
CREATE VIEW container_ports AS
SELECT kind, namespace, name, container, c.type,
  value ->> '$.name' AS port_name, -- the name that Services and probes can use; NULL if it has none
  value ->> '$.containerPort' AS port, -- the port's number
  coalesce(value ->> '$.protocol', 'TCP') AS protocol, -- TCP, UDP or SCTP
  value ->> '$.hostPort' AS host_port, -- the node's port that forwards to it; NULL for none
  field || substr(fullkey, 2) AS field, -- the port's path, such as spec.containers[0].ports[0]
  c.key
FROM container_specs AS c, json_each(c.json, '$.ports');

-- container_env: one row per item of env or envFrom in a container of a pod or pod template.
CREATE VIEW container_env AS
SELECT kind, namespace, name, container,
  coalesce(e.value ->> '$.name', printf('%s*', e.value ->> '$.prefix'))
    AS variable, -- the variable's name; * or PREFIX* for envFrom, which sets one variable per key
  e.value ->> '$.value' AS value, -- the value that is written in the spec; NULL if it has a source or is empty
  CASE
    WHEN ref.key GLOB 'configMap*' THEN 'ConfigMap'
    WHEN ref.key GLOB 'secret*' THEN 'Secret'
    WHEN ref.key GLOB 'resource*' THEN 'resource'
    WHEN ref.key GLOB 'file*' THEN 'file'
    WHEN ref.key GLOB 'field*' THEN 'field'
  END AS source, -- ConfigMap, Secret, field, resource or file; NULL for a value in the spec
  coalesce(ref.value ->> '$.name', ref.value ->> '$.fieldPath', ref.value ->> '$.resource', ref.value ->> '$.path')
    AS source_name, -- the name of the ConfigMap, Secret, field, resource or file
  ref.value ->> '$.key' AS source_key, -- the key in the ConfigMap, Secret or file; NULL for envFrom
  ref.value ->> '$.optional' IS 1 AS optional, -- 1 if the container starts without the source
  (SELECT CASE
      WHEN t.id IS NULL THEN iif({{known k.value; c.namespace}}, 0, NULL)
      WHEN ref.value ->> '$.key' IS NULL THEN 1
      WHEN json_valid(kv.value) THEN json_type(kv.value, printf('$.data."%s"', ref.value ->> '$.key')) IS NOT NULL
    END
    FROM json_each('["ConfigMap", "Secret"]') AS k
    LEFT JOIN live AS t ON t.key = printf('/registry/%ss/%s/%s', lower(k.value), c.namespace, ref.value ->> '$.name')
    LEFT JOIN kv ON kv.id = t.id
    WHERE ref.key LIKE k.value || '%')
    AS source_exists, -- 0 if the ConfigMap or Secret, or its key, is missing; NULL for another source, or if unknown
  printf('%s.%s[%d]', field, list.key, e.key) AS field, -- the item's path, such as spec.containers[0].env[0]
  c.key
FROM container_specs AS c, json_each(c.json) AS list, json_each(list.value) AS e
LEFT JOIN json_each(coalesce(e.value -> '$.valueFrom', e.value)) AS ref ON ref.type = 'object'
WHERE list.key GLOB 'env*';

-- volume_mounts: one row per volume that a container of a pod or pod template mounts.
CREATE VIEW volume_mounts AS
SELECT kind, namespace, name, container,
  value ->> '$.name' AS volume, -- the volume's name in pod_volumes
  value ->> '$.mountPath' AS mount_path, -- where it appears in the container
  coalesce(value ->> '$.subPath', value ->> '$.subPathExpr') AS sub_path, -- the part that is mounted; NULL for all
  value ->> '$.readOnly' IS 1 AS read_only, -- 1 if the mount has readOnly: true
  field || substr(fullkey, 2) AS field, -- the mount's path, such as spec.containers[0].volumeMounts[0]
  c.key
FROM container_specs AS c, json_each(c.json, '$.volumeMounts');

-- pod_volumes: one row per volume of a pod or pod template.
CREATE VIEW pod_volumes AS
SELECT kind, namespace, name,
  v.value ->> '$.name' AS volume, -- the volume's name
  source.key AS type, -- emptyDir, configMap, secret, persistentVolumeClaim, hostPath and so on
  coalesce(source.value ->> '$.name', source.value ->> '$.secretName', source.value ->> '$.claimName',
    source.value ->> '$.path',
    iif(source.key = 'ephemeral' AND kind = 'Pod', name || '-' || (v.value ->> '$.name'), NULL))
    AS source, -- the name of the ConfigMap, Secret or claim, or the path on the host or server; otherwise NULL
  source.value ->> '$.optional' IS 1 AS optional, -- 1 if the pod starts without the ConfigMap or Secret
  substr(v.fullkey, 3) AS field, -- the volume's path, such as spec.volumes[0]
  s.key,
  source.value AS json -- the settings of its type, such as sizeLimit or items
FROM pod_specs AS s, json_each(s.json, spec_path || '.volumes') AS v, json_each(v.value) AS source
WHERE source.type = 'object';

-- pod_tolerations: one row per toleration of a pod or pod template.
CREATE VIEW pod_tolerations AS
SELECT kind, namespace, name,
  value ->> '$.key' AS taint, -- the key of the taints that it tolerates; NULL for every key
  coalesce(value ->> '$.operator', 'Equal') AS operator, -- Equal to compare the taint's value, or Exists for any value
  value ->> '$.value' AS value, -- the value to compare; NULL if it is empty
  value ->> '$.effect' AS effect, -- the effect that it tolerates; NULL for every effect
  value ->> '$.tolerationSeconds' AS seconds, -- how long the pod stays after a NoExecute taint; NULL for no limit
  substr(fullkey, 3) AS field, -- the toleration's path, such as spec.tolerations[0]
  s.key
FROM pod_specs AS s, json_each(s.json, spec_path || '.tolerations');
