# Prints what the cluster in .kuberow stores. report.txt is the output of dc085d83.
set -e
query() { kuberow sql -o csv "$1"; }
query "SELECT revision, verb, user FROM history WHERE object = 'configmaps/default/gone'"
query 'SELECT name, flour, grams FROM loaves'
query 'SELECT * FROM my_loaves'
query 'SELECT * FROM my_notes'
kuberow kubectl get loaf/sunday secret/login configmap/from-sql --show-managed-fields -o json
kuberow kubectl get nodes -o 'jsonpath={range .items[*]}{.metadata.name} {.status.capacity.pods}{"\n"}{end}'
kuberow kubectl logs job/once
kuberow kubectl exec db -- cat /data/f /etc/resolv.conf
