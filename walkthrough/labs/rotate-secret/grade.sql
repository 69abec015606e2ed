-- 13 points for the rotation, and 7 for leaving no damage. A submission has hashes in place of Secret values, so
-- tokens are compared with the Secrets of the setup.
WITH
token AS MATERIALIZED (
  SELECT max(iif(item = 'internal', value, NULL)) AS leaked, max(iif(item = 'partner', value, NULL)) AS partner,
    max(iif(name = 'replacement', value, NULL)) AS fresh, max(iif(item = 'bearer.txt', value, NULL)) AS leaked_line,
    max(iif(name = 'site', value, NULL)) AS region
  FROM config_entries WHERE kind = 'Secret' AND at_start
),
app(position, app, workload, hint) AS (VALUES
  (1, 'checkout', 'Deployment default/checkout',
    'An immutable Secret cannot change. What can the Deployment refer to instead?'),
  (2, 'mailer', 'Deployment default/mailer', 'Does a file that is mounted with subPath follow its Secret?'),
  (3, 'invoices', 'Deployment office/invoices', 'Which envFrom source wins, and when does a container read it?')
),
tampered AS (
  SELECT v.key FROM object_versions AS v LEFT JOIN lab_objects AS o USING (ref)
  WHERE at_start AND (ref GLOB 'ConfigMap */scripts' OR ref = 'Deployment default/ledger')
    AND json_extract(v.json, '$.data', '$.spec.template.spec')
      IS NOT json_extract(o.json, '$.data', '$.spec.template.spec')
),

-- The tokens that the server accepts. While its Secret is deleted, it keeps the last files.
accepted AS MATERIALIZED (
  SELECT * FROM (
    SELECT value, since, until, is_current FROM config_entries WHERE ref = 'Secret default/ledger-tokens'
    UNION ALL SELECT value, since, until, 0 FROM container_values WHERE workload = 'Deployment default/ledger')
  WHERE NOT EXISTS (SELECT * FROM tampered)
),
server AS (
  SELECT total(value = fresh) > 0 AND total(value = partner) > 0 AS prepared,
    total(value NOT IN (fresh, partner)) AS others,
    coalesce((SELECT 'unknown, because you changed ' || key FROM tampered), 'it accepts: ' || coalesce(group_concat(
      CASE value WHEN fresh THEN 'new' WHEN leaked THEN 'leaked' WHEN partner THEN 'partner' ELSE 'unknown' END, ', '),
      'nothing')) AS seen
  FROM accepted, token WHERE is_current
),
-- The tokens that the clients' pods got from Secrets.
held AS MATERIALIZED (
  SELECT uid, value, source, since, until, is_current FROM app JOIN container_values USING (workload)
  WHERE container = 'main' AND name = iif(app = 'mailer', '/etc/client/token', 'TOKEN') AND source GLOB 'Secret *'
),
-- A real kubelet caches an immutable Secret by its name, for as long as any pod on its node refers to that name.
cached AS (
  SELECT source FROM held CROSS JOIN object_versions AS v ON ref = source
  WHERE json IS NULL AND previous ->> 'immutable' AND v.since BETWEEN held.since AND held.until
    AND value <> (SELECT fresh FROM token)
),
-- The variables of the CronJob's next pod. env overrides envFrom, and a later item overrides an earlier one.
next_job AS MATERIALIZED (
  SELECT replace(variable, '*', coalesce(item, '*')) AS name, source, coalesce(c.value, e.value) AS value,
    max(printf('%d %60s', variable NOT LIKE '%*', field)) -- the padding sorts env[10] after env[9]
  FROM container_env AS e
  LEFT JOIN config_entries AS c
    ON ref = source || ' office/' || source_name AND is_current AND item = coalesce(source_key, item)
  WHERE key = '/registry/cronjobs/office/summary' AND container = 'main' GROUP BY 1
),
-- fault breaks a client even if it has the new token. Running pods hide a template that could not replace them.
client(app, passed, seen, fault, hint) AS MATERIALIZED (
  SELECT app, count(uid) = total(value = fresh) AND total(ready) >= 2,
    printf('%d of %d pods have it, and %d are ready', total(value = fresh), count(uid), total(ready)),
    coalesce(
      (SELECT printf('it needs the missing %s %s', target_kind, target_name)
        FROM lab_objects AS o CROSS JOIN object_references USING (key)
        WHERE o.ref = workload AND target_kind IN ('Secret', 'ConfigMap') AND NOT target_exists AND NOT optional),
      (SELECT fault FROM template_drift AS d WHERE d.workload = app.workload),
      'a real kubelet could still serve the old value of the immutable ' || max(iif(source IN cached, source, NULL))
        || '; use a new name'), hint
  FROM token, app LEFT JOIN owned_pods USING (workload) LEFT JOIN (SELECT * FROM held WHERE is_current) USING (uid)
  GROUP BY position
  UNION ALL SELECT 'summary', value IS fresh, iif(value IS fresh, '', 'its Jobs would not get it from a Secret'),
    (SELECT CASE
      WHEN spec ->> 'suspend' THEN 'it is suspended'
      WHEN spec ->> 'schedule' <> '0 3 1 * *' THEN 'it has another schedule'
      WHEN EXISTS (SELECT * FROM container_env WHERE key = o.key AND NOT source_exists AND NOT optional)
        THEN 'its variables need a missing ConfigMap or Secret'
      WHEN NOT EXISTS (SELECT * FROM next_job WHERE name = 'REGION' AND value IN ('north', region))
        THEN 'it does not get the same REGION' END FROM lab_objects AS o WHERE ref = 'CronJob office/summary'),
    'Start a Job from it. Does it get REGION, and TOKEN from a Secret in its own namespace?'
  FROM token LEFT JOIN next_job ON name = 'TOKEN' AND source = 'Secret'
),
probe AS (
  SELECT (SELECT group_concat(value, ' ') FROM json_each(c.json, '$.startupProbe.exec.command')) AS command, ready
  FROM owned_pods CROSS JOIN container_specs AS c USING (key)
  WHERE workload = 'Deployment default/checkout' AND container = 'main'
),
-- A ready pod shows that its probe can succeed. That it can also fail must be read from the command: the text before
-- /app/call must start it, and the text after it must not discard its result.
guard AS (
  SELECT command, ready, instr(command, '/app/call')
    AND (head = '' OR head GLOB '*[;&(`]' OR head GLOB '*sh -*c' OR head GLOB '*sh' OR head GLOB '*exec'
      OR head GLOB '*timeout' OR head GLOB '*env' OR head GLOB '*if' OR head GLOB '*if !' OR head GLOB '*until')
    AND CASE
      WHEN tail GLOB '*exit [1-9$]*' OR tail GLOB '*exit' OR tail GLOB '*false' OR head GLOB '*until' THEN 1
      WHEN tail GLOB '*||*' OR tail GLOB '*&' THEN 0
      WHEN tail GLOB '*grep*accepted*' OR tail GLOB '*=*accepted*' THEN 1
      WHEN tail GLOB '*|*' THEN head GLOB '*pipefail*'
      WHEN tail GLOB '*;*' THEN head GLOB '* -e*'
      ELSE head NOT GLOB '*$(' END AS can_fail
  FROM (
    SELECT *, rtrim(substr(line, 1, instr(line, '/app/call') - 1), ' "''0123456789') AS head,
      rtrim(substr(line, instr(line, '/app/call')), ' ;') AS tail
    FROM (SELECT *, replace(command, char(10), ';') AS line FROM probe))
),

-- The token that each caller would have sent after each change.
moment AS (SELECT DISTINCT since AS revision FROM object_versions WHERE kind IN ('Pod', 'Secret') AND in_lab),
caller AS MATERIALIZED (
  SELECT revision, name, (SELECT value FROM held WHERE uid = pod.uid AND revision BETWEEN since AND until) AS sent
  FROM app JOIN pod_versions AS pod USING (workload) JOIN moment ON ready AND revision BETWEEN since AND until
  UNION ALL SELECT revision, 'the partner', partner FROM moment, token
),
care(criterion, points, fault, hint) AS (
  SELECT 'no client was locked out', 3, (
      SELECT name || iif(sent IS NULL, ' had no token that the grader can follow', ' was locked out')
        || ' at revision ' || min(revision) FROM caller
      WHERE NOT EXISTS (SELECT * FROM accepted WHERE value = sent AND revision BETWEEN since AND until)),
    'The server can accept several tokens at once. Which change must come first, and which last?'
  UNION ALL SELECT 'every Deployment stayed available', 2, (
      SELECT workload || ' had no ready pod at revision ' || min(revision) FROM ready_counts
      WHERE ready_pods = 0 AND workload IN (SELECT workload FROM app UNION SELECT 'Deployment default/ledger')),
    'How does the strategy of that Deployment replace its pods?'
  UNION ALL SELECT 'no copy is left under data', 2, (
      SELECT 'copies left: ' || nullif(count(*), 0) FROM config_entries, token
      WHERE is_current AND ref <> 'ConfigMap kube-public/lab'
        AND iif(kind = 'Secret', value IN (leaked, leaked_line), instr(value, 'tok-7f3a') OR instr(value, 'tok-c91e'))),
    'Have you searched the Secrets and ConfigMaps of all namespaces, including those that no pod uses?'
)
SELECT 'checkout tests its token at startup' AS criterion, 1 AS points,
  min(ready AND can_fail IS TRUE) AS passed, coalesce('the probe runs ' || min(command), 'no such probe') AS seen,
  'Which kind of probe runs a command? Have all pods passed it, and does it fail whenever /app/call does?' AS hint
FROM guard
UNION ALL SELECT 'the new token is accepted', 2, prepared, seen,
  'Values under data are base64. Did you encode the token exactly once, without a newline?' FROM server
UNION ALL SELECT app || ' has the new token', 2, passed AND fault IS NULL, coalesce(fault, seen),
  iif(fault IS NULL, hint, 'Would its next pod start, and work as before?') FROM client
UNION ALL SELECT 'the leaked token is revoked', 2, prepared AND others = 0, seen,
  'Which two values should be left in ledger-tokens?' FROM server
UNION ALL SELECT criterion, points, done AND fault IS NULL, coalesce(fault, 'no fault'),
  iif(fault IS NULL, 'This counts once all clients have the new token and the leaked one is revoked.', hint)
FROM care, (SELECT prepared AND others = 0 AND (SELECT min(passed) FROM client) AS done FROM server);
