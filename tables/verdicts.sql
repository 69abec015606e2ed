-- verdicts: one row is what one node said when the scheduler looked for a node for a pod: why it cannot take it, or that it can.
--   SELECT node, verdict, score FROM verdicts WHERE pod = 'web-1';
-- Among those that can, the highest score wins. A pod that was refused and placed later has rows of both decisions; the higher
-- revision is the later one. They go with the pod's event, after an hour. Of more than ten nodes nobody writes this down.
--
-- view: verdicts

CREATE VIEW verdicts AS
SELECT l.namespace,
  o.value ->> '$.involvedObject.name' AS pod,
  said.key AS node,
  CASE
    WHEN said.type = 'text' THEN said.value
    WHEN o.value ->> '$.message' LIKE '% to ' || said.key THEN 'chosen'
    ELSE 'possible'
  END AS verdict,
  iif(said.type = 'integer', said.value, NULL) AS score,
  kv.mod_revision AS revision
FROM live AS l JOIN kv USING (id) JOIN object AS o USING (id)
JOIN json_each((SELECT iif(json_valid(heard), heard, NULL) -- anybody may write an event
  FROM (SELECT o.value ->> '$.metadata.annotations."kuberow.dev/verdicts"' AS heard))) AS said
WHERE l.key >= '/registry/events/' AND l.key < '/registry/events0';
