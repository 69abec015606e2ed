-- clusterrolebindings: one row per grant of a ClusterRole in all namespaces.
--
-- view: clusterrolebindings
-- resource: rbac.authorization.k8s.io/clusterrolebindings
-- keys: /registry/clusterrolebindings/NAME
-- columns: name | heading | type | format | priority, then the description
--   name | Name | string | name | 0
--     Name must be unique within a namespace. Is required when creating resources, although some resources may
--     allow a client to request the generation of an appropriate name automatically. Name is primarily
--     intended for creation idempotence and configuration definition. Cannot be updated. More info:
--     https://kubernetes.io/docs/concepts/overview/working-with-objects/names#names
--   role | Role | string | - | 0
--     roleRef can only reference a ClusterRole in the global namespace. If the RoleRef cannot be resolved, the
--     Authorizer must return an error.
--   age | Age | string | - | 0
--     CreationTimestamp is a timestamp representing the server time when this object was created. It is not
--     guaranteed to be set in happens-before order across separate operations. Clients may not set this value.
--     It is represented in RFC3339 form and is in UTC.\n\nPopulated by the system. Read-only. Null for lists.
--     More info: https://git.k8s.io/community/contributors/devel/sig-architecture/api-conventions.md#metadata
--   users | Users | string | - | 1
--     Users in the clusterRoleBinding
--   groups | Groups | string | - | 1
--     Groups in the clusterRoleBinding
--   serviceaccounts | ServiceAccounts | string | - | 1
--     ServiceAccounts in the clusterRoleBinding

CREATE VIEW clusterrolebindings_row AS
SELECT o.id, o.name,
  coalesce(o.value ->> '$.roleRef.kind', '') || '/' || coalesce(o.value ->> '$.roleRef.name', '') AS role,
    -- the role that it grants, as kind/name
  o.age,
  {{subjects User; value ->> '$.name'}} AS users, -- the users who get the role
  {{subjects Group; value ->> '$.name'}} AS groups, -- the groups that get the role
  {{subjects ServiceAccount; coalesce(value ->> '$.namespace', '') || '/' || (value ->> '$.name')}} AS serviceaccounts,
    -- the service accounts that get the role, as namespace/name
  o.age_seconds
FROM object AS o;

CREATE VIEW clusterrolebindings AS
SELECT l.name, r.role, r.age, r.users, r.groups, r.serviceaccounts, r.age_seconds
FROM live AS l JOIN clusterrolebindings_row AS r USING (id)
WHERE l.key >= '/registry/clusterrolebindings/' AND l.key < '/registry/clusterrolebindings0';
