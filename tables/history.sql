-- history: one row per change to an object, with its author, time and cause. Only the rows that compaction kept.
--
-- view: history
--
-- One row is one row of kv. cause_revision and cause_object are the change that a controller was
-- reacting to, NULL when a person asked. Try: SELECT * FROM history WHERE object = 'pods/default/web-1';
-- with key = '/registry/pods/default/web-1' it is an index look-up.

CREATE VIEW history AS
SELECT
  kv.mod_revision AS revision, -- the revision of the change
  {{time r.at}} AS at, -- when it was requested, in RFC 3339 format
  r.user, -- the user or controller that wrote it
  nullif(r.impersonator, '') AS impersonator, -- who acted as that user with kubectl --as; usually NULL
  r.agent, -- the client's User-Agent, or the controller's name
  nullif(r.command, '') AS command, -- such as kubectl apply or DELETE FROM pods; NULL for other clients
  r.verb, -- such as create, update, patch or delete
  {{named kv.key}} AS object, -- such as pods/default/web-1
  CASE
    WHEN kv.version = 0 THEN 'deleted'
    WHEN kv.version > 1 THEN 'updated'
    -- Older imports used the verb create.
    WHEN r.verb = 'import'
      OR kv.mod_revision < (SELECT min(create_revision) FROM kv WHERE key = '/kuberow/import/completed') THEN 'imported'
    ELSE 'created'
  END AS change, -- created, updated, deleted, or imported for an object that existed before it was copied
  nullif(r.cause_revision, 0) AS cause_revision, -- the change that a controller reacted to; NULL for none
  {{named {{causekey r}}}} AS cause_object, -- the object of that change
  r.path, -- the path of the HTTP request
  kv.key, -- the object's key, which is faster to filter by than object
  kv.id, -- kv.id of the change, to join with kv or a NAME_row view
  r.cause_inferred, -- 1 if the cause is a guess, as it is for outside controllers
  {{reason r}} AS cause_reason -- what prompted it: schedule, deadline, metrics, probe, retry, container exited or NULL
FROM kv LEFT JOIN request AS r ON r.id = kv.request_id
-- With several members, an SQL write also replaces a marker, which is no object.
WHERE kv.key NOT GLOB '/kuberow/proposals/*';
