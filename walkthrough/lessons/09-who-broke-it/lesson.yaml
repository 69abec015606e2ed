# The format is described in docs/lessons.md.
version: 2

names:
  "298": SELECT revision - 1 FROM changes WHERE field = 'data.bread' AND now = '50'
  node-1: SELECT node FROM pods WHERE name NOT LIKE 'shop-%'
  radio: [radio, printer, camera]
  anna: [anna, alba, amir]
  ben: [ben, boris, bela]
  carla: [carla, chloe, cem]
  dana: [dana, doris, david]
  erik: [erik, ella, emre]
  # Used by the sample answers.
  EVICTED: SELECT revision FROM history WHERE agent = 'taint-eviction-controller' AND verb = 'delete' AND object NOT LIKE '%/shop-%'
  REMOVED: SELECT revision FROM history WHERE change = 'deleted' AND object LIKE 'pods/%' AND object NOT LIKE '%/shop-%'
  TAINT: SELECT min(revision) FROM changes WHERE object LIKE 'nodes/%' AND now = 'repair'
  CULPRIT: SELECT user FROM history WHERE revision = (SELECT min(revision) FROM changes WHERE object LIKE 'nodes/%' AND now = 'repair')

setup:
  - kubectl create clusterrolebinding staff --clusterrole=cluster-admin --user=anna --user=ben --user=carla --user=dana --user=erik
  - kubectl --as anna create deployment shop --image=nginx:1.28 --replicas=6
  - kubectl --as carla create configmap prices --from-literal=bread=4 --from-literal=eggs=6 --from-literal=milk=2 --from-literal=plums=5
  - kubectl --as ben run radio --image=busybox -- sleep infinity
  - |
    kubectl --as anna patch configmap prices -p '{"data":{"milk":"3"}}'
  - kubectl --as carla set image deployment shop nginx=nginx:1.29
  - |
    kubectl --as dana patch configmap prices -p '{"data":{"bread":"5"}}'
  - kubectl --as erik label pod radio volume=low
  - kubectl --as dana taint node node-1 repair=now:NoExecute
  - |
    kubectl --as erik patch configmap prices -p '{"data":{"bread":"50"}}'
  - kubectl --as carla delete pod -l app=shop
  - kubectl --as erik taint node node-1 repair-
  - |
    kubectl --as ben patch configmap prices -p '{"data":{"plums":"4"}}'
  - kubectl --as anna scale deployment shop --replicas=4
  - |
    kubectl --as anna patch configmap prices -p '{"data":{"eggs":"7"}}'

checks:
  - fact: revision is one at which radio was terminating or deleted
    sql: |
      SELECT entry.value FROM live JOIN kv USING (id) JOIN json_each(kv.value, '$.data') AS entry
      WHERE live.key = '/registry/configmaps/default/answer' AND entry.key = 'revision'
        AND trim(entry.value, char(32, 10, 13)) IN (
        SELECT CAST(mod_revision AS TEXT) FROM kv WHERE key = '/registry/pods/default/radio'
          AND (version = 0 OR json_extract(value, '$.metadata.deletionTimestamp') IS NOT NULL))
    sees: |
      SELECT coalesce('you answered ' || answer
          || coalesce(', a write to ' || (SELECT object FROM history WHERE revision = trim(answer)), ''),
        'the key revision is missing; keys are case-sensitive')
      FROM (SELECT json_extract(json, '$.data.revision') AS answer FROM all_objects
        WHERE key = '/registry/configmaps/default/answer')
    hints:
      - "`kuberow history` also works for a pod that no longer exists."
      - Create the ConfigMap with one `--from-literal=KEY=VALUE` per key. `kubectl edit` can correct it later.

  - fact: cause is the revision of the command that led to it
    sql: |
      SELECT entry.value FROM live JOIN kv USING (id) JOIN json_each(kv.value, '$.data') AS entry
      WHERE live.key = '/registry/configmaps/default/answer' AND entry.key = 'cause'
        AND trim(entry.value, char(32, 10, 13)) = (
        SELECT CAST(origin AS TEXT) FROM request JOIN kv AS last ON last.request_id = request.id
        WHERE last.key = '/registry/pods/default/radio' AND last.version = 0 ORDER BY last.id LIMIT 1)
    sees: |
      SELECT coalesce('you answered ' || answer || coalesce(', a write by '
          || (SELECT coalesce(command, agent) FROM history WHERE revision = trim(answer)), ''),
        'the key cause is missing; keys are case-sensitive')
      FROM (SELECT json_extract(json, '$.data.cause') AS answer FROM all_objects
        WHERE key = '/registry/configmaps/default/answer')
    hints:
      - A controller deleted `radio`. What was it reacting to?
      - "`kuberow why pod/radio` follows the causes back to a command."

  - fact: who is the user who ran that command
    sql: |
      SELECT entry.value FROM live JOIN kv USING (id) JOIN json_each(kv.value, '$.data') AS entry
      WHERE live.key = '/registry/configmaps/default/answer' AND entry.key = 'who'
        AND lower(trim(entry.value, char(32, 10, 13))) = (
        SELECT asked.user FROM kv AS last JOIN request ON last.request_id = request.id JOIN request AS asked ON asked.revision = request.origin
        WHERE last.key = '/registry/pods/default/radio' AND last.version = 0 ORDER BY last.id LIMIT 1)
    sees: |
      SELECT coalesce('you answered ' || answer,
        'the key who is missing; keys are case-sensitive')
      FROM (SELECT json_extract(json, '$.data.who') AS answer FROM all_objects
        WHERE key = '/registry/configmaps/default/answer')
    hints:
      - The last user to touch the pod isn't necessarily responsible.
      - The last line of `kuberow why pod/radio` names the user.

solve:
  - |
    kuberow why pod/radio
    kubectl create configmap answer --from-literal=revision=EVICTED --from-literal=cause=TAINT --from-literal=who=CULPRIT
  # Corrects a first answer, using SQL. A line break does not matter.
  - |
    kubectl create configmap answer --from-literal=revision=1 --from-literal=cause=REMOVED --from-literal=who=ben
    kuberow sql "INSERT INTO proposal (key, patch) VALUES ('/registry/configmaps/default/answer', '{\"data\":{\"revision\":\"REMOVED\",\"cause\":\"TAINT\\n\",\"who\":\"CULPRIT\"}}')"

wrong:
  # The start of the exercise.
  - red:
      - revision is one at which radio was terminating or deleted
      - cause is the revision of the command that led to it
      - who is the user who ran that command
  # Stops at the controller's write.
  - type: kubectl create configmap answer --from-literal=revision=REMOVED --from-literal=cause=EVICTED --from-literal=who=CULPRIT
    red: cause is the revision of the command that led to it
  # Blames the last user who changed the pod.
  - type: kubectl create configmap answer --from-literal=revision=REMOVED --from-literal=cause=TAINT --from-literal=who=erik
    red: who is the user who ran that command
  - type: kubectl create configmap answer --from-literal=revision=REMOVED
    red:
      - cause is the revision of the command that led to it
      - who is the user who ran that command
  - type: kubectl create configmap answer --from-literal=revision=TAINT --from-literal=cause=TAINT
    red:
      - revision is one at which radio was terminating or deleted
      - who is the user who ran that command
  - type: kubectl create configmap answer --from-literal=who=CULPRIT
    red:
      - revision is one at which radio was terminating or deleted
      - cause is the revision of the command that led to it

debrief: >-
  A command can destroy an object that it never names. This one marked a node with a `NoExecute` taint, so a controller
  evicted the node's pods. `kuberow ripple TAINT` shows the full effect.

can: You can now trace a change back to the user and the command that caused it.
