# The format is described in docs/lessons.md.
version: 2

members: 3

names:
  heron: [heron, otter, raven, badger, lynx]
  # The isolated member, and one of the others. Both are first used after the partition.
  "2": SELECT member FROM raft_lab WHERE side > 0
  "1": SELECT min(member) FROM raft_lab WHERE side = 0
  # Used by the sample answers.
  ISOLATED: SELECT member FROM raft_lab WHERE side > 0
  INDEX: SELECT idx FROM raft_overwritten WHERE key = '/registry/configmaps/default/heron'
  TERM: SELECT term FROM raft_overwritten WHERE key = '/registry/configmaps/default/heron'
  LATER: SELECT by_term FROM raft_overwritten WHERE key = '/registry/configmaps/default/heron'
  OTHER: SELECT idx FROM raft_overwritten WHERE key = '/registry/configmaps/default/magpie'
  OTHERTERM: SELECT term FROM raft_overwritten WHERE key = '/registry/configmaps/default/magpie'

# Each query runs on every member, because only one has the overwritten entry.
checks:
  - fact: a log entry for heron was overwritten
    sql: SELECT idx FROM raft_overwritten WHERE key = '/registry/configmaps/default/heron'
    sees: |
      SELECT CASE
        WHEN EXISTS (SELECT * FROM live WHERE key = '/registry/configmaps/default/heron') THEN 'heron was committed, because it reached a quorum'
        ELSE 'an entry for heron is in a log, but has not been overwritten yet' END
      FROM raft_log WHERE key = '/registry/configmaps/default/heron'
    hints:
      - What did you do before and after writing `left`? Which member did you send it to?
      - The leader may have changed. After partitioning, `kuberow raft status` shows which member is isolated.
      - Use `kubectl create`. Most other commands read first, and so fail before they write.

  - fact: lost has the index and term of an overwritten entry (heron's, if it has one)
    sql: |
      SELECT idx FROM live JOIN kv USING (id) JOIN raft_overwritten AS gone
      WHERE live.key = '/registry/configmaps/default/lost'
        AND trim(json_extract(value, '$.data.index'), char(32, 10, 13)) = CAST(idx AS TEXT)
        AND trim(json_extract(value, '$.data.term'), char(32, 10, 13)) = CAST(term AS TEXT)
        AND gone.key = coalesce((SELECT key FROM raft_overwritten WHERE key = '/registry/configmaps/default/heron'), gone.key)
    sees: |
      SELECT printf('you answered index %s and term %s', coalesce(json_extract(value, '$.data.index'), '(missing)'),
        coalesce(json_extract(value, '$.data.term'), '(missing)'))
      FROM live JOIN kv USING (id) WHERE live.key = '/registry/configmaps/default/lost'
    hints:
      - Only the isolated member's database has the entry in `raft_overwritten`.
      - Use the columns `idx` and `term`. `by_term` belongs to the entry that replaced it.

solve:
  - |
    kuberow raft partition leader
    kubectl create configmap heron --kubeconfig .kuberow/ISOLATED/kubeconfig
    kuberow raft heal
    kubectl create configmap lost --from-literal=index=INDEX --from-literal=term=TERM
  # Loses a deletion instead, and corrects a first answer. A line break does not matter.
  - |
    kubectl create configmap heron
    kubectl create configmap lost --from-literal=index=7 --from-literal=term=7
    kuberow raft partition leader
    kubectl delete configmap heron --kubeconfig .kuberow/ISOLATED/kubeconfig
    kuberow raft heal
    kubectl patch configmap lost -p '{"data":{"index":"INDEX\n","term":"TERM"}}'

wrong:
  # The start of the exercise.
  - red:
      - a log entry for heron was overwritten
      - lost has the index and term of an overwritten entry (heron's, if it has one)
  # Gives the term of the replacement.
  - type: |
      kuberow raft partition leader
      kubectl create configmap heron --kubeconfig .kuberow/ISOLATED/kubeconfig
      kuberow raft heal
      kubectl create configmap lost --from-literal=index=INDEX --from-literal=term=LATER
    red: lost has the index and term of an overwritten entry (heron's, if it has one)
  # heron reaches a quorum.
  - type: |
      kuberow raft partition leader
      kubectl create configmap magpie --kubeconfig .kuberow/ISOLATED/kubeconfig
      kuberow raft heal
      kubectl create configmap heron
      kubectl create configmap lost --from-literal=index=OTHER --from-literal=term=OTHERTERM
    red: a log entry for heron was overwritten

solution: >-
  After the first command, `kuberow raft status` shows the number of the isolated member. After healing, read the
  index and term from `raft_overwritten` in that member's database. Substitute them for the words in capitals.

debrief: >-
  A write is safe only once a quorum has it. Yours was never acknowledged, so losing it broke no promise.
  `kuberow raft log configmaps/default` compares the three logs.

can: You can now explain quorum, and predict which writes survive a network partition.
