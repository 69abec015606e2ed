# The end state that kuberow test expects. Rewrite it with --update.
format: 3
configmaps/default/shop:
  data[index.html]: Closed
  metadata.ownerReferences[shop].apiVersion: example.com/v1
  metadata.ownerReferences[shop].blockOwnerDeletion: true
  metadata.ownerReferences[shop].controller: true
  metadata.ownerReferences[shop].kind: Site
  metadata.ownerReferences[shop].name: shop
  metadata.ownerReferences[shop].uid: <uid of shop>
deployments/default/shop:
  metadata.ownerReferences[shop].apiVersion: example.com/v1
  metadata.ownerReferences[shop].blockOwnerDeletion: true
  metadata.ownerReferences[shop].controller: true
  metadata.ownerReferences[shop].kind: Site
  metadata.ownerReferences[shop].name: shop
  metadata.ownerReferences[shop].uid: <uid of shop>
  spec.progressDeadlineSeconds: 600
  spec.replicas: 1
  spec.revisionHistoryLimit: 10
  spec.selector.matchLabels.site: shop
  spec.strategy.rollingUpdate.maxSurge: 25%
  spec.strategy.rollingUpdate.maxUnavailable: 25%
  spec.strategy.type: RollingUpdate
  spec.template.metadata.labels.site: shop
  spec.template.spec.containers[web].image: nginx
  spec.template.spec.containers[web].imagePullPolicy: Always
  spec.template.spec.containers[web].name: web
  spec.template.spec.containers[web].resources: {}
  spec.template.spec.containers[web].terminationMessagePath: /dev/termination-log
  spec.template.spec.containers[web].terminationMessagePolicy: File
  spec.template.spec.containers[web].volumeMounts[page].mountPath: /usr/share/nginx/html
  spec.template.spec.containers[web].volumeMounts[page].name: page
  spec.template.spec.dnsPolicy: ClusterFirst
  spec.template.spec.restartPolicy: Always
  spec.template.spec.schedulerName: default-scheduler
  spec.template.spec.securityContext: {}
  spec.template.spec.terminationGracePeriodSeconds: 30
  spec.template.spec.volumes[page].configMap.defaultMode: 420
  spec.template.spec.volumes[page].configMap.name: shop
  spec.template.spec.volumes[page].name: page
  status.availableReplicas: 1
  status.conditions[Available].lastTransitionTime: <time>
  status.conditions[Available].lastUpdateTime: <time>
  status.conditions[Available].message: Deployment has minimum availability.
  status.conditions[Available].reason: MinimumReplicasAvailable
  status.conditions[Available].status: "True"
  status.conditions[Available].type: Available
  status.conditions[Progressing].lastTransitionTime: <time>
  status.conditions[Progressing].lastUpdateTime: <time>
  status.conditions[Progressing].message: ReplicaSet "shop-<hash>" has successfully
    progressed.
  status.conditions[Progressing].reason: NewReplicaSetAvailable
  status.conditions[Progressing].status: "True"
  status.conditions[Progressing].type: Progressing
  status.observedGeneration: <current>
  status.readyReplicas: 1
  status.replicas: 1
  status.terminatingReplicas: 0
  status.updatedReplicas: 1
secrets/default/shop:
  data.password: <varies>
  data.password.<limit>: has at most 1 word
  data.password.<pattern>: <varies>
  metadata.ownerReferences[shop].apiVersion: example.com/v1
  metadata.ownerReferences[shop].blockOwnerDeletion: true
  metadata.ownerReferences[shop].controller: true
  metadata.ownerReferences[shop].kind: Site
  metadata.ownerReferences[shop].name: shop
  metadata.ownerReferences[shop].uid: <uid of shop>
  type: Opaque
sites/default/shop:
  metadata.labels[example.com/checked]: "true"
  spec.private: true
  spec.text: Closed
  status.observedGeneration: <current>
  status.ready: true
