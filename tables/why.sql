-- why: one row per step from an existing object back to the command that caused it.
-- Step 0 is the request that created the object, step 1 the
-- change that request reacted to, and so on; the last step is what a person asked for.
-- For deletions, see why_deleted.
--
-- view: why
--
-- A recursive view over all keys would be computed whole before one key is picked. Here the recursion
-- stands inside of json_each and begins at one row of live, so a look-up by key (or by resource,
-- namespace and name together) walks one chain. The chain follows request.cause_revision, which
-- compaction keeps for what lives; object falls back to the first key of the request
-- when the row itself is gone.

CREATE VIEW why AS
SELECT
  l.namespace, -- the namespace of the object that is explained
  l.resource, -- its resource, such as pods
  l.name, -- its name
  step.key AS step, -- 0 for the write that created it, 1 for the cause of that write, and so on
  {{time r.at}} AS at, -- when this step's write was requested, in RFC 3339 format
  r.user, -- the user or controller that wrote it
  r.agent, -- the client's User-Agent, or the controller's name
  r.verb, -- such as create, update, patch or delete
  {{named step.value ->> '$.key'}} AS object, -- the object that this step wrote
  r.path, -- the path of the HTTP request
  r.revision, -- the revision of this step's write
  l.key, -- the key of the object that is explained
  r.cause_inferred, -- 1 if the link to the next step is inferred
  {{reason r}} AS cause_reason -- what prompted it: schedule, deadline, metrics, probe, retry, container exited or NULL
FROM resource AS p JOIN live AS l
  -- says nothing new, but lets SQLite make the key of resource, namespace and name
  ON l.api_group = p.api_group AND l.resource = p.resource
    AND l.key = p.prefix || iif(l.namespace = '', '', l.namespace || '/') || l.name
JOIN json_each((
  WITH RECURSIVE chain(step, key, request_id) AS (
    SELECT 0, l.key, l.create_request_id
    UNION ALL
    SELECT chain.step + 1, {{causekey effect}}, cause.id
    FROM chain JOIN request AS effect ON effect.id = chain.request_id
      JOIN request AS cause ON cause.revision = effect.cause_revision
    -- a cause is older than its effect, so this ends; but nobody should wait for a damaged file
    WHERE effect.cause_revision < effect.revision
  )
  SELECT json_group_array(json_object('key', key, 'request', request_id)) FROM chain
)) AS step
JOIN request AS r ON r.id = step.value ->> '$.request';
