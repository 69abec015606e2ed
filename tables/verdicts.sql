-- verdicts: one row per pod and node, with the node's score or why it was ruled out; empty above ten nodes.
--   SELECT node, verdict, score FROM verdicts WHERE pod = 'web-1';
-- Among those that can, the highest score wins. A pod that was refused and placed later has rows of both decisions; the higher
-- revision is the later one. They go with the pod's event, after an hour. Of more than ten nodes nobody writes this down.
--
-- view: verdicts

CREATE VIEW verdicts AS
SELECT l.namespace, -- the pod's namespace
  o.value ->> '$.involvedObject.name' AS pod, -- the pod's name
  said.key AS node, -- the node's name
  CASE
    WHEN said.type = 'text' THEN said.value
    WHEN o.value ->> '$.message' LIKE '% to ' || said.key THEN 'chosen'
    ELSE 'possible'
  END AS verdict, -- chosen, possible, or why the node was ruled out
  iif(said.type = 'integer', said.value, NULL) AS score, -- the highest score wins; NULL if the node was ruled out
  kv.mod_revision AS revision -- when the decision was recorded; a pod can have several
FROM live AS l JOIN kv USING (id) JOIN object AS o USING (id)
JOIN json_each((SELECT iif(json_valid(heard), heard, NULL) -- anybody may write an event
  FROM (SELECT o.value ->> '$.metadata.annotations."kuberow.dev/verdicts"' AS heard))) AS said
WHERE l.key >= '/registry/events/' AND l.key < '/registry/events0';
