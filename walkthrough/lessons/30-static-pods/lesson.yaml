# The format is described in docs/writing-lessons.md.
version: 2
podSimulation: full
systemPods: true
names:
  heron: [heron, otter, raven, ibex]

setup:
  - >-
    kuberow ssh control-plane "sed -i '/--kubeconfig=/s/manager.conf/manger.conf/'
    /etc/kubernetes/manifests/kube-controller-manager.yaml"
  - >-
    kuberow ssh node-2 "printf '%s\n' 'apiVersion: v1' 'kind: Pod' 'metadata:' '  name: agent' 'spec:' '  containers:'
    '  - name: agent' '    image: nginx' > /root/agent.yaml"
  - kubectl create deployment heron --image=nginx

checks:
  - fact: the Deployment heron has a ready pod
    sql: SELECT name FROM deployments WHERE name = 'heron' AND available > 0
    sees: |
      SELECT name || ' is not ready' FROM pods
      WHERE namespace = 'kube-system' AND node = 'control-plane' AND ready = '0/1'
    hints:
      - Which component creates a Deployment's pods? Look for it in `kubectl get pods -n kube-system`.
      - "`kubectl logs -n kube-system kube-controller-manager-control-plane` names a file. Does that file exist?"
      - Correct the flag `--kubeconfig` in `/etc/kubernetes/manifests/kube-controller-manager.yaml` on `control-plane`.

  - fact: agent runs as a static pod on node-2
    sql: |
      SELECT name FROM pods JOIN live USING (namespace, name) JOIN kv USING (id)
      WHERE name = 'agent-node-2' AND node = 'node-2' AND status = 'Running' AND live.resource = 'pods'
        AND json_extract(value, '$.metadata.annotations."kubernetes.io/config.mirror"') IS NOT NULL
    sees: SELECT name || ' is not a static pod of node-2' FROM pods WHERE name LIKE 'agent%'
    hints:
      - Which directory does a kubelet watch? `staticPodPath` in its `/var/lib/kubelet/config.yaml` names it.
      - Copy the file into `/etc/kubernetes/manifests` on `node-2`.

solve:
  - |
    kubectl logs -n kube-system kube-controller-manager-control-plane
    kuberow ssh control-plane "sed -i s/manger/manager/ /etc/kubernetes/manifests/kube-controller-manager.yaml"
    kuberow ssh node-2 cp /root/agent.yaml /etc/kubernetes/manifests
  # kubeadm writes the original manifest again.
  - |
    kuberow ssh node-2 mv /root/agent.yaml /etc/kubernetes/manifests
    kuberow ssh control-plane kubeadm init phase control-plane controller-manager

wrong:
  # The start of the exercise.
  - red:
      - the Deployment heron has a ready pod
      - agent runs as a static pod on node-2
  # The new mirror pod comes from the same file.
  - type: |
      kuberow ssh node-2 cp /root/agent.yaml /etc/kubernetes/manifests
      kubectl delete pod -n kube-system kube-controller-manager-control-plane
    red: the Deployment heron has a ready pod
  # The right name and node do not make a pod static.
  - type: |
      kuberow ssh control-plane kubeadm init phase control-plane controller-manager
      kubectl run agent-node-2 --image=nginx --overrides='{"spec":{"nodeName":"node-2"}}'
    red: agent runs as a static pod on node-2

debrief: >
  To change a static pod, change its file. The controller manager's file had a typo, so nothing created pods. When
  nothing reacts, look at the pods in `kube-system`, with `crictl` if kubectl fails.

can: You can run a static pod, and find and repair a broken control plane component.
