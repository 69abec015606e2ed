# The format is described in docs/lessons.md.
version: 2

names:
  # The README shows the Binding for node-1, so that is never the answer.
  FAST: SELECT name FROM nodes WHERE name <> 'node-1' ORDER BY random() LIMIT 1
  SLOW: SELECT name FROM nodes WHERE name <> 'FAST' LIMIT 1

setup:
  - kubectl create deployment web --image=nginx --replicas=2
  - kubectl label node FAST disk=fast

checks:
  - fact: the pod heron is running
    sql: SELECT name FROM pods WHERE name = 'heron' AND status = 'Running'
    sees: SELECT 'heron exists, but has no node' FROM pods WHERE name = 'heron' AND node = '<none>'
    hints:
      - Create the pod from `heron.yaml`. Which field does it need before a kubelet will start it?
      - Find the fast node with `kubectl get nodes -L disk`, then send its Binding with `kubectl create -f`.

  - fact: its node has a fast disk
    sql: SELECT node FROM pods WHERE name = 'heron' AND node = 'FAST'
    sees: SELECT node || ' has a slow disk' FROM pods WHERE name = 'heron' AND node <> '<none>'
    hints:
      - "`kubectl get nodes -L disk` shows the label as a column."
      - A pod can't move to another node. Delete it, and create it again from its manifest.

  - fact: you chose the node, not the default scheduler
    sql: |
      SELECT node FROM pods JOIN live USING (namespace, name) JOIN kv USING (id)
      WHERE live.key = '/registry/pods/default/heron' AND node <> '<none>' AND NOT EXISTS (
        SELECT * FROM changes JOIN history USING (id) WHERE changes.key = live.key AND changes.revision > create_revision
          AND field = 'spec.nodeName' AND agent = 'default-scheduler')
    sees: SELECT 'the scheduler chose ' || node FROM pods WHERE name = 'heron' AND node <> '<none>'
    hints:
      - "`kuberow history pod/heron` shows what assigned the node."
      - The default scheduler ignores a pod with another `schedulerName`. Delete yours, and use `heron.yaml`.

solve:
  - |
    kubectl get nodes -L disk
    kubectl create -f heron.yaml
    kubectl create -f FAST.yaml
  # A pod that is created with a node needs no scheduler.
  - |
    kubectl run heron --image=nginx --overrides='{"spec":{"nodeName":"FAST"}}'
  # Recovers from a wrong choice.
  - |
    kubectl create -f heron.yaml
    kubectl create -f SLOW.yaml
    kubectl delete pod heron
    kubectl create -f heron.yaml
    kubectl create -f FAST.yaml
  # The default scheduler tries first, and finds no node.
  - |
    kubectl cordon node-1 node-2 node-3
    kubectl run heron --image=nginx
    kubectl create -f FAST.yaml

wrong:
  # The start of the exercise.
  - red:
      - the pod heron is running
      - its node has a fast disk
      - you chose the node, not the default scheduler
  - type: |
      kubectl create -f heron.yaml
      kubectl create -f SLOW.yaml
    red: its node has a fast disk
  # Labeling a node does not make its disk faster.
  - type: |
      kubectl create -f heron.yaml
      kubectl create -f SLOW.yaml
      kubectl label node SLOW disk=fast
    red: its node has a fast disk
  - type: |
      kubectl run heron --image=nginx --overrides='{"spec":{"nodeSelector":{"disk":"fast"}}}'
    red: you chose the node, not the default scheduler
  - type: |
      kubectl cordon FAST
      kubectl run heron --image=nginx
    red:
      - its node has a fast disk
      - you chose the node, not the default scheduler
  - type: kubectl run heron --image=nginx:1.29-typo --overrides='{"spec":{"nodeSelector":{"disk":"fast"}}}'
    red:
      - the pod heron is running
      - you chose the node, not the default scheduler
  - type: kubectl run heron --image=nginx:1.29-typo --overrides='{"spec":{"nodeName":"SLOW"}}'
    red:
      - the pod heron is running
      - its node has a fast disk

debrief: >-
  Scheduling a pod means setting one field. The kubelet started yours as soon as `spec.nodeName` was set, whoever had
  made the decision.

can: You can now explain what the scheduler does, and create objects from manifests.
