-- 9 points for the investigation, 7 for the repair and 4 for the reproduction. raft_overwritten covers all members.
WITH
-- The first booking that was overwritten during the setup. The student may cause more later.
lost AS (
  SELECT idx, term, by_term FROM raft_overwritten
  WHERE key IN ('/registry/configmaps/default/badger', '/registry/configmaps/default/lynx')
    AND idx < (SELECT request.id FROM request JOIN lab USING (revision))
  ORDER BY idx LIMIT 1
),
answer AS (
  SELECT ',' || lower(replace(coalesce(json_extract(value, '$.data.lost'), ''), ' ', '')) || ',' AS lost, trim(json_extract(value, '$.data.index')) AS idx,
    trim(json_extract(value, '$.data.term')) AS term, trim(json_extract(value, '$.data.instead')) AS instead
  FROM (SELECT 1) LEFT JOIN live ON live.key = '/registry/configmaps/default/answer' LEFT JOIN kv USING (id)
),

-- The passengers, and the berths that are booked.
ticket(key) AS (
  SELECT '/registry/configmaps/default/' || name.value FROM json_each('["heron","otter","raven","badger","lynx","magpie","weasel"]') AS name
),
taken AS (
  SELECT live.key, name, json_extract(value, '$.data.berth') AS berth FROM live JOIN kv USING (id)
  WHERE live.key LIKE '/registry/configmaps/default/%' AND json_extract(value, '$.data.berth') IS NOT NULL
),
-- A passenger whose berth is missing, invalid or shared.
without AS (
  SELECT CASE
    WHEN taken.key IS NULL THEN replace(ticket.key, '/registry/configmaps/default/', '') || ' has none'
    WHEN berth NOT IN ('1', '2', '3', '4', '5', '6', '7', '8', '9') THEN name || ' has berth ' || berth
    ELSE name || ' shares berth ' || berth END AS how
  FROM ticket LEFT JOIN taken USING (key)
  WHERE taken.key IS NULL OR berth NOT IN ('1', '2', '3', '4', '5', '6', '7', '8', '9')
    OR (SELECT count(*) FROM taken AS other WHERE other.berth = taken.berth) > 1
  LIMIT 1
),
-- The first change to a booking that was committed before the lab.
moved AS (
  SELECT new.mod_revision AS revision, replace(new.key, '/registry/configmaps/default/', '') AS name
  FROM lab JOIN kv AS old ON old.mod_revision <= lab.revision AND old.version > 0 AND old.key IN (SELECT key FROM ticket)
    JOIN kv AS new ON new.key = old.key AND new.mod_revision > lab.revision
  WHERE json_extract(new.value, '$.data.berth') IS NOT json_extract(old.value, '$.data.berth')
  ORDER BY new.mod_revision LIMIT 1
),

result(criterion, points, passed, seen, hint) AS (
  SELECT 'the lost bookings', 3, lost IN (',badger,lynx,', ',lynx,badger,'), 'you answered ' || coalesce(nullif(trim(lost, ','), ''), 'nothing'),
    'Which passengers have no ConfigMap? Which table records overwritten log entries?' FROM answer
  UNION ALL SELECT 'the log index', 2, answer.idx = CAST(lost.idx AS TEXT), 'you answered ' || coalesce(answer.idx, 'nothing'),
    'Each member has its own database. Which one was partitioned?' FROM answer LEFT JOIN lost
  UNION ALL SELECT 'the term of the lost entry', 2, answer.term = CAST(lost.term AS TEXT), 'you answered ' || coalesce(answer.term, 'nothing'),
    '`raft_overwritten` has two terms for each entry. In which was it written?' FROM answer LEFT JOIN lost
  UNION ALL SELECT 'the term of the new leader', 2, instead = CAST(by_term AS TEXT), 'you answered ' || coalesce(instead, 'nothing'),
    'The majority elected a new leader during the partition. In which term?' FROM answer LEFT JOIN lost
  UNION ALL SELECT 'every passenger has a berth', 4, NOT EXISTS (SELECT * FROM without), coalesce((SELECT how FROM without), 'all seven'),
    'Which of the nine berths are still free?'
),
-- Doing nothing changes no booking, so these points require the repair.
care(criterion, points, passed, seen, hint) AS (
  SELECT 'committed bookings are unchanged', 3, NOT EXISTS (SELECT * FROM moved), coalesce((SELECT name || ' changed at revision ' || revision FROM moved), 'unchanged'),
    'Two tickets show the same berth. Which booking was committed?'
)
SELECT criterion, points, coalesce(passed, 0) AS passed, seen, CASE WHEN passed THEN '' ELSE hint END AS hint FROM result
UNION ALL
SELECT criterion, points, passed AND full, seen, CASE WHEN NOT passed THEN hint WHEN NOT full THEN 'This counts once every passenger has a berth.' ELSE '' END
FROM care, (SELECT passed AS full FROM result WHERE criterion = 'every passenger has a berth')
UNION ALL
SELECT 'a lost write was reproduced', 4, written AND NOT there, CASE WHEN there THEN 'ghost exists' WHEN written THEN 'ghost was overwritten' ELSE 'no entry for ghost was overwritten' END,
  CASE WHEN written AND NOT there THEN '' WHEN there THEN 'A quorum committed the write. Which member should receive it instead?'
    ELSE 'Which member still appends writes to its log while it is partitioned?' END
FROM (SELECT EXISTS (SELECT * FROM raft_overwritten WHERE key = '/registry/configmaps/default/ghost') AS written,
  EXISTS (SELECT * FROM live WHERE key = '/registry/configmaps/default/ghost') AS there);
