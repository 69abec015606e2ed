-- replicasets: one row per ReplicaSet, which keeps a number of identical pods running.
--
-- view: replicasets
-- resource: apps/replicasets
-- keys: /registry/replicasets/NAMESPACE/NAME
-- columns: name | heading | type | format | priority, then the description
--   name | Name | string | name | 0
--     Name must be unique within a namespace. Is required when creating resources, although some resources may
--     allow a client to request the generation of an appropriate name automatically. Name is primarily
--     intended for creation idempotence and configuration definition. Cannot be updated. More info:
--     https://kubernetes.io/docs/concepts/overview/working-with-objects/names#names
--   desired | Desired | integer | - | 0
--     replicas is the number of desired pods. This is a pointer to distinguish between explicit zero and
--     unspecified. Defaults to 1. More info:
--     https://kubernetes.io/docs/concepts/workloads/controllers/replicaset
--   current | Current | integer | - | 0
--     replicas is the most recently observed number of non-terminating pods. More info:
--     https://kubernetes.io/docs/concepts/workloads/controllers/replicaset
--   ready | Ready | integer | - | 0
--     readyReplicas is the number of non-terminating pods targeted by this ReplicaSet with a Ready Condition.
--   age | Age | string | - | 0
--     CreationTimestamp is a timestamp representing the server time when this object was created. It is not
--     guaranteed to be set in happens-before order across separate operations. Clients may not set this value.
--     It is represented in RFC3339 form and is in UTC.\n\nPopulated by the system. Read-only. Null for lists.
--     More info: https://git.k8s.io/community/contributors/devel/sig-architecture/api-conventions.md#metadata
--   containers | Containers | string | - | 1
--     Names of each container in the template.
--   images | Images | string | - | 1
--     Images referenced by each container in the template.
--   selector | Selector | string | - | 1
--     selector is a label query over pods that should match the replica count. Label keys and values that must
--     match in order to be controlled by this replica set. It must match the pod template's labels. More info:
--     https://kubernetes.io/docs/concepts/overview/working-with-objects/labels/#label-selectors

CREATE VIEW replicasets_row AS
SELECT o.id, o.namespace, o.name,
  coalesce(o.value ->> '$.spec.replicas', 0) AS desired, -- the number of desired pods
  coalesce(o.value ->> '$.status.replicas', 0) AS current, -- the number of pods that exist
  coalesce(o.value ->> '$.status.readyReplicas', 0) AS ready, -- the number of ready pods
  o.age,
  {{containers $.spec.template; $.name}} AS containers, -- the names of the template's containers, separated by commas
  {{containers $.spec.template; $.image}} AS images, -- the images of those containers
  coalesce({{selector o.value -> '$.spec.selector'}}, '<none>') AS selector, -- the label selector for its pods
  o.age_seconds,
  coalesce(o.value ->> '$.spec.replicas', 0) AS replicas -- spec.replicas; UPDATE it to scale
FROM object AS o;

CREATE VIEW replicasets AS
SELECT l.namespace, l.name, r.desired, r.current, r.ready, r.age, r.containers, r.images, r.selector, r.age_seconds, r.replicas
FROM live AS l JOIN replicasets_row AS r USING (id)
WHERE l.key >= '/registry/replicasets/' AND l.key < '/registry/replicasets0';
