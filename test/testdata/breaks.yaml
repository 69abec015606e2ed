# The examples of c6a243f9's manual that no longer work, on purpose. make compat fails if another example breaks, if one
# of these works, or if docs/upgrading.md lacks its row. A failure prints the start of an entry.
#
# - page: docs/history.md                   # its path in c6a243f9
#   example: kuberow why deployment/web     # a part of the command, the sh block or the query
#   prints: unknown command "why"           # a part of today's output; omit it if there is none
#   instead: kuberow cause deployment/web   # optional: what users run now; it must succeed, and later examples see its effects
#   row: Run `kuberow cause` in place of    # a part of one new table row in docs/upgrading.md
#
# An entry covers every example of its page that matches both example and prints.

- page: docs/import.md
  example: kuberow import --data-dir copy dump.yaml
  prints: (not known to be complete)
  row: A working object is not reported as missing

- page: docs/history.md
  example: kuberow why replicaset/web-b94b6554
  prints: not found in the retained history
  instead: kuberow why replicaset/web-7c4cf67968
  row: Select it by label

- page: docs/tutorial.md
  example: kuberow trace pod/client web:80
  prints: pod-template-hash=64c6b4db68
  row: Select it by label

- page: docs/administration.md
  example: kuberow kubectl get node node-1
  prints: v1.38.0
  row: A script that expects the version
