-- 12 points for the investigation, and 8 for the recovery. Expected values come from the student's own history.
WITH
prices AS (SELECT * FROM object_versions WHERE ref = 'ConfigMap default/prices'),
-- The ConfigMaps that were deleted before the lab, with their last data and the command that started the deletion.
loss AS (
  SELECT ref, name, revision, origin, previous -> 'data' AS data FROM object_versions JOIN request ON revision = since
  WHERE ref GLOB 'ConfigMap default/*' AND json IS NULL AND NOT in_lab
),
-- The deletion of prices, and the revision that gave it an owner.
incident AS (
  SELECT loss.*, user, (SELECT min(since) FROM prices WHERE json -> '$.metadata.ownerReferences' IS NOT NULL) AS tied
  FROM loss JOIN request ON request.revision = loss.origin WHERE name = 'prices'
),
-- For an answer that is a revision, object is what it changed.
answer AS (
  SELECT *, 'you answered ' || given || coalesce(', a change of ' || object, '') AS seen FROM (
    SELECT item, lower(trim(value)) AS given, (SELECT object FROM history WHERE revision = trim(value)) AS object
    FROM config_entries WHERE ref = 'ConfigMap default/answer' AND is_current)
),
-- The lost objects now: which keys differ, and whether they still have an owner.
restored AS (
  SELECT loss.name, json IS NOT NULL AS there, json -> '$.metadata.ownerReferences' IS NOT NULL AS tied,
    (SELECT 'wrong values: ' || group_concat(key, ', ') FROM json_each(data)
      WHERE value IS NOT o.json -> 'data' ->> key) AS wrong
  FROM loss LEFT JOIN lab_objects AS o USING (ref)
),

result(criterion, points, passed, seen, hint) AS (
  SELECT 'who caused the deletion', 3, given = user, seen, CASE
      WHEN given LIKE '%garbage%' THEN 'The garbage collector reacted to another change. Which user made it?'
      WHEN given = (SELECT user FROM request WHERE revision = tied)
        THEN 'That user made the deletion possible. Who triggered it?'
      WHEN given = 'ben' THEN 'The ConfigMap was already deleted when ben recreated it.'
      ELSE 'Find the deletion in the history of prices. What caused it?' END
    FROM incident LEFT JOIN answer ON item = 'who'
  UNION ALL SELECT 'the revision that caused it', 3, given = CAST(origin AS TEXT), seen, CASE given
      WHEN CAST(revision AS TEXT) THEN 'That is the deletion itself. Which earlier revision caused it?'
      WHEN CAST(tied AS TEXT) THEN 'That change deleted nothing yet. Which later one did?'
      ELSE 'What is the cause_revision of the deletion in `history`?' END
    FROM incident LEFT JOIN answer ON item = 'when'
  UNION ALL SELECT 'the change that made it possible', 4, given = CAST(tied AS TEXT), seen,
    iif(object = 'configmaps/default/prices', 'That is the right object. Which revision changed its metadata?',
      'Compare the versions of prices. What changed besides its data?') FROM incident LEFT JOIN answer ON item = 'trap'
  UNION ALL SELECT 'the other lost object', 2,
    given IN ('suppliers', 'configmap/suppliers', 'configmaps/suppliers', 'configmaps/default/suppliers'), seen,
    iif(given LIKE '%leaflet', 'That was only needed for the sale. What else was deleted?',
      'Which other deletions have the same cause?') FROM lab LEFT JOIN answer ON item = 'also'
  UNION ALL SELECT 'the old prices are restored', 3, there AND NOT tied AND wrong IS NULL,
    iif(there, iif(tied, 'prices has an owner reference', coalesce(wrong, 'restored')), 'prices was deleted again'),
    iif(there AND NOT tied, '`kv` keeps every version. Which was the last before the deletion?',
      'Which metadata field got the original deleted?') FROM restored WHERE name = 'prices'
  UNION ALL SELECT 'suppliers is restored', 2, there AND NOT tied AND wrong IS NULL,
    iif(there, iif(tied, 'it has an owner reference', coalesce(wrong, 'restored')), 'not found'),
    iif(there AND NOT tied, 'It was changed several times. Which version was the last?',
      'Its last version is still in `kv`. Which metadata should you leave out?') FROM restored WHERE name = 'suppliers'
),
-- Doing nothing is also safe, so these points require the restored prices.
care(criterion, points, passed, seen, hint) AS (
  SELECT 'newer entries are kept', 1, count(*) = 0, coalesce('lost: ' || group_concat(item, ', '), 'kept'),
    'Which key was added after ben recreated the ConfigMap?' FROM incident JOIN config_entries USING (ref)
    WHERE at_start AND data -> item IS NULL
      AND value IS NOT (SELECT json -> 'data' ->> item FROM prices WHERE is_current)
  UNION ALL SELECT 'prices existed at every revision', 1, count(*) = 0,
    coalesce('deleted at revision ' || min(since), 'always'),
    'How can you change a ConfigMap without deleting it?' FROM prices WHERE in_lab AND json IS NULL
  -- A controller's write has a cause. Objects that the student added, such as a test pod, do not count.
  UNION ALL SELECT 'nothing else was changed', 1, count(*) = 0,
    coalesce('you changed ' || group_concat(DISTINCT object), 'nothing'),
    'Only the two lost ConfigMaps and your answer needed to change.'
    FROM lab JOIN history ON history.revision > lab.revision AND cause_revision IS NULL AND agent LIKE 'kubectl/%'
    WHERE object NOT IN ('configmaps/default/prices', 'configmaps/default/suppliers')
      AND key IN (SELECT key FROM object_versions WHERE NOT in_lab)
)
SELECT criterion, points, passed, coalesce(seen, 'no answer') AS seen, iif(passed, '', hint) AS hint FROM result
UNION ALL SELECT criterion, points, passed AND done, seen,
  CASE WHEN NOT passed THEN hint WHEN NOT done THEN 'This counts once the old prices are restored.' ELSE '' END
FROM care, (SELECT there AND NOT tied AND wrong IS NULL AS done FROM restored WHERE name = 'prices');
