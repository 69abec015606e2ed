spec:
  template:
    spec:
      nodeSelector: null
      affinity:
        nodeAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            nodeSelectorTerms:
            - matchExpressions: [{key: disk, operator: In, values: [fast]}]
            - matchExpressions: [{key: disk, operator: NotIn, values: [slow]}]
              matchFields: [{key: metadata.name, operator: In, values: [node-2]}]
