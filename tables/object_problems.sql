-- The views behind kuberow diagnose. walkthrough/inspect/diagnose/writing-rules.md explains how to add a rule.
--
-- view: object_problems
--
-- A rule is one SELECT in one of the files named AREA_problems.sql. It starts from the failing object and looks up
-- the rest by key, so that a query with WHERE key = ? reads only what belongs to that object.
--
-- Three optional comments in an area's view let kuberow diagnose skip it. A new rule may need an item in them:
--   applies to   the objects that can fail its rules: resources, API groups, unhealthy_pods, probed_pods,
--                which have a liveness probe, or log_readers, which name a path in /var/log
--   needs        a resource without which it finds nothing
--   culprits     the resources of walkthrough/inspect/diagnose/culprits.go that can be its keys or suspects, or none

-- problem_columns: no rows, but the columns of every rule. Each view of rules begins with it.
CREATE VIEW problem_columns AS
SELECT '' AS rule, -- the name of the rule that found the problem, such as image-pull
  key, -- the key of the failing object
  '' AS symptom, -- what is wrong with the object, in a few words
  '' AS cause, -- why, in full sentences; they say "likely" if the rows do not prove it
  '' AS suspects, -- the fields that the problem depends on, as JSON that maps keys to paths, and its identity
  '' AS command -- a command that shows more
FROM live
WHERE 0;

-- object_problems: one row per failing object and cause.
CREATE VIEW object_problems AS
SELECT kind, namespace, name, rule, symptom, cause,
  NOT instr(cause, ' likely ') AS certain, -- 1 if the rows prove the cause
  command || iif(namespace IN ('', 'default') OR instr(command, ' -n ') OR instr(command, ' --all-namespaces')
    OR command GLOB 'kuberow sql *', '', ' -n ' || namespace)
    AS command, -- a command that shows more
  iif(suspects GLOB '{"inputs":1*', NULL, suspects)
    AS suspects, -- the fields that the problem depends on, as JSON that maps keys to paths; NULL for pod_inputs
  p.key
FROM (
  SELECT * FROM problem_columns
  UNION ALL SELECT * FROM node_problems
  UNION ALL SELECT * FROM workload_problems
  UNION ALL SELECT * FROM claim_problems
  UNION ALL SELECT * FROM scheduling_problems
  UNION ALL SELECT * FROM image_problems
  UNION ALL SELECT * FROM config_problems
  UNION ALL SELECT * FROM crash_problems
  UNION ALL SELECT * FROM probe_problems
  UNION ALL SELECT * FROM service_problems
  UNION ALL SELECT * FROM ingress_problems
  UNION ALL SELECT * FROM connection_problems
  UNION ALL SELECT * FROM policy_problems
  UNION ALL SELECT * FROM request_problems
  UNION ALL SELECT * FROM refusal_problems
  UNION ALL SELECT * FROM access_problems
  UNION ALL SELECT * FROM scaling_problems
  UNION ALL SELECT * FROM deletion_problems
) AS p CROSS JOIN all_objects AS o ON o.key = p.key;
