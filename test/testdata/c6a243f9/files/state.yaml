# The end state that kuberow test expects. Rewrite it with --update.
format: 4
salt: "DZMBB5TBGTXZXV5COSZILQNRFO"
deployments/default/web:
  metadata.labels.app: web
  spec.progressDeadlineSeconds: 600
  spec.replicas: 2
  spec.revisionHistoryLimit: 10
  spec.selector.matchLabels.app: web
  spec.strategy.rollingUpdate.maxSurge: 25%
  spec.strategy.rollingUpdate.maxUnavailable: 25%
  spec.strategy.type: RollingUpdate
  spec.template.metadata.labels.app: web
  spec.template.spec.containers[nginx].image: nginx
  spec.template.spec.containers[nginx].imagePullPolicy: Always
  spec.template.spec.containers[nginx].name: nginx
  spec.template.spec.containers[nginx].resources: {}
  spec.template.spec.containers[nginx].terminationMessagePath: /dev/termination-log
  spec.template.spec.containers[nginx].terminationMessagePolicy: File
  spec.template.spec.dnsPolicy: ClusterFirst
  spec.template.spec.restartPolicy: Always
  spec.template.spec.schedulerName: default-scheduler
  spec.template.spec.securityContext: {}
  spec.template.spec.terminationGracePeriodSeconds: 30
  status.availableReplicas: 2
  status.conditions[Available].lastTransitionTime: <time>
  status.conditions[Available].lastUpdateTime: <time>
  status.conditions[Available].message: Deployment has minimum availability.
  status.conditions[Available].reason: MinimumReplicasAvailable
  status.conditions[Available].status: "True"
  status.conditions[Available].type: Available
  status.conditions[Progressing].lastTransitionTime: <time>
  status.conditions[Progressing].lastUpdateTime: <time>
  status.conditions[Progressing].message: ReplicaSet "web-5fc9f4bf66" has successfully
    progressed.
  status.conditions[Progressing].reason: NewReplicaSetAvailable
  status.conditions[Progressing].status: "True"
  status.conditions[Progressing].type: Progressing
  status.observedGeneration: <current>
  status.readyReplicas: 2
  status.replicas: 2
  status.terminatingReplicas: 0
  status.updatedReplicas: 2
secrets/default/db:
  data.password: <varies>
  data.password.<limit>: has at most 1 word
  data.password.<pattern>: <varies>
  data.user: <secret aefd93a4133e>
  type: Opaque
