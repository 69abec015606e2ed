# The faults of --level admin, on a cluster with system pods and one worker. The rules of faults.yaml apply.
#
# They are injected from the last to the first, because an outage of the API or the kubelet would hold up the others.

- name: etcd-certificate
  topic: etcd
  node: control-plane
  run: sed -i s/server.crt/server.cert/ /etc/kubernetes/manifests/etcd.yaml
  until: SELECT 1 FROM pods WHERE name = 'etcd-control-plane' AND restarts <> '0'
  hints:
    - If kubectl fails, ask the container runtime. Run `kuberow ssh control-plane crictl ps -a`.
    - Which container has exited? Read its log with `crictl logs ID` on that node, and look for the file that it names.
  cause: The manifest of etcd named a certificate that did not exist, so the API server had no storage.
  fix: |-
    kuberow ssh control-plane '
      sed -i s/server.cert/server.crt/ /etc/kubernetes/manifests/etcd.yaml'

- name: apiserver-etcd-port
  topic: API server
  node: control-plane
  run: sed -i s/:2379/:2380/ /etc/kubernetes/manifests/kube-apiserver.yaml
  until: SELECT 1 FROM pods WHERE name = 'kube-apiserver-control-plane' AND restarts <> '0'
  hints:
    - If kubectl fails, ask the container runtime. Run `kuberow ssh control-plane crictl ps -a`.
    - Read the API server's log with `crictl logs ID`. Where does etcd listen for clients, according to its manifest?
  cause: The API server connected to etcd's port for peers instead of its port for clients.
  fix: |-
    kuberow ssh control-plane '
      sed -i s/:2380/:2379/ /etc/kubernetes/manifests/kube-apiserver.yaml'

- name: apiserver-yaml
  topic: API server
  node: control-plane
  run: sed -i 's/^  hostNetwork:/  hostNetwork/' /etc/kubernetes/manifests/kube-apiserver.yaml
  until: SELECT 1 WHERE NOT EXISTS (SELECT * FROM pods WHERE name = 'kube-apiserver-control-plane')
  hints:
    - If kubectl fails, ask the container runtime. Run `kuberow ssh control-plane crictl ps -a`.
    - One component has no container at all. The kubelet says why in `kuberow ssh control-plane journalctl -u kubelet`.
  cause: The API server's manifest was not valid YAML, so the kubelet removed its pod.
  fix: |-
    kuberow ssh control-plane 'cd /etc/kubernetes/manifests
      sed -i s/hostNetwork/hostNetwork:/ kube-apiserver.yaml'

- name: manager-command
  topic: Controller manager
  node: control-plane
  run: sed -i '/- kube-controller/s/ll/l/' /etc/kubernetes/manifests/kube-controller-manager.yaml
  until: SELECT 1 FROM pods WHERE name = 'kube-controller-manager-control-plane' AND restarts <> '0'
  restart: web
  hints:
    - Nothing replaces the web pods. Is the component that should do so healthy? Run `kubectl get pods -n kube-system`.
    - Why does its container not start? Run `kubectl describe pod -n kube-system kube-controller-manager-control-plane`.
  cause: The controller manager's command was misspelled in its manifest, so nothing replaced deleted pods.
  fix: |-
    kuberow ssh control-plane 'cd /etc/kubernetes/manifests
      sed -i s/controler/controller/ kube-controller-manager.yaml'

- name: manager-controllers
  topic: Controller manager
  node: control-plane
  run: sed -i 's/--controllers=[*]/&,-replicaset/' /etc/kubernetes/manifests/kube-controller-manager.yaml
  until: |
    SELECT 1 FROM live JOIN kv USING (id)
    WHERE resource = 'pods' AND name = 'kube-controller-manager-control-plane' AND value LIKE '%,-replicaset%'
  restart: web
  hints:
    - Nothing replaces the web pods. Which controller should, and which component runs it?
    - Read the flags in `kubectl describe pod -n kube-system kube-controller-manager-control-plane`.
  cause: A flag of the controller manager disabled the ReplicaSet controller, so nothing replaced deleted pods.
  fix: |-
    kuberow ssh control-plane 'cd /etc/kubernetes/manifests
      sed -i s/,-replicaset// kube-controller-manager.yaml'

- name: kubelet-stopped
  topic: Kubelet
  node: node-1
  run: systemctl stop kubelet
  until: &notReady SELECT 1 FROM deployments WHERE name = 'catalog' AND available = 0
  related: &elsewhere [Node, Deployment]
  hints:
    - &nodes Is every node Ready? Run `kubectl get nodes`.
    - A node's heartbeats come from its kubelet. Run `kuberow ssh node-1 systemctl status kubelet`.
  cause: The kubelet of node-1 was stopped, so its pods counted as not ready.
  fix: kuberow ssh node-1 systemctl start kubelet

- name: kubelet-runtime
  topic: Kubelet
  node: node-1
  run: sed -i s/containerd.sock/container.sock/ /var/lib/kubelet/config.yaml && systemctl restart kubelet
  until: *notReady
  related: *elsewhere
  hints:
    - *nodes
    - Why does the kubelet exit? Run `kuberow ssh node-1 journalctl -u kubelet`, and find the setting in the file that
      its flag `--config` names.
  cause: The kubelet's configuration on node-1 named the wrong socket for containerd, which listens on containerd.sock.
  fix: |-
    kuberow ssh node-1 '
      sed -i s/container.sock/containerd.sock/ /var/lib/kubelet/config.yaml
      systemctl restart kubelet'

- name: kubelet-unit
  topic: Kubelet
  node: node-1
  run: |
    sed -i s,/usr/bin/,/usr/local/bin/, /etc/systemd/system/kubelet.service.d/10-kubeadm.conf &&
    systemctl daemon-reload && systemctl restart kubelet
  until: *notReady
  related: *elsewhere
  hints:
    - *nodes
    - On the node, compare `systemctl cat kubelet` with `which kubelet`. systemd reads an edited unit only after
      `systemctl daemon-reload`.
  cause: The kubelet's systemd unit on node-1 named a program that did not exist.
  fix: |-
    kuberow ssh node-1 'cd /etc/systemd/system/kubelet.service.d
      sed -i s,/usr/local/bin/,/usr/bin/, 10-kubeadm.conf
      systemctl daemon-reload; systemctl restart kubelet'

- name: kubelet-server
  topic: Kubelet
  node: node-1
  run: sed -i s/:6443/:6433/ /etc/kubernetes/kubelet.conf && systemctl restart kubelet
  until: *notReady
  related: *elsewhere
  hints:
    - *nodes
    - The kubelet runs, but does it reach the API server? Compare `kuberow ssh node-1 journalctl -u kubelet` with
      `--secure-port` in the API server's manifest.
  cause: The kubelet's kubeconfig on node-1 had the wrong port for the API server.
  fix: |-
    kuberow ssh node-1 'sed -i s/:6433/:6443/ /etc/kubernetes/kubelet.conf
      systemctl restart kubelet'

- name: kubelet-max-pods
  topic: Kubelet
  node: node-1
  run: "sed -i 's/maxPods: 110/maxPods: 1/' /var/lib/kubelet/config.yaml && systemctl restart kubelet"
  until: |
    SELECT 1 FROM live JOIN kv USING (id)
    WHERE resource = 'nodes' AND name = 'node-1' AND value ->> '$.status.allocatable.pods' = '1'
  restart: web
  related: *elsewhere
  hints:
    - Why do the web pods have no node? Read the events in `kubectl describe pods -l app=web`.
    - The kubelet reports the capacity in `kubectl describe node node-1`. It reads `/var/lib/kubelet/config.yaml` when
      it starts.
  cause: The kubelet's configuration allowed only one pod on node-1.
  fix: |-
    kuberow ssh node-1 'sed -i /maxPods/s/1/110/ /var/lib/kubelet/config.yaml
      systemctl restart kubelet'

- name: scheduler-kubeconfig
  topic: Scheduler
  node: control-plane
  run: sed -i /--kubeconfig/s/scheduler.conf/scheduler.config/ /etc/kubernetes/manifests/kube-scheduler.yaml
  until: SELECT 1 FROM pods WHERE name = 'kube-scheduler-control-plane' AND restarts <> '0'
  restart: web
  hints:
    - &unscheduled The web pods are Pending, and have no events. Which component should act? Run
      `kubectl get pods -n kube-system`.
    - Run `kubectl logs -n kube-system kube-scheduler-control-plane`. The pod comes from a file in
      `/etc/kubernetes/manifests` on its node.
  cause: The scheduler's manifest named a kubeconfig that did not exist, so new pods got no node.
  fix: |-
    kuberow ssh control-plane 'cd /etc/kubernetes/manifests
      sed -i s/scheduler.config/scheduler.conf/ kube-scheduler.yaml'

- name: scheduler-moved
  topic: Scheduler
  node: control-plane
  run: mv /etc/kubernetes/manifests/kube-scheduler.yaml /root
  until: SELECT 1 WHERE NOT EXISTS (SELECT * FROM pods WHERE name = 'kube-scheduler-control-plane')
  restart: web
  hints:
    - *unscheduled
    - The control plane's pods come from `/etc/kubernetes/manifests`. Search the node for the missing file.
  cause: The scheduler's manifest had been moved to /root, so new pods got no node.
  fix: |-
    kuberow ssh control-plane '
      mv /root/kube-scheduler.yaml /etc/kubernetes/manifests'

- name: stray-manifest
  topic: Scheduler
  node: control-plane
  run: cd /etc/kubernetes/manifests && sed s/registry.k8s.io/k8s.gcr.io/ kube-scheduler.yaml >kube-scheduler.bak
  until: SELECT 1 FROM pods WHERE name = 'kube-scheduler-control-plane' AND status LIKE '%Image%'
  restart: web
  hints:
    - *unscheduled
    - Is the pod's image the one in `kube-scheduler.yaml`? The kubelet reads every file in `/etc/kubernetes/manifests`,
      whatever its extension.
  cause: An old copy of the scheduler's manifest defined the same static pod, with an image that could not be pulled.
  fix: kuberow ssh control-plane rm /etc/kubernetes/manifests/kube-scheduler.bak

- name: dns-replicas
  topic: DNS
  namespace: kube-system
  objects: [Deployment/coredns]
  set:
    /spec/replicas: 0
  hints:
    - &logs Which request fails, and why? Run `kubectl logs deployment/web`.
    - Names are resolved by pods in `kube-system`. Run `kubectl get deployments -n kube-system`.
  cause: CoreDNS was scaled to zero, so no name could be resolved.
  fix: kubectl scale -n kube-system deployment/coredns --replicas=1

- name: dns-selector
  topic: DNS
  namespace: kube-system
  objects: [Service/kube-dns]
  set:
    /spec/selector/k8s-app: coredns
  hints:
    - *logs
    - Pods send their queries to a Service. Compare `kubectl describe service -n kube-system kube-dns` with the labels
      of the CoreDNS pods.
  cause: The selector of the Service kube-dns matched no pods, so no name could be resolved.
  fix: kubectl set selector -n kube-system service/kube-dns k8s-app=kube-dns
