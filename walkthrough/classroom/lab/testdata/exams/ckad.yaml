# Unusual answers, model-labelled. Each entry runs on its own cluster, with the files in the exam's answers folder.
# Its tasks must fail exactly the criteria in red. CI plays the first answer to each task.
- type: |
    # Task 1
    edit digest.yaml '2 * * *' '2 ? 1-12 0-6'
    edit digest.yaml '[echo, sent]' '[/bin/sh, -ec], args: [echo sent]'
    kubectl apply -f digest.yaml
    kubectl -n alder create job digest-trial --from=cronjob/digest
    # Task 5
    kubectl -n fir create deployment shop-green --image=nginx:1.28 --replicas=2 -- sleep infinity
    kubectl -n fir set selector service shop app=shop-green
    # Task 6
    edit live/kustomization.yaml STAGE=live STAGE=test
    kubectl apply -k live
    kubectl -n hazel patch configmap live-menu-22h6kc48k8 -p 'data: {STAGE: live}'
    # Task 10
    kubectl -n oak create configmap flags --from-literal=THEME=light --from-literal=REGION=north
    kubectl -n oak set env deployment/portal --from=configmap/flags
    kubectl -n oak patch configmap flags -p '{"immutable": true, "data": {"THEME": "dark"}}'
    # Task 12
    kubectl -n rowan create serviceaccount reloader
    kubectl -n rowan patch deployment reloader -p 'spec: {template: {spec: {serviceAccountName: reloader, automountServiceAccountToken: false}}}'
    # Task 14
    kubectl -n walnut patch service quotes -p 'spec: {type: NodePort, externalTrafficPolicy: Local, selector: {app: quotes, track: stable}, ports: [{port: 80, targetPort: http, nodePort: 30480}]}'
    # Task 16
    kubectl label namespace yew-ops team=ops
    edit cache.yaml 'kubernetes.io/metadata.name: yew-ops' 'team: ops'
    kubectl apply -f cache.yaml
  red:
    - 5a. The green Deployment
    - 5b. The switch
    - 6b. The generated ConfigMap
    - 10a. The ConfigMap
    - 10b. The Secret
    - 12a. The service account
    - 12b. Its permissions
    - 14b. The node port
- type: |
    # Task 1
    edit digest.yaml '[echo,' '[sh, -c, echo,'
    kubectl apply -f digest.yaml
    kubectl -n alder create job digest-trial --from=cronjob/digest
    # Task 6
    kubectl apply -k live
    kubectl -n hazel set env deployment/live-menu STAGE=test
    # Task 10
    kubectl -n oak create configmap flags --from-literal=THEME=light --from-literal=REGION=north
    kubectl -n oak set env deployment/portal --from=configmap/flags
    kubectl -n oak patch configmap flags -p 'data: {THEME: dark}'
    kubectl -n oak rollout restart deployment/portal
    kubectl -n oak patch configmap flags -p 'immutable: true'
    # Task 16
    edit cache.yaml 'matchLabels: {role: api}' 'matchExpressions: [{key: role, operator: NotIn, values: [web, backup, cache]}]'
    kubectl apply -f cache.yaml
  red: [1a. The CronJob, 1b. The trial run, 6b. The generated ConfigMap, 10b. The Secret, 16a. Incoming connections]
- type: |
    # Task 1
    kubectl apply -f digest.yaml
    kubectl -n alder patch cronjob digest -p 'spec: {startingDeadlineSeconds: 0}'
    kubectl -n alder create job digest-trial --from=cronjob/digest
    # Task 10
    kubectl -n oak create secret generic signing --from-literal=token=k7Qm2xVd
    kubectl -n oak patch deployment portal --patch-file portal-patch.yaml
    kubectl -n oak create configmap flags --from-literal=THEME=dark --from-literal=REGION=north
    kubectl -n oak patch configmap flags -p 'immutable: true'
    # Task 14
    kubectl -n walnut patch service quotes -p 'spec: {internalTrafficPolicy: Local, selector: {app: quotes, track: stable}, ports: [{port: 80, targetPort: http}]}'
    # Task 16
    kubectl apply -f cache.yaml
    kubectl -n yew patch networkpolicy cache --type=json -p '[{op: add, path: /spec/ingress/0/from/-, value: {namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: default}}}}]'
  red: [1a. The CronJob, 14a. The Service works, 14b. The node port, 16a. Incoming connections]
