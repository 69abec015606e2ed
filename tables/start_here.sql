-- start_here: one row per table or view that is worth reading first, with a query to try.
-- The first steps follow one Deployment from its stored rows to its pods.
--
-- view: start_here
--
-- A step is a name, a query, and a purpose that fits beside the name in 80 columns. <NS> and <NAME> stand for the
-- newest Deployment, or for default/web if the cluster has none.

CREATE VIEW start_here AS
SELECT
  row_number() OVER (ORDER BY s.key) AS step, -- the suggested order
  s.value ->> '$[0]' AS name, -- the table or view
  s.value ->> '$[2]' AS purpose, -- what it holds
  replace(replace(s.value ->> '$[1]', '<NS>', coalesce(example.namespace, 'default')),
    '<NAME>', coalesce(example.name, 'web')) AS query -- a query to try
FROM json_each('[
  ["kv", "SELECT id, key, mod_revision, version FROM kv WHERE key = ''/registry/deployments/<NS>/<NAME>''",
    "create a Deployment, and each write to it is a row"],
  ["live", "SELECT key, id, uid FROM live WHERE key = ''/registry/deployments/<NS>/<NAME>''",
    "its key points to the row of kv that is current"],
  ["request", "SELECT revision, verb, user FROM request WHERE key = ''/registry/deployments/<NS>/<NAME>''",
    "each write has an author"],
  ["deployments", "SELECT name, ready, selector FROM deployments WHERE namespace = ''<NS>'' AND name = ''<NAME>''",
    "a view renders the current row as kubectl get does"],
  ["object_owners",
    "SELECT kind, name, owner_name FROM object_owners WHERE namespace = ''<NS>'' AND top_kind = ''Deployment'' AND top_name = ''<NAME>''",
    "the Deployment owns a ReplicaSet, which owns the pods"],
  ["selector_matches", "SELECT pod FROM selector_matches WHERE key = ''/registry/deployments/<NS>/<NAME>''",
    "its label selector matches the same pods"],
  ["pods", "SELECT name, status, node FROM pods WHERE namespace = ''<NS>'' AND name GLOB ''<NAME>-*''",
    "each pod has a node, whose kubelet reports its status"],
  ["why", "SELECT name, step, user, object FROM why WHERE resource = ''pods'' AND name GLOB ''<NAME>-*''",
    "the causes of each pod lead back to the Deployment"],
  ["history", "SELECT revision, change, cause_object FROM history WHERE key = ''/registry/deployments/<NS>/<NAME>''",
    "a controller wrote it in reaction to other writes"],
  ["changes",
    "SELECT c.revision, user, field, was, now FROM changes AS c JOIN history USING (id) WHERE c.object = ''deployments/<NS>/<NAME>''",
    "each write changed a few fields; history adds who"],
  ["raft_log", "SELECT idx, term, op, key FROM raft_log WHERE key = ''/registry/deployments/<NS>/<NAME>''",
    "each write was first an entry in the Raft log"],
  ["events", "SELECT last_seen, object, reason, message FROM events ORDER BY last_seen_seconds LIMIT 10",
    "what the components reported"],
  ["all_objects", "SELECT kind, count(*) FROM all_objects GROUP BY kind",
    "every current object, with its JSON"],
  ["proposal", "SELECT id, key, status, revision, error FROM proposal ORDER BY id DESC LIMIT 10",
    "whether each of your SQL writes was done or refused"],
  ["pod_containers", "SELECT image, count(*) FROM pod_containers GROUP BY image",
    "the containers of each pod"],
  ["workload_containers", "SELECT namespace, image, memory_request_bytes FROM workload_containers",
    "the containers in each workload''s template"],
  ["object_conditions", "SELECT kind, type, status, count(*) FROM object_conditions GROUP BY 1, 2, 3",
    "the conditions in each object''s status"],
  ["object_references", "SELECT * FROM object_references LIMIT 10",
    "which object refers to which"],
  ["labels", "SELECT name, label, value FROM labels WHERE resource = ''pods''",
    "the labels of each object"],
  ["service_backends", "SELECT * FROM service_backends LIMIT 10",
    "the pods behind each Service"],
  ["node_allocation", "SELECT * FROM node_allocation LIMIT 10",
    "how much of each node the pods request"],
  ["rbac_permissions",
    "SELECT DISTINCT subject, verb, resource_name FROM rbac_permissions WHERE resource IN (''secrets'', ''*'')",
    "who may do what"],
  ["policy_connections", "SELECT * FROM policy_connections LIMIT 10",
    "which connections the NetworkPolicies allow"],
  ["schema_descriptions", "SELECT column_name, description FROM schema_descriptions WHERE table_name = ''pods''",
    "what each table, view and column holds"]
]') AS s
LEFT JOIN (SELECT namespace, name FROM live WHERE key GLOB '/registry/deployments/*' AND resource <> ''
  ORDER BY create_request_id DESC LIMIT 1) AS example
ORDER BY step;
