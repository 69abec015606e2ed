-- runtimeclasses: one row per container runtime configuration that pods can choose.
--
-- view: runtimeclasses
-- resource: node.k8s.io/runtimeclasses
-- keys: /registry/runtimeclasses/NAME
-- columns: name | heading | type | format | priority, then the description
--   name | Name | string | name | 0
--     Name must be unique within a namespace. Is required when creating resources, although some resources may
--     allow a client to request the generation of an appropriate name automatically. Name is primarily
--     intended for creation idempotence and configuration definition. Cannot be updated. More info:
--     https://kubernetes.io/docs/concepts/overview/working-with-objects/names#names
--   handler | Handler | string | - | 0
--     
--   age | Age | string | - | 0
--     CreationTimestamp is a timestamp representing the server time when this object was created. It is not
--     guaranteed to be set in happens-before order across separate operations. Clients may not set this value.
--     It is represented in RFC3339 form and is in UTC.\n\nPopulated by the system. Read-only. Null for lists.
--     More info: https://git.k8s.io/community/contributors/devel/sig-architecture/api-conventions.md#metadata

CREATE VIEW runtimeclasses_row AS
SELECT o.id, o.name,
  coalesce(o.value ->> '$.handler', '') AS handler, -- the name of that configuration on the nodes
  o.age,
  o.age_seconds
FROM object AS o;

CREATE VIEW runtimeclasses AS
SELECT l.name, r.handler, r.age, r.age_seconds
FROM live AS l JOIN runtimeclasses_row AS r USING (id)
WHERE l.key >= '/registry/runtimeclasses/' AND l.key < '/registry/runtimeclasses0';
