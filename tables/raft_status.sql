-- raft_status: one row per member of the cluster, with its role and progress as this member knows them.
-- The files of the others may say something else.
--
-- view: raft_status
--
-- Of itself a member knows everything. How far the others are, only a leader has to know: that is match_index, and what a majority has is committed.
-- A follower hears from its leader alone, and cannot say whether the others are silent.

CREATE VIEW raft_status AS
SELECT
  m.id AS member, -- raft_member.id
  m.name, -- the member's name
  CASE WHEN alone THEN 'leader' ELSE coalesce(p.role, iif(m.learner, 'learner', 'follower')) END AS role,
    -- leader, candidate, follower or learner
  iif(m.id = s.member_id, s.term, NULL) AS term, -- the current election term; NULL for other members
  iif(m.id = s.member_id, last_index, NULL) AS last_index, -- the last entry in the log; NULL for other members
  iif(alone, last_index, p.match_index) AS match_index, -- the last entry that the leader knows it has
  iif(m.id = s.member_id, s.commit_index, NULL) AS commit_index, -- the last committed entry; NULL for other members
  iif(m.id = s.member_id, s.applied_index, NULL) AS applied_index, -- the last applied entry; NULL for other members
  coalesce(p.state, iif(m.id = s.member_id, 'active', NULL)) AS state -- active or silent; NULL if unknown
FROM raft_member AS m CROSS JOIN (
  SELECT *, coalesce((SELECT max(idx) FROM raft_log), snapshot_index) AS last_index, (SELECT count(*) FROM raft_member) = 1 AS alone FROM raft_state
) AS s LEFT JOIN raft_progress AS p ON p.member = m.id
ORDER BY m.id;
