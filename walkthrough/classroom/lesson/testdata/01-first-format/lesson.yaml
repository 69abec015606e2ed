names:
  heron: [otter, raven]
checks:
  - fact: heron exists
    sql: SELECT name FROM configmaps WHERE name = 'heron'
    sees: SELECT count(*) FROM configmaps
    hints: [Use kubectl create.]
solve:
  - kubectl create configmap heron
  - kubectl create configmap heron --from-file=note.txt
wrong:
  - type: kubectl create configmap other
    red: heron exists
debrief: "Done.\e[2J"
can: You can create a ConfigMap.
