-- open_refusals: one row per refused write that its author has not made good since. It answers "why did nothing happen?"
--   SELECT user, verb, object, message FROM open_refusals;
-- It leaves out what a controller has stopped trying, and a controller's conflicts, unless it keeps losing them.
--
-- view: open_refusals

CREATE VIEW open_refusals AS
SELECT {{time r.at}} AS at, -- when it was last refused, in RFC 3339 format
  r.user, -- the user or controller that sent it
  r.verb, -- such as create, update, patch or delete
  printf('%s%s%s', substr(r.resource || '/', 1, instr(r.resource || '/', '/') * (r.resource <> '')),
    nullif(r.namespace, '') || '/', r.name) AS object, -- such as pods/default/web-1; * stands for any name
  r.code, -- the HTTP status
  r.message, -- why it was refused
  r.count, -- how often
  r.origin, -- request.origin of the command that led to it; 0 for none
  r.key, -- the object's key
  r.id -- refused_write.id
FROM refused_write AS r
WHERE CASE
    WHEN r.command <> '' OR r.cause_revision = 0 AND (r.user NOT GLOB 'system:*' OR r.user = 'system:admin') THEN 1
    -- A built-in controller retries within a minute, for as long as it needs the write.
    WHEN r.user GLOB 'system:*' AND NOT instr(r.agent, '/') AND r.agent <> ''
      AND r.at < (SELECT at FROM request ORDER BY id DESC LIMIT 1) - 70e9 THEN 0
    WHEN r.code IN (404, 409) AND r.count < 10 THEN 0
    WHEN r.verb <> 'create' OR instr(r.resource, '/') THEN r.key IN (SELECT key FROM live WHERE key = r.key)
    ELSE (r.owner_uid = '' OR EXISTS (SELECT * FROM live WHERE uid = r.owner_uid AND uid <> ''))
      AND (r.namespace = '' OR EXISTS (SELECT * FROM live JOIN kv USING (id)
        WHERE live.key = '/registry/namespaces/' || r.namespace AND NOT instr(kv.value, '"deletionTimestamp"')))
  END
  AND NOT EXISTS (SELECT * FROM kv CROSS JOIN request AS later ON later.id = kv.request_id
    WHERE kv.key BETWEEN rtrim(r.key, '*') AND replace(r.key, '*', '~') AND kv.mod_revision > r.after_revision
      AND later.user = r.user AND (r.key NOT GLOB '*[*]' OR later.verb = r.verb));
