# Unusual answers, model-labelled. Each entry runs on its own cluster, with the files in the exam's answers folder.
# Its tasks must fail exactly the criteria in red. CI plays the first answer to each task.
- type: |
    # Task 2
    kuberow ssh control-plane sed -i 's/,-job.*//' /etc/kubernetes/manifests/kube-controller-manager.yaml
    # Task 6
    kubectl create clusterrole inventory --verb=get,list --resource=nodes,persistentvolumes
    kubectl label clusterrole inventory example.com/aggregate-to-audit=true
    kubectl create clusterrolebinding audit --clusterrole=audit --group=auditors --group=system:authenticated
    kubectl -n fir create rolebinding auditors --clusterrole=view --group=auditors
    # Task 11
    edit resize.yaml 'type: Resource' 'type: ContainerResource'
    edit resize.yaml 'resource: {' 'containerResource: {container: app, '
    kubectl -n oak set resources deployment/resize --requests=cpu=50m
    kubectl apply -f resize.yaml
    # Task 12
    edit payments-patch.yaml 'priorityClassName: payments' 'nodeSelector: {kubernetes.io/hostname: node-1}'
    kubectl -n pine patch deployment payments --patch-file payments-patch.yaml
    # Task 14
    kubectl label namespace spruce-data name=spruce-data
    edit report.yaml 'kubernetes.io/metadata.name: spruce-data' 'name: spruce-data'
    edit report.yaml 0/24 '0/25}}, {ipBlock: {cidr: 192.0.2.128/25'
    kubectl apply -f report.yaml
    # Task 16
    kubectl patch pv records -p 'spec: {claimRef: {uid: null}}'
    kubectl apply -f records.yaml
  red: [2a. Jobs run again, 6a. The aggregated role, 12a. The priority, 12b. Anti-affinity]
- type: |
    # Task 6
    kubectl -n fir create rolebinding auditors --clusterrole=view --group=auditors --user=bob
    # Task 11
    kubectl -n oak set resources deployment/resize --requests=cpu=50m
    kubectl apply -f resize.yaml
    kubectl -n oak patch hpa resize -p 'spec: {behavior: {scaleUp: {selectPolicy: Disabled}}}'
    # Task 14
    edit report.yaml '{matchLabels: {kubernetes.io/metadata.name: kube-system}}' '{}, podSelector: {matchLabels: {k8s-app: kube-dns}}'
    kubectl apply -f report.yaml
    # Task 16
    kubectl patch pv records -p 'spec: {claimRef: null}'
    kubectl apply -f records.yaml
    kubectl -n willow rollout status deployment/records
    kubectl -n willow exec deployment/records -- grep paid /data/invoices.csv
  red: [6a. The aggregated role, 6b. The namespace, 11a. The autoscaler, 14a. Inside the cluster, 14b. Outside the cluster]
- type: |
    # Task 14
    edit report.yaml 0/24 '0/24, except: [192.0.2.64/30]'
    edit report.yaml '53, protocol: UDP' 'dns, protocol: UDP'
    kubectl apply -f report.yaml
  red: [14b. Outside the cluster]
