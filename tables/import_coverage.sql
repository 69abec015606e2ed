-- Views of what an imported cluster does not know. Package internal/model/importgaps defines the keys that they read.
--
-- view: import_coverage

-- import_coverage: one row per kind and namespace of an imported cluster, with whether all its objects were read.
CREATE VIEW import_coverage AS
SELECT
  c.value ->> '$.kind' AS kind, -- such as Deployment; a kind without a row was not read
  c.value ->> '$.group' AS api_group, -- such as apps; '' for the core group
  c.value ->> '$.resource' AS resource, -- the plural, such as deployments
  n.value AS namespace, -- a namespace, or * for all that have no row of their own
  c.value ->> '$.state' AS state, -- read, missing, forbidden, unreadable, incomplete or excluded
  c.value ->> '$.detail' AS detail -- the reason for that state; may be NULL
FROM live AS l CROSS JOIN kv USING (id), json_each(kv.value) AS c, json_each(c.value, '$.namespaces') AS n
WHERE l.key = '/kuberow/import/coverage';

-- known_scopes: one row per set of objects that is complete, so that an object's absence from it is a fact.
CREATE VIEW known_scopes AS
SELECT '*' AS scope -- * unless the cluster was imported; then Pod/* or Deployment.apps/shop, for example
WHERE NOT EXISTS (SELECT * FROM setting WHERE name = 'imported-from' AND value <> 'a cluster with real nodes')
UNION ALL
SELECT rtrim(kind || '.' || api_group, '.') || '/' || namespace FROM import_coverage WHERE state = 'read';

-- import_gaps: one row per period in which a recording did not watch a resource.
CREATE VIEW import_gaps AS
SELECT
  value ->> '$.resource' AS resource, -- such as deployments.apps; * if the whole recording was stopped
  strftime('%Y-%m-%dT%H:%M:%fZ', value ->> '$.from') AS started, -- when the source last responded, like history.at
  strftime('%Y-%m-%dT%H:%M:%fZ', value ->> '$.to') AS ended, -- when the recording resumed; NULL if it has not
  value ->> '$.lost' AS lost, -- 1 if changes may be missing; 0 if all were recorded, but late
  value ->> '$.reason' AS reason, -- the error that caused it
  value ->> '$.namespace' AS namespace -- the one of --namespace that it concerns; NULL for all
FROM (
  SELECT value FROM live AS l CROSS JOIN kv USING (id) WHERE l.key GLOB '/kuberow/import/gaps/*'
  UNION ALL
  -- A recording that is not running has stored no gap yet. One that was killed has stopped renewing its setting.
  SELECT json_object('resource', '*', 'from', value ->> '$.until', 'lost', 1, 'reason', 'the recording was stopped')
  FROM setting WHERE name = 'import-recording'
    AND (value ->> '$.stopped' OR {{elapsed value ->> '$.until'}} > 60));
