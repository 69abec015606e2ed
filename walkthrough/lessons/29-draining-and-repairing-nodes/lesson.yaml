# The format is described in docs/writing-lessons.md.
version: 2
systemPods: true
names:
  heron: [heron, otter, raven, ibex]

setup:
  - kuberow ssh node-3 'sed -i s/ca.crt/ca.cert/ /var/lib/kubelet/config.yaml; systemctl restart kubelet'
  - kuberow clock +1m
  - kubectl label nodes node-2 node-3 disk=ssd
  - kubectl apply -f heron.yaml
  - kubectl cordon node-2
  - kubectl create deployment web --image=nginx --replicas=2
  - kubectl uncordon node-2

checks:
  - fact: heron has had a ready pod at all times
    sql: |
      WITH status AS (
        SELECT id, coalesce(value ->> '$.status.readyReplicas', 0) AS ready
        FROM kv WHERE key = '/registry/deployments/default/heron')
      SELECT 1 WHERE NOT EXISTS (
        SELECT * FROM status WHERE ready = 0 AND id > (SELECT min(id) FROM status WHERE ready > 0))
    sees: |
      SELECT 'it had none at revision ' || min(kv.mod_revision) || ', so undo your changes and try again'
      FROM kv JOIN kv AS old ON old.id = kv.prev_id
      WHERE kv.key = '/registry/deployments/default/heron' AND old.value ->> '$.status.readyReplicas' > 0
        AND kv.value ->> '$.status.readyReplicas' IS NULL
    hints:
      - Which ways of removing a pod respect its PodDisruptionBudget?
      - Run `kuberow lesson back`. Repair `node-3` first, so that the new pods have somewhere to run.

  - fact: the kubelet of node-3 runs, and the node is Ready
    sql: SELECT 1 FROM nodes WHERE name = 'node-3' AND status LIKE 'Ready%'
    run: kuberow ssh node-3 systemctl is-active kubelet
    sees: |
      SELECT 'node-3 is ' || coalesce(max(status), 'missing') FROM nodes WHERE name = 'node-3'
    hints:
      - What does `kuberow ssh node-3 systemctl status kubelet` say?
      - Compare the path in the error with `ls /etc/kubernetes/pki`. Which file configures the kubelet?
      - Correct `clientCAFile` in `/var/lib/kubelet/config.yaml`, and run `systemctl restart kubelet`.

  - fact: node-2 is drained and cordoned
    sql: |
      SELECT 1 FROM nodes WHERE name = 'node-2' AND status LIKE '%SchedulingDisabled'
        AND NOT EXISTS (SELECT * FROM pods WHERE node = 'node-2')
    sees: |
      SELECT coalesce('it still runs ' || group_concat(name, ', '), 'it accepts new pods')
      FROM pods WHERE node = 'node-2'
    hints:
      - Does `kubectl cordon` move the pods that a node already has?
      - Run `kubectl drain node-2 --ignore-daemonsets`, and let it finish.

  - fact: heron has two ready pods on node-3
    sql: SELECT 1 FROM pods WHERE name LIKE 'heron-%' AND node = 'node-3' AND ready = '1/1' LIMIT 1 OFFSET 1
    sees: |
      SELECT 'its pods are on ' || group_concat(replace(node, '<none>', 'no node'), ' and ')
      FROM pods WHERE name LIKE 'heron-%'
    hints:
      - Where can the replacements for the pods on `node-2` run?
      - The command `kubectl describe pod` explains why a pod is Pending.

solution: >
  The journal names a CA file that does not exist. Correct it in the kubelet's configuration, restart the kubelet,
  and only then drain `node-2`.

solve:
  - |
    kuberow ssh node-3 sed -i s/ca.cert/ca.crt/ /var/lib/kubelet/config.yaml
    kuberow ssh node-3 systemctl restart kubelet
    kubectl drain node-2 --ignore-daemonsets
  # A rolling restart also keeps pods ready, and systemd retries the kubelet by itself.
  - |
    kuberow ssh node-3 cp /etc/kubernetes/pki/ca.crt /etc/kubernetes/pki/ca.cert
    kuberow clock +15s
    kubectl cordon node-2
    kubectl rollout restart deployment heron
    kubectl drain node-2 --ignore-daemonsets

wrong:
  # The start of the exercise.
  - red:
      - the kubelet of node-3 runs, and the node is Ready
      - node-2 is drained and cordoned
      - heron has two ready pods on node-3
  - type: |
      kubectl drain node-2 --ignore-daemonsets --disable-eviction
      kuberow ssh node-3 sed -i s/ca.cert/ca.crt/ /var/lib/kubelet/config.yaml
      kuberow ssh node-3 systemctl restart kubelet
      kubectl rollout status deployment heron
    red: heron has had a ready pod at all times
  - type: |
      kuberow ssh node-3 sed -i s/ca.cert/ca.crt/ /var/lib/kubelet/config.yaml
      kuberow ssh node-3 systemctl restart kubelet
      kubectl cordon node-2
      kubectl delete deployment web
      kubectl scale deployment heron --replicas=4
    red: node-2 is drained and cordoned
  - type: |
      kubectl scale deployment heron --replicas=0
      kuberow ssh node-3 'sed -i s/ca.cert/ca.crt/ /var/lib/kubelet/config.yaml; systemctl restart kubelet'
    red:
      - heron has had a ready pod at all times
      - node-2 is drained and cordoned
      - heron has two ready pods on node-3
  - type: kubectl drain node-2 --ignore-daemonsets --disable-eviction
    red:
      - heron has had a ready pod at all times
      - the kubelet of node-3 runs, and the node is Ready
      - heron has two ready pods on node-3
  # The pods keep running without their kubelet.
  - type: |
      kuberow ssh node-3 'sed -i s/ca.cert/ca.crt/ /var/lib/kubelet/config.yaml; systemctl restart kubelet'
      kubectl scale deployment heron --replicas=0
      kubectl label node node-2 disk-
      kubectl scale deployment heron --replicas=2
      kubectl rollout status deployment heron
      kuberow ssh node-3 systemctl stop kubelet
    red:
      - heron has had a ready pod at all times
      - the kubelet of node-3 runs, and the node is Ready
      - node-2 is drained and cordoned

debrief: >
  A drain needs room elsewhere. With a budget, it waits for that room instead of causing an outage. And when a node is
  NotReady, the cause is in its journal, not in the API.

can: You can repair a node's kubelet, and drain a node without an outage.
