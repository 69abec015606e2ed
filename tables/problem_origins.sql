-- Views of when a problem began.
--
-- view: problem_origins

-- pod_inputs: one row per pod, with the fields that decide how it runs and the writes that could have broken it.
-- If the pod has worked, those are the writes until it failed. If not, they are those just before its creation.
CREATE VIEW pod_inputs AS
SELECT w.key,
  (SELECT json_set(json_group_object(printf('/registry/%ss/%s/%s', lower(target_kind), target_namespace, target_name),
      '$.data'), printf('$."%s"', workload_key), template || '.spec')
    FROM object_references
    WHERE key = w.key AND target_kind IN ('ConfigMap', 'Secret') AND target_name <> 'kube-root-ca.crt')
    AS inputs, -- its template, ConfigMaps and Secrets, as JSON that maps keys to paths
  born.revision AS created_revision, -- the revision that created the pod
  born.at - iif(failed.id IS NULL, 600e9, 0) AS earliest, -- the time of the first such write, in Unix nanoseconds
  iif(born.revision > (SELECT coalesce((SELECT value + 0 FROM setting WHERE name = 'history-revision'), compact_revision)
    FROM store), coalesce(failed.mod_revision, born.revision), 0)
    AS last_revision -- the revision of the last such write; 0 if the pod's history has been compacted
FROM pod_workloads AS w CROSS JOIN live AS l ON l.key = w.key
  CROSS JOIN request AS born ON born.id = l.create_request_id
-- The pod has worked if it stayed ready for 30 seconds.
LEFT JOIN kv AS failed ON failed.id = (
  SELECT max(next.id)
  FROM kv AS next CROSS JOIN kv AS good ON good.id = next.prev_id
    CROSS JOIN request AS began ON began.id = good.request_id CROSS JOIN request AS ended ON ended.id = next.request_id
  WHERE next.key = w.key AND good.mod_revision >= born.revision AND ended.at - began.at > 30e9
    AND good.value NOT GLOB '*State":{"terminated*' AND {{ready {{tree good.value}}}});

-- problem_origins: one row per row of object_problems, with a candidate for the write that introduced the problem.
-- That is the last write to one of its suspects, which may be harmless. kuberow diagnose checks the past instead.
CREATE VIEW problem_origins AS
SELECT p.*,
  changed.mod_revision AS revision, -- the revision of that candidate; NULL if the history does not show it
  changed.key AS changed_key, -- the key of the object that it wrote
  iif(changed.id, {{field latest.value ->> '$.path'}}, NULL) AS changed_field, -- the field, or one that contains it
  changed.id AS change_id -- kv.id of the write, to join with history or changes
FROM object_problems AS p,
  json_each(json_array((
    SELECT json_object('inputs', inputs, 'created', created_revision, 'earliest', earliest, 'last', last_revision)
    FROM pod_inputs WHERE key = p.key))) AS pod,
  json_each(json_array((
    SELECT json_object('id', iif(kv.prev_id = 0 OR prev.id, kv.id, NULL), 'path', s.value, 'at', r.at)
    FROM json_each(coalesce(p.suspects, pod.value ->> '$.inputs')) AS s
      -- A suspect that ends in a slash stands for all keys below it.
      CROSS JOIN kv ON kv.key BETWEEN s.key AND s.key || iif(s.key GLOB '*/', '~', '')
      LEFT JOIN request AS r ON r.id = kv.request_id
      LEFT JOIN kv AS prev ON prev.id = kv.prev_id
    WHERE s.key GLOB '/*'
      AND kv.mod_revision <= coalesce(p.suspects ->> '$.until', 1e18)
      AND kv.mod_revision <= coalesce(CASE
        WHEN p.suspects IS NULL THEN pod.value ->> '$.last'
        WHEN s.value GLOB '*.template.*' THEN pod.value ->> '$.created' -- a later template is not the pod's
      END, 1e18)
      -- If compaction has removed the previous version, this write or an earlier one may have changed the field.
      AND (kv.prev_id > 0 AND prev.id IS NULL OR coalesce(r.path, '') NOT GLOB '*/*/status'
        AND {{tree kv.value}} ->> (s.value) IS NOT {{tree prev.value}} ->> (s.value))
    ORDER BY kv.mod_revision DESC, kv.id))) AS latest
  LEFT JOIN kv AS changed ON changed.id = (SELECT id FROM history
    WHERE id = latest.value ->> '$.id' AND change <> 'imported'
      AND (p.suspects IS NOT NULL OR latest.value ->> '$.at' >= pod.value ->> '$.earliest'));
