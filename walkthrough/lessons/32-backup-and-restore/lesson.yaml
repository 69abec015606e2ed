# The format is described in docs/writing-lessons.md.
version: 2
podSimulation: full
systemPods: true
names:
  heron: [heron, otter, raven, ibex]

setup:
  - kubectl create deployment shop --image=nginx --replicas=2
  - kubectl rollout status deployment/shop
  - kubectl create configmap heron --from-literal=price=10
  - kuberow ssh control-plane 'cd /etc/kubernetes/pki/etcd; etcdctl --cacert=ca.crt --cert=server.crt --key=server.key snapshot save /opt/monday.db'
  - "kubectl patch configmap heron -p 'data: {price: twelve}'"
  - kuberow ssh control-plane 'cd /etc/kubernetes/pki/etcd; etcdctl --cacert=ca.crt --cert=server.crt --key=server.key snapshot save /opt/tuesday.db'
  - kubectl delete configmap heron
  - kuberow ssh control-plane 'cd /etc/kubernetes/pki/etcd; etcdctl --cacert=ca.crt --cert=server.crt --key=server.key snapshot save /opt/wednesday.db'

checks:
  - fact: /opt/before.db on the control plane node is a new snapshot, saved before you restored heron
    sql: |
      -- Not regraded:
      SELECT 1 WHERE NOT EXISTS (SELECT * FROM volume_file WHERE path GLOB '*opt/before.db' AND modified > (
        SELECT min(request.at) FROM kv JOIN request ON request.id = kv.request_id
        WHERE kv.key = '/registry/configmaps/default/heron' AND request.verb = 'restore'))
    run: >-
      kuberow ssh control-plane 'cd /opt;
      etcdutl snapshot status before.db >/dev/null 2>&1 || { echo the node has no snapshot at /opt/before.db; exit 1; };
      for old in monday.db tuesday.db wednesday.db backup.db; do
      if cmp -s before.db $old; then echo it is a copy of $old, so it lacks the later changes; exit 1; fi; done'
    sees: |
      SELECT 'it was saved after the restore, so it lacks what the restore discarded'
      FROM volume_file WHERE path GLOB '*opt/before.db' AND modified > (
        SELECT min(request.at) FROM kv JOIN request ON request.id = kv.request_id
        WHERE kv.key = '/registry/configmaps/default/heron' AND request.verb = 'restore')
    hints:
      - Which of the two programs talks to the running etcd, and what does it need to connect?
      - Run `etcdctl snapshot save` on the node, with the three certificate flags from above.
      - If you have already restored, run `kuberow lesson back`, and save first.

  - fact: the original heron is back, with its last value
    sql: |
      SELECT 1 FROM live JOIN kv ON kv.id = live.id JOIN request ON request.id = kv.request_id
      WHERE live.key = '/registry/configmaps/default/heron' AND request.verb = 'restore'
        AND json_extract(kv.value, '$.data.price') = 'twelve'
    sees: |
      SELECT coalesce((SELECT iif(request.verb = 'restore', 'heron was restored, but it had a later value',
          'heron was last written by ' || request.user || ', not by a restore')
        FROM live JOIN kv ON kv.id = live.id JOIN request ON request.id = kv.request_id
        WHERE live.key = '/registry/configmaps/default/heron'), 'heron does not exist')
    hints:
      - At which revisions did heron change? Compare `kuberow history configmap/heron` with `etcdutl snapshot status FILE`.
      - Restore `tuesday.db` to a new directory, and put that in the volume `etcd-data` of `/etc/kubernetes/manifests/etcd.yaml`.

solution: >
  Wednesday's snapshot was saved after the deletion, and Monday's before the last change, so restore Tuesday's.

solve:
  - |
    kuberow ssh control-plane 'cd /etc/kubernetes/pki/etcd; etcdctl --cacert=ca.crt --cert=server.crt --key=server.key snapshot save /opt/before.db'
    kuberow ssh control-plane etcdutl snapshot restore /opt/tuesday.db --data-dir=/var/lib/tuesday
    kuberow ssh control-plane sed -i '/path:/s,/var/lib/.*,/var/lib/tuesday,' /etc/kubernetes/manifests/etcd.yaml
  # The directory can be replaced instead, while etcd is stopped.
  - |
    kuberow ssh control-plane 'cd /etc/kubernetes/pki/etcd; etcdctl --cacert=ca.crt --cert=peer.crt --key=peer.key snapshot save /opt/before.db'
    kuberow ssh control-plane mv /etc/kubernetes/manifests/etcd.yaml /root
    kuberow ssh control-plane 'dir=$(sed -n "s,.*path: /var,/var,p" /root/etcd.yaml); mv $dir /opt/old; etcdutl snapshot restore /opt/tuesday.db --data-dir=$dir'
    kuberow ssh control-plane mv /root/etcd.yaml /etc/kubernetes/manifests

wrong:
  # The start of the exercise.
  - red:
      - /opt/before.db on the control plane node is a new snapshot, saved before you restored heron
      - the original heron is back, with its last value
  - type: |
      kuberow ssh control-plane etcdutl snapshot restore /opt/tuesday.db --data-dir=/var/lib/tuesday
      kuberow ssh control-plane sed -i '/path:/s,/var/lib/.*,/var/lib/tuesday,' /etc/kubernetes/manifests/etcd.yaml
      kuberow ssh control-plane cp /opt/monday.db /opt/before.db
    red: /opt/before.db on the control plane node is a new snapshot, saved before you restored heron
  - type: |
      kuberow ssh control-plane 'cd /etc/kubernetes/pki/etcd; etcdctl --cacert=ca.crt --cert=server.crt --key=server.key snapshot save /opt/before.db'
      kubectl create configmap heron --from-literal=price=twelve
    red: the original heron is back, with its last value
  - type: |
      kuberow ssh control-plane 'cd /etc/kubernetes/pki/etcd; etcdctl --cacert=ca.crt --cert=server.crt --key=server.key snapshot save /opt/before.db'
      kuberow ssh control-plane etcdutl snapshot restore /opt/monday.db --data-dir=/var/lib/monday
      kuberow ssh control-plane sed -i '/path:/s,/var/lib/.*,/var/lib/monday,' /etc/kubernetes/manifests/etcd.yaml
    red: the original heron is back, with its last value
  - type: |
      kuberow ssh control-plane etcdutl snapshot restore /opt/tuesday.db --data-dir=/var/lib/tuesday
      kuberow ssh control-plane sed -i '/path:/s,/var/lib/.*,/var/lib/tuesday,' /etc/kubernetes/manifests/etcd.yaml
    red: /opt/before.db on the control plane node is a new snapshot, saved before you restored heron
  # Saves only after the restore has discarded the later writes.
  - type: |
      kuberow ssh control-plane etcdutl snapshot restore /opt/tuesday.db --data-dir=/var/lib/tuesday
      kuberow ssh control-plane sed -i '/path:/s,/var/lib/.*,/var/lib/tuesday,' /etc/kubernetes/manifests/etcd.yaml
      kuberow ssh control-plane 'cd /etc/kubernetes/pki/etcd; etcdctl --cacert=ca.crt --cert=server.crt --key=server.key snapshot save /opt/before.db'
    red: /opt/before.db on the control plane node is a new snapshot, saved before you restored heron

debrief: >
  The newest backup is not always the right one: Wednesday's had already lost `heron`. A restore also discards
  everything after it, which is why you saved a snapshot first.

can: You can back up etcd and restore a cluster from a snapshot.
