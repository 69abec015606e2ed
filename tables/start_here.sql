-- start_here: one row per table or view that is worth reading first, with a query to try.
--
-- view: start_here

CREATE VIEW start_here AS
SELECT
  row_number() OVER (ORDER BY s.key) AS step, -- the suggested order
  d.table_name AS name, -- the table or view
  d.description AS purpose, -- what it holds
  s.value ->> '$[1]' AS query -- a query to try
FROM json_each('[
  ["pods", "SELECT namespace, name, status, restarts, node FROM pods"],
  ["deployments", "SELECT namespace, name, ready, images FROM deployments"],
  ["events", "SELECT last_seen, object, reason, message FROM events ORDER BY last_seen_seconds LIMIT 10"],
  ["all_objects", "SELECT kind, count(*) FROM all_objects GROUP BY kind"],
  ["pod_containers", "SELECT image, count(*) FROM pod_containers GROUP BY image"],
  ["workload_containers", "SELECT namespace, image, memory_request_bytes FROM workload_containers"],
  ["object_conditions", "SELECT kind, type, status, count(*) FROM object_conditions GROUP BY 1, 2, 3"],
  ["object_owners", "SELECT kind, owner_kind, count(*) FROM object_owners GROUP BY 1, 2"],
  ["object_references", "SELECT * FROM object_references LIMIT 10"],
  ["labels", "SELECT name, label, value FROM labels WHERE resource = ''pods''"],
  ["service_backends", "SELECT * FROM service_backends LIMIT 10"],
  ["node_allocation", "SELECT * FROM node_allocation LIMIT 10"],
  ["rbac_permissions", "SELECT DISTINCT subject, verb FROM rbac_permissions WHERE resource = ''secrets''"],
  ["policy_connections", "SELECT * FROM policy_connections LIMIT 10"],
  ["history", "SELECT revision, user, change, object FROM history ORDER BY revision DESC LIMIT 10"],
  ["changes", "SELECT revision, object, field, was, now FROM changes ORDER BY revision DESC LIMIT 10"],
  ["why", "SELECT name, step, user, verb, object FROM why WHERE resource = ''pods'' LIMIT 10"],
  ["kv", "SELECT mod_revision, key, version FROM kv ORDER BY mod_revision DESC LIMIT 10"],
  ["raft_log", "SELECT idx, term, op, key FROM raft_log ORDER BY idx DESC LIMIT 10"],
  ["schema_descriptions", "SELECT column_name, description FROM schema_descriptions WHERE table_name = ''pods''"]
]') AS s JOIN schema_descriptions AS d ON d.table_name = s.value ->> '$[0]' AND d.column_name IS NULL
ORDER BY step;
