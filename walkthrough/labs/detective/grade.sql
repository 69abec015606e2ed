-- 12 points for the investigation, and 8 for the recovery. Expected values come from the student's own history.
WITH RECURSIVE
-- Each deleted ConfigMap: the deletion, the version before it, and the chain of causes.
lost(key, revision, before, because) AS (
  SELECT kv.key, kv.mod_revision, kv.prev_id, kv.mod_revision FROM kv, lab
  WHERE kv.version = 0 AND kv.mod_revision < lab.revision AND kv.key LIKE '/registry/configmaps/default/%'
  UNION ALL SELECT lost.key, lost.revision, before, cause_revision FROM lost JOIN request ON request.revision = because
  WHERE cause_revision BETWEEN 1 AND because - 1
),
loss AS (
  SELECT replace(key, '/registry/configmaps/default/', '') AS name, revision, min(because) AS because,
    (SELECT value FROM kv WHERE kv.id = before) AS before
  FROM lost GROUP BY key, revision
),
-- The last version of prices, and the revision that gave it an owner.
crime AS (
  SELECT loss.*, request.user,
    (SELECT min(mod_revision) FROM kv WHERE key = '/registry/configmaps/default/prices' AND mod_revision < loss.revision
      AND json_extract(value, '$.metadata.ownerReferences') IS NOT NULL) AS tied
  FROM loss JOIN request ON request.revision = loss.because WHERE name = 'prices'
),

answer(who, moment, trap, also) AS (
  SELECT lower(trim(json_extract(value, '$.data.who'))), trim(json_extract(value, '$.data.when')),
    trim(json_extract(value, '$.data.trap')), lower(trim(json_extract(value, '$.data.also')))
  FROM live JOIN kv USING (id) WHERE live.key = '/registry/configmaps/default/answer'
),
-- The objects that the answered revisions changed, for the feedback.
said AS (
  SELECT moment, trap, (SELECT object FROM history WHERE revision = moment) AS moment_object,
    (SELECT object FROM history WHERE revision = trap) AS trap_object FROM answer
),

-- The lost objects now: which keys differ, and whether they still have an owner.
thing AS (
  SELECT loss.name, now.value IS NOT NULL AS there, json_extract(now.value, '$.metadata.ownerReferences') IS NOT NULL AS tied,
    (SELECT group_concat(was.key, ', ') FROM json_each(loss.before, '$.data') AS was
      WHERE was.value IS NOT (SELECT value FROM json_each(now.value, '$.data') WHERE key = was.key)) AS wrong
  FROM loss LEFT JOIN live ON live.key = '/registry/configmaps/default/' || loss.name LEFT JOIN kv AS now ON now.id = live.id
),
-- Keys that were added to prices after the loss, and that the student removed or changed.
forgotten AS (
  SELECT data.key AS name FROM crime, lab, json_each((SELECT value FROM kv WHERE key = '/registry/configmaps/default/prices'
    AND mod_revision < lab.revision ORDER BY mod_revision DESC LIMIT 1), '$.data') AS data
  WHERE data.key NOT IN (SELECT key FROM json_each(crime.before, '$.data')) AND data.value IS NOT (
    SELECT now.value FROM live JOIN kv USING (id), json_each(kv.value, '$.data') AS now
    WHERE live.key = '/registry/configmaps/default/prices' AND now.key = data.key)
),
-- The student's own writes. A controller's have a cause.
mine AS (
  SELECT history.revision, object, change FROM history, lab
  WHERE history.revision > lab.revision AND cause_revision IS NULL AND agent LIKE 'kubectl/%'
),
-- The first deletion of prices during the lab.
away AS (
  SELECT min(mod_revision) AS revision FROM kv, lab
  WHERE key = '/registry/configmaps/default/prices' AND version = 0 AND mod_revision > lab.revision
),

result(criterion, points, passed, seen, hint) AS (
  SELECT 'who caused the deletion', 3, (SELECT who FROM answer) = user,
    coalesce((SELECT 'you answered ' || who FROM answer), 'no answer'),
    CASE WHEN (SELECT who FROM answer) LIKE '%garbage%' THEN 'The garbage collector reacted to another change. Which user made it?'
      WHEN (SELECT who FROM answer) = (SELECT user FROM request WHERE revision = tied) THEN 'That user made the deletion possible. Who triggered it?'
      WHEN (SELECT who FROM answer) = 'ben' THEN 'The ConfigMap was already deleted when ben recreated it.'
      ELSE 'Find the deletion in the history of prices. What caused it?' END
  FROM crime
  UNION ALL SELECT 'the revision that caused it', 3, (SELECT moment FROM answer) = CAST(because AS TEXT),
    coalesce((SELECT 'you answered ' || moment || coalesce(', a change of ' || moment_object, '') FROM said), 'no answer'),
    CASE WHEN (SELECT moment FROM answer) = CAST(revision AS TEXT) THEN 'That is the deletion itself. Which earlier revision caused it?'
      WHEN (SELECT moment FROM answer) = CAST(tied AS TEXT) THEN 'That change deleted nothing yet. Which later one did?'
      ELSE 'What is the cause_revision of the deletion in `history`?' END
  FROM crime
  UNION ALL SELECT 'the change that made it possible', 4, (SELECT trap FROM answer) = CAST(tied AS TEXT),
    coalesce((SELECT 'you answered ' || trap || coalesce(', a change of ' || trap_object, '') FROM said), 'no answer'),
    CASE WHEN (SELECT trap_object FROM said) = 'configmaps/default/prices' THEN 'That is the right object. Which revision changed its metadata?'
      ELSE 'Compare the versions of prices. What changed besides its data?' END
  FROM crime
  UNION ALL SELECT 'the other lost object', 2, (SELECT also FROM answer) IN ('suppliers', 'configmap/suppliers', 'configmaps/suppliers', 'configmaps/default/suppliers'),
    coalesce((SELECT 'you answered ' || also FROM answer), 'no answer'),
    CASE WHEN (SELECT also FROM answer) LIKE '%leaflet' THEN 'That was only needed for the sale. What else was deleted?'
      ELSE 'Which other deletions have the same cause?' END
  UNION ALL SELECT 'the old prices are restored', 3, there AND NOT tied AND wrong IS NULL,
    CASE WHEN NOT there THEN 'prices was deleted again' WHEN tied THEN 'prices has an owner reference' ELSE coalesce('wrong values: ' || wrong, 'restored') END,
    CASE WHEN NOT there OR tied THEN 'Which metadata field got the original deleted?'
      ELSE '`kv` keeps every version. Which was the last before the deletion?' END
  FROM thing WHERE name = 'prices'
  UNION ALL SELECT 'suppliers is restored', 2, there AND NOT tied AND wrong IS NULL,
    CASE WHEN NOT there THEN 'not found' WHEN tied THEN 'it has an owner reference' ELSE coalesce('wrong values: ' || wrong, 'restored') END,
    CASE WHEN there AND NOT tied THEN 'It was changed several times. Which version was the last?'
      ELSE 'Its last version is still in `kv`. Which metadata should you leave out?' END
  FROM thing WHERE name = 'suppliers'
),
-- Doing nothing is also safe, so these points require the restored prices.
care(criterion, points, passed, seen, hint) AS (
  SELECT 'newer entries are kept', 1, NOT EXISTS (SELECT * FROM forgotten),
    coalesce((SELECT 'lost: ' || group_concat(name, ', ') FROM forgotten), 'kept'),
    'Which key was added after ben recreated the ConfigMap?'
  UNION ALL SELECT 'prices existed at every revision', 1, (SELECT revision FROM away) IS NULL,
    coalesce('deleted at revision ' || (SELECT revision FROM away), 'always'),
    'How can you change a ConfigMap without deleting it?'
  UNION ALL SELECT 'nothing else was changed', 1, NOT EXISTS (
      SELECT * FROM mine WHERE object NOT IN ('configmaps/default/prices', 'configmaps/default/suppliers', 'configmaps/default/answer')),
    coalesce((SELECT 'you changed ' || group_concat(DISTINCT object) FROM mine
      WHERE object NOT IN ('configmaps/default/prices', 'configmaps/default/suppliers', 'configmaps/default/answer')), 'nothing'),
    'Only the two lost ConfigMaps and your answer needed to change.'
)
SELECT criterion, points, coalesce(passed, 0) AS passed, seen, CASE WHEN passed THEN '' ELSE hint END AS hint FROM result
UNION ALL
SELECT criterion, points, passed AND back, seen, CASE WHEN NOT passed THEN hint WHEN NOT back THEN 'This counts once the old prices are restored.' ELSE '' END
FROM care, (SELECT passed AS back FROM result WHERE criterion = 'the old prices are restored');
