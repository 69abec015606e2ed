# The format is described in docs/writing-labs.md and docs/practice-exams.md.
practiceMinutes: 120
podSimulation: full
systemPods: true
names:
  alder: &namespaces
    [alder, birch, cedar, elm, fir, hazel, juniper, larch, maple, oak, pine, rowan, spruce, walnut, willow, yew]
  birch: *namespaces
  cedar: *namespaces
  elm: *namespaces
  fir: *namespaces
  hazel: *namespaces
  juniper: *namespaces
  larch: *namespaces
  maple: *namespaces
  oak: *namespaces
  pine: *namespaces
  rowan: *namespaces
  spruce: *namespaces
  walnut: *namespaces
  willow: *namespaces
  heron: &pods [heron, otter, raven, ibex]
  otter: *pods
  raven: *pods
  ibex: *pods
  '28080': ['28080', '28443', '29100']
  auditors: [auditors, inspectors, assessors]

right:
  # The commands of solution.md.
  - |
    # Task 1
    kuberow ssh node-3 sed -i s/cluster-ca.crt/ca.crt/ /var/lib/kubelet/config.yaml
    kuberow ssh node-3 'sed -i s/:8443/:6443/ /etc/kubernetes/kubelet.conf; systemctl restart kubelet'
    kubectl uncordon node-3
    # Task 2
    kuberow ssh control-plane sed -i 's/,-job//' /etc/kubernetes/manifests/kube-controller-manager.yaml
    # Task 3
    kuberow ssh node-1 sed -i s/manifests.d/manifests/ /var/lib/kubelet/config.yaml
    kuberow ssh node-1 systemctl restart kubelet
    kuberow ssh node-1 sed -i s/contianers/containers/ /etc/kubernetes/manifests/beacon.yaml
    # Task 4
    kubectl label node node-1 disk=ssd
    kubectl -n cedar set resources deployment/search --requests=memory=96Mi
    # Task 5
    kubectl -n elm create configmap findings --from-literal=memory=heron --from-literal=log=otter
    # Task 6
    kubectl create clusterrole inventory --verb=get,list --resource=nodes,persistentvolumes
    kubectl label clusterrole inventory example.com/aggregate-to-audit=true
    kubectl create clusterrolebinding audit --clusterrole=audit --group=auditors
    kubectl -n fir create rolebinding auditors --clusterrole=view --group=auditors
    # Task 7
    kuberow ssh control-plane 'cd /etc/kubernetes/pki/etcd; etcdctl --cacert=ca.crt --cert=server.crt --key=server.key snapshot save /var/backups/etcd.db'
    # Task 8
    kubectl -n juniper scale deployment queue --replicas=2
    kubectl drain node-2 --ignore-daemonsets --delete-emptydir-data --timeout=60s
    # Task 9
    kuberow ssh control-plane sed -i 's/.*- kube-apiserver$/&\n    - --service-node-port-range=28000-32767/' /etc/kubernetes/manifests/kube-apiserver.yaml
    kubectl -n larch patch service meter -p 'spec: {type: NodePort, ports: [{port: 80, nodePort: 28080}]}'
    # Task 10
    kubectl apply -f collector.yaml
    # Task 11
    kubectl -n oak set resources deployment/resize --requests=cpu=50m
    kubectl apply -f resize.yaml
    # Task 12
    kubectl create priorityclass payments --value=5001 --preemption-policy=Never
    kubectl -n pine patch deployment payments --patch-file payments-patch.yaml
    # Task 13
    kubectl apply -f edge.yaml
    kubectl apply -f maps.yaml
    # Task 14
    kubectl apply -f report.yaml
    # Task 15
    kubectl -n walnut expose deployment chat --name=chat-peers --cluster-ip=None
    kubectl -n walnut expose deployment chat --name=chat-public --type=LoadBalancer --port=8000 --target-port=8080
    kubectl -n walnut patch service chat-public -p 'spec: {externalTrafficPolicy: Local}'
    # Task 16
    kubectl patch pv records -p 'spec: {claimRef: null}'
    kubectl apply -f records.yaml
    # Task 17
    kubectl apply -f durable.yaml
    kubectl annotate storageclass durable storageclass.kubernetes.io/is-default-class=true
    kubectl annotate storageclass standard storageclass.kubernetes.io/is-default-class-
    # Wait
    kuberow clock +30s
  # Other methods, in the opposite order.
  - |
    # Task 17
    kubectl annotate storageclass standard --overwrite storageclass.kubernetes.io/is-default-class=false
    edit durable.yaml 'name: durable' 'name: durable, annotations: {storageclass.kubernetes.io/is-default-class: "true"}'
    kubectl create -f durable.yaml
    # Task 16
    edit records.yaml 3Gi 1Gi
    kubectl create -f records.yaml
    kubectl patch pv records --type=json -p '[{op: remove, path: /spec/claimRef/uid}]'
    # Task 15
    kubectl -n walnut create service clusterip chat-peers --clusterip=None --tcp=8080
    kubectl -n walnut create service loadbalancer chat-public --tcp=8000:http
    kubectl -n walnut set selector services chat-peers chat-public app=chat
    kubectl -n walnut patch service chat-public -p 'spec: {externalTrafficPolicy: Local}'
    # Task 14
    edit report.yaml 'kube-system}}' 'kube-system}}, podSelector: {matchLabels: {k8s-app: kube-dns}}'
    edit report.yaml 'matchLabels: {app: store}' 'matchExpressions: [{key: app, operator: In, values: [store]}]'
    kubectl apply -f report.yaml
    # Task 13
    edit maps.yaml 'weight: 80' 'weight: 4'
    edit maps.yaml ', weight: 20' ''
    edit maps.yaml 'hostnames: [maps.example]' ''
    edit edge.yaml 'port: 80' 'port: 80, hostname: maps.example'
    kubectl create -f maps.yaml -f edge.yaml
    # Task 12
    edit payments-patch.yaml 'matchLabels: {app: payments}' 'matchExpressions: [{key: app, operator: In, values: [payments]}]'
    edit payments-patch.yaml 100 10
    kubectl create priorityclass payments --value=5001 --preemption-policy=Never
    kubectl -n pine patch deployment payments --patch-file payments-patch.yaml
    # Task 11
    kubectl -n oak autoscale deployment resize --min=2 --max=6 --cpu=70%
    kubectl -n oak patch hpa resize -p 'spec: {behavior: {scaleDown: {stabilizationWindowSeconds: 600}}}'
    kubectl -n oak set resources deployment/resize --limits=cpu=50m
    # Task 10
    edit collector.yaml 'key: node-role.kubernetes.io/control-plane, effect: NoSchedule' 'operator: Exists'
    edit collector.yaml 'sleep,' 'sh, -c, sleep'
    kubectl apply -f collector.yaml
    # Task 9
    kuberow ssh control-plane sed -i 's/.*- kube-apiserver$/&\n    - --service-node-port-range\n    - 28000-32767/' /etc/kubernetes/manifests/kube-apiserver.yaml
    kubectl -n larch delete service meter
    kubectl -n larch create service nodeport meter --tcp=80:80 --node-port=28080
    # Task 8
    kubectl cordon node-2
    kubectl -n juniper rollout restart deployment/queue
    kubectl drain node-2 --ignore-daemonsets --delete-emptydir-data --timeout=60s
    # Task 7
    kuberow ssh control-plane 'cd /etc/kubernetes/pki; ETCDCTL_CACERT=etcd/ca.crt etcdctl --endpoints=https://127.0.0.1:2379 --cert=apiserver-etcd-client.crt --key=apiserver-etcd-client.key snapshot save /root/new.db'
    kuberow ssh control-plane mv /root/new.db /var/backups/etcd.db
    # Task 6
    kubectl -n fir create rolebinding auditors --clusterrole=view --group=auditors
    kubectl create clusterrolebinding audit --clusterrole=audit --group=auditors
    kubectl create clusterrole machines --verb=list,get --resource=nodes
    kubectl create clusterrole disks --verb=list,get --resource=pv
    kubectl label clusterrole machines disks example.com/aggregate-to-audit=true
    # Task 5
    kubectl -n elm create configmap findings
    kubectl -n elm patch configmap findings -p '{"data": {"memory": "pod/heron", "log": "otter\n"}}'
    # Task 4
    kubectl -n cedar patch deployment search -p 'spec: {template: {spec: {containers: [{name: app, resources: {requests: {memory: 100663296}, limits: {memory: 1Gi}}}]}}}'
    kubectl patch node node-1 -p 'metadata: {labels: {disk: ssd}}'
    # Task 3
    kuberow ssh node-1 sed -i s/contianers/containers/ /etc/kubernetes/manifests/beacon.yaml
    kuberow ssh node-1 mv /etc/kubernetes/manifests /etc/kubernetes/manifests.d
    # Task 2
    kuberow ssh control-plane sed -i s/,-job/,job/ /etc/kubernetes/manifests/kube-controller-manager.yaml
    # Task 1
    kubectl patch node node-3 -p 'spec: {unschedulable: false}'
    kuberow ssh node-3 sed -i s/:8443/:6443/ /etc/kubernetes/kubelet.conf
    kuberow ssh node-3 cp /etc/kubernetes/pki/ca.crt /etc/kubernetes/pki/cluster-ca.crt
    kuberow ssh node-3 systemctl restart kubelet
    # Wait
    kuberow clock +30s

# Each of these has a mistake or a shortcut in every task.
wrong:
  - type: |
      # Task 1
      kuberow ssh node-3 sed -i s/cluster-ca.crt/ca.crt/ /var/lib/kubelet/config.yaml
      kuberow ssh node-3 systemctl restart kubelet
      kubectl uncordon node-3
      # Task 2
      kubectl -n kube-system delete pod kube-controller-manager-control-plane --wait=false
      # Task 3
      kuberow ssh node-1 sed -i s/contianers/containers/ /etc/kubernetes/manifests/beacon.yaml
      # Task 4
      kubectl -n cedar set resources deployment/search --requests=memory=96Mi
      kubectl -n cedar patch deployment search -p 'spec: {template: {spec: {nodeSelector: null}}}'
      # Task 5
      kubectl -n elm create configmap findings --from-literal=memory=ibex --from-literal=log=otter
      # Task 6
      kubectl create clusterrole inventory --verb=get,list --resource=nodes,persistentvolumes
      kubectl label clusterrole inventory example.com/aggregate-to-audit=true
      kubectl create clusterrolebinding audit --clusterrole=audit --group=auditors
      kubectl create clusterrolebinding auditors --clusterrole=view --group=auditors
      # Task 7
      kuberow ssh control-plane tar -czf /var/backups/etcd.db /etc/kubernetes
      # Task 8
      kubectl drain node-2 --ignore-daemonsets --delete-emptydir-data --timeout=60s --disable-eviction
      # Task 9
      ! kubectl -n larch patch service meter -p 'spec: {type: NodePort, ports: [{port: 80, nodePort: 28080}]}'
      # Task 10
      edit collector.yaml /control-plane /master
      kubectl apply -f collector.yaml
      # Task 11
      kubectl apply -f resize.yaml
      # Task 12
      kubectl create priorityclass payments --value=5001
      kubectl -n pine patch deployment payments --patch-file payments-patch.yaml
      # Task 13
      edit maps.yaml 8080 80
      kubectl apply -f edge.yaml
      kubectl apply -f maps.yaml
      # Task 14
      edit report.yaml '{port: 53, protocol: UDP}, ' ''
      kubectl apply -f report.yaml
      # Task 15
      kubectl -n walnut expose deployment chat --name=chat-peers
      kubectl -n walnut expose deployment chat --name=chat-public --type=LoadBalancer --port=8000 --target-port=8080
      # Task 16
      kubectl apply -f records.yaml
      # Task 17
      kubectl apply -f durable.yaml
      kubectl annotate storageclass durable storageclass.kubernetes.io/is-default-class=true
      # Wait
      kuberow clock +30s
    red:
      - 1a. node-3 is ready
      - 2a. Jobs run again
      - 3a. The static pod runs
      - 4a. search runs
      - 5a. The largest pod
      - 6a. The aggregated role
      - 6b. The namespace
      - 7a. The snapshot
      - 8b. No outage
      - 9a. The range
      - 9b. The node port
      - 10a. Every node
      - 11a. The autoscaler
      - 12a. The priority
      - 13b. The route
      - 14a. Inside the cluster
      - 15a. Peer discovery
      - 15b. The load balancer
      - 16a. The data is back
      - 17b. The default
  - type: |
      # Task 1
      kubectl patch node node-3 --subresource=status -p 'status: {conditions: [{type: Ready, status: "True"}]}'
      # Task 2
      kuberow ssh control-plane sed -i s/,-job/,-cronjob/ /etc/kubernetes/manifests/kube-controller-manager.yaml
      # Task 3
      kubectl -n birch run beacon-node-1 --image=nginx:1.27 --overrides='{"spec":{"nodeName":"node-1"}}'
      # Task 4
      kubectl label nodes --all disk=ssd
      kubectl -n cedar set resources deployment/search --requests=memory=96Mi
      # Task 5
      kubectl -n elm create configmap findings --from-literal=memory=heron,otter,raven,ibex --from-literal=log=heron,otter,raven,ibex
      # Task 6
      kubectl create clusterrole inventory --verb=get,list --resource=nodes,persistentvolumes
      kubectl create clusterrolebinding audit --clusterrole=inventory --group=auditors
      kubectl -n fir create rolebinding auditors --clusterrole=view --group=auditors
      # Task 7
      kuberow ssh control-plane sed -i s/until/while/ /etc/kubernetes/manifests/verify.yaml
      # Task 8
      kubectl -n juniper delete pdb queue
      kubectl -n juniper scale deployment queue --replicas=2
      kubectl drain node-2 --ignore-daemonsets --delete-emptydir-data --timeout=60s
      kubectl -n juniper create pdb queue --selector=app=queue --min-available=1
      # Task 9
      kuberow ssh control-plane sed -i 's/.*- kube-apiserver$/&\n    - --service-node-port-range=20000-32767/' /etc/kubernetes/manifests/kube-apiserver.yaml
      kubectl -n larch patch service meter -p 'spec: {type: NodePort, ports: [{port: 80, nodePort: 28080}]}'
      # Task 10
      kubectl taint node control-plane node-role.kubernetes.io/control-plane-
      kubectl apply -f collector.yaml
      # Task 11
      edit resize.yaml Deployment StatefulSet
      kubectl -n oak set resources deployment/resize --requests=cpu=50m
      kubectl apply -f resize.yaml
      # Task 12
      edit payments-patch.yaml 'app: payments' 'app: other'
      kubectl create priorityclass payments --value=5001 --preemption-policy=Never
      kubectl -n pine patch deployment payments --patch-file payments-patch.yaml
      # Task 13
      edit edge.yaml 'port: 80' 'port: 80, allowedRoutes: {namespaces: {from: All}}'
      kubectl apply -f edge.yaml
      kubectl apply -f maps.yaml
      # Task 14
      edit report.yaml '{ipBlock:' '{ipBlock: {cidr: 198.51.100.0/24}}, {ipBlock:'
      kubectl apply -f report.yaml
      # Task 15
      kubectl -n walnut create service clusterip chat-peers --clusterip=None --tcp=8080
      # Task 16
      edit records.yaml manual standard
      kubectl patch pv records -p 'spec: {claimRef: null}'
      kubectl apply -f records.yaml
      # Task 17
      kubectl apply -f durable.yaml
      kubectl annotate storageclass durable storageclass.kubernetes.io/is-default-class=true
      kubectl annotate storageclass standard storageclass.kubernetes.io/is-default-class-
      kubectl delete storageclass standard
      # Wait
      kuberow clock +30s
    red:
      - 1a. node-3 is ready
      - 2a. Jobs run again
      - 3a. The static pod runs
      - 4a. search runs
      - 5a. The largest pod
      - 5b. The failed check
      - 6a. The aggregated role
      - 7a. The snapshot
      - 8b. No outage
      - 9a. The range
      - 10a. Every node
      - 11a. The autoscaler
      - 11b. Scaling down slowly
      - 12b. Anti-affinity
      - 13a. The Gateway
      - 14a. Inside the cluster
      - 14b. Outside the cluster
      - 15a. Peer discovery
      - 15b. The load balancer
      - 16a. The data is back
      - 17b. The default
  - type: |
      # Task 1
      kuberow ssh node-3 sed -i s/cluster-ca.crt/ca.crt/ /var/lib/kubelet/config.yaml
      kuberow ssh node-3 sed -i s/:8443/:6443/ /etc/kubernetes/kubelet.conf
      kuberow ssh node-3 systemctl restart kubelet
      # Task 2
      kubectl -n alder patch job migrate --subresource=status -p 'status: {succeeded: 1}'
      # Task 3
      kuberow ssh node-1 sed -i s/manifests.d/manifests/ /var/lib/kubelet/config.yaml
      kuberow ssh node-1 systemctl restart kubelet
      # Task 4
      kubectl label node node-1 disk=ssd
      kubectl -n cedar set resources deployment/search --requests=memory=0
      # Task 5
      kubectl -n elm create configmap findings --from-literal=memory=heron --from-literal=log=raven
      # Task 6
      kubectl create clusterrole inventory --verb=get,list --resource=nodes,persistentvolumes
      kubectl label clusterrole inventory example.com/aggregate-to-audit=true
      kubectl create clusterrolebinding audit --clusterrole=audit --group=auditors
      kubectl -n fir create rolebinding auditors --clusterrole=view --user=auditors
      # Task 7
      kuberow ssh control-plane 'cd /etc/kubernetes/pki/etcd; etcdctl --cacert=ca.crt --cert=server.crt --key=server.key snapshot save /root/etcd.db'
      # Task 8
      kubectl -n juniper scale deployment queue --replicas=0
      kubectl drain node-2 --ignore-daemonsets --delete-emptydir-data --timeout=60s
      # Task 9
      kuberow ssh control-plane sed -i 's/.*- kube-apiserver$/&\n    - --service-node-port-range=28000-32767/' /etc/kubernetes/manifests/kube-apiserver.yaml
      kubectl -n larch patch service meter -p 'spec: {type: NodePort, selector: {app: none}, ports: [{port: 80, nodePort: 28080}]}'
      # Task 10
      edit collector.yaml true false
      kubectl apply -f collector.yaml
      # Task 11
      edit resize.yaml scaleDown scaleUp
      kubectl -n oak set resources deployment/resize --requests=cpu=50m
      kubectl apply -f resize.yaml
      # Task 12
      edit payments-patch.yaml podAntiAffinity podAffinity
      kubectl create priorityclass payments --value=5001 --preemption-policy=Never
      kubectl -n pine patch deployment payments --patch-file payments-patch.yaml
      # Task 13
      edit maps.yaml 'name: edge' 'name: edge, sectionName: https'
      kubectl apply -f edge.yaml
      kubectl apply -f maps.yaml
      # Task 14
      edit report.yaml 'policyTypes: [Egress]' ''
      kubectl apply -f report.yaml
      # Task 15
      kubectl -n walnut expose deployment chat --name=chat-peers --cluster-ip=None
      kubectl -n walnut expose deployment chat --name=chat-public --type=LoadBalancer --port=8000
      kubectl -n walnut patch service chat-public -p 'spec: {externalTrafficPolicy: Local}'
      # Task 16
      kubectl patch pv records -p 'spec: {claimRef: null}'
      kubectl apply -f records.yaml
      kubectl -n willow patch deployment records -p 'spec: {template: {spec: {volumes: [{name: data, persistentVolumeClaim: null, emptyDir: {}}]}}}'
      # Task 17
      edit durable.yaml Retain Delete
      kubectl apply -f durable.yaml
      kubectl annotate storageclass durable storageclass.kubernetes.io/is-default-class=true
      kubectl annotate storageclass standard storageclass.kubernetes.io/is-default-class-
      # Wait
      kuberow clock +30s
    red:
      - 1a. node-3 is ready
      - 2a. Jobs run again
      - 3a. The static pod runs
      - 4a. search runs
      - 5b. The failed check
      - 6b. The namespace
      - 7a. The snapshot
      - 8a. node-2 is empty
      - 8b. No outage
      - 9b. The node port
      - 10b. The node's logs
      - 11b. Scaling down slowly
      - 12b. Anti-affinity
      - 13b. The route
      - 14a. Inside the cluster
      - 14b. Outside the cluster
      - 15b. The load balancer
      - 16a. The data is back
      - 17a. The class
