-- 9 points for the investigation, 7 for the repair and 4 for the reproduction. raft_overwritten covers all members.
WITH
-- The first booking that was overwritten during the setup. The student may cause more later.
lost AS (
  SELECT idx, term, by_term FROM raft_overwritten
  WHERE key IN ('/registry/configmaps/default/badger', '/registry/configmaps/default/lynx')
    AND idx < (SELECT request.id FROM request JOIN lab USING (revision))
  ORDER BY idx LIMIT 1
),
entry AS (SELECT * FROM config_entries WHERE ref GLOB 'ConfigMap default/*'),
question(item, criterion, points, expected, hint) AS (
  SELECT 'lost', 'the lost bookings', 3, 'badger,lynx',
    'Which passengers have no ConfigMap? Which table records overwritten log entries?'
  UNION ALL SELECT 'index', 'the log index', 2, (SELECT idx FROM lost),
    'Each member has its own database. Which one was partitioned?'
  UNION ALL SELECT 'term', 'the term of the lost entry', 2, (SELECT term FROM lost),
    '`raft_overwritten` has two terms for each entry. In which was it written?'
  UNION ALL SELECT 'instead', 'the term of the new leader', 2, (SELECT by_term FROM lost),
    'The majority elected a new leader during the partition. In which term?'
),
answer AS (SELECT item, lower(replace(value, ' ', '')) AS given FROM entry WHERE name = 'answer' AND is_current),

passenger(name) AS (VALUES ('heron'), ('otter'), ('raven'), ('badger'), ('lynx'), ('magpie'), ('weasel')),
booking AS (SELECT name, value AS berth FROM entry WHERE item = 'berth' AND is_current),
seating AS (
  SELECT min(name || CASE WHEN berth IS NULL THEN ' has none' WHEN berth NOT GLOB '[1-9]' THEN ' has berth ' || berth
    WHEN (SELECT count(*) FROM booking WHERE berth = own.berth) > 1 THEN ' shares berth ' || berth END) AS fault
  FROM passenger LEFT JOIN booking AS own USING (name)
),
-- The first change to a booking that was committed before the lab.
moved AS (
  SELECT old.name || ' changed at revision ' || min(new.since) AS how
  FROM entry AS old JOIN object_versions AS new USING (ref)
  WHERE old.name IN passenger AND item = 'berth' AND old.at_start AND new.in_lab
    AND json ->> '$.data.berth' IS NOT value
),
ghost AS (
  SELECT EXISTS (SELECT * FROM raft_overwritten WHERE key = '/registry/configmaps/default/ghost') AS written,
    EXISTS (SELECT * FROM live WHERE key = '/registry/configmaps/default/ghost') AS there
),

result(criterion, points, passed, seen, hint) AS (
  SELECT criterion, points, replace(given, 'lynx,badger', 'badger,lynx') = CAST(expected AS TEXT),
    'you answered ' || coalesce(given, 'nothing'), hint FROM question LEFT JOIN answer USING (item)
  UNION ALL SELECT 'every passenger has a berth', 4, fault IS NULL, coalesce(fault, 'all seven'),
    'Which of the nine berths are still free?' FROM seating
  -- Doing nothing changes no booking, so these points require the repair.
  UNION ALL SELECT 'committed bookings are unchanged', 3, how IS NULL AND fault IS NULL, coalesce(how, 'unchanged'),
    iif(how IS NULL, 'This counts once every passenger has a berth.',
      'Two tickets show the same berth. Which booking was committed?') FROM moved, seating
  UNION ALL SELECT 'a lost write was reproduced', 4, written AND NOT there,
    iif(there, 'ghost exists', iif(written, 'ghost was overwritten', 'no entry for ghost was overwritten')),
    iif(there, 'A quorum committed the write. Which member should receive it instead?',
      'Which member still appends writes to its log while it is partitioned?') FROM ghost
)
SELECT criterion, points, passed, seen, iif(passed, '', hint) AS hint FROM result;
