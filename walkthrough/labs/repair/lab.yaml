# The format is described in docs/labs.md.
podSimulation: full
check: true
names: # object names of equal length keep the output in task.md aligned
  window: [window, corner, facade]
  search: [search, finder, lookup]
  stock: [stock, store, depot]
  mail: [mail, post, memo]
  pt: [pt, cs, fi, hu]
  quick: [quick, rapid, swift]

right:
  # The most direct fix for each fault.
  - |
    kubectl patch service window -p '{"spec":{"selector":{"app":"window"}}}'
    kubectl patch configmap search-settings -p '{"data":{"language":"pt"}}'
    kubectl patch deployment stock -p '{"spec":{"template":{"spec":{"nodeSelector":{"disk":"fast"}}}}}'
    kubectl patch pv shelf -p '{"spec":{"storageClassName":"steel"}}'
    kubectl set resources deployment mail --limits=memory=200Mi
    kubectl run client --image=busybox:1.37 -- sleep infinity
    kubectl exec client -- wget -qO- -T 30 window
    kubectl exec deploy/search -- printenv LANGUAGE
  # The other side of each mismatch.
  - |
    kubectl patch deployment window -p '{"spec":{"template":{"metadata":{"labels":{"app":"window","sells":"books"}}}}}'
    kubectl set selector service window sells=books
    kubectl set env deployment/search LANGUAGE=pt
    kubectl label node node-2 disk=quick --overwrite
    kubectl create -f wood.yaml
    kubectl patch deployment gallery -p '{"spec":{"template":{"spec":{"volumes":[{"name":"covers","persistentVolumeClaim":{"claimName":"wood"}}]}}}}'
    kubectl patch deployment mail --type json -p '[{"op":"remove","path":"/spec/template/spec/containers/0/resources"}]'
    kubectl rollout restart deployment

wrong:
  # Every pod runs, but no fault is fixed.
  - type: |
      kubectl set selector service window app=till
      kubectl patch deployment search --type json -p '[{"op":"remove","path":"/spec/template/spec/containers/0/env"}]'
      kubectl patch deployment stock --type json -p '[{"op":"remove","path":"/spec/template/spec/nodeSelector"}]'
      kubectl patch deployment gallery --type json -p '[{"op":"replace","path":"/spec/template/spec/volumes/0","value":{"name":"covers","emptyDir":{}}}]'
      kubectl delete limitrange house-rules
    red:
      - window routes to its own pods
      - search runs with LANGUAGE=pt
      - stock requires the node with the fast disk
      - gallery mounts the volume shelf
      - mail runs within the LimitRange
      - till stayed available
      - nothing was deleted
      - other settings are unchanged
  # Deletes and recreates everything.
  - type: |
      kubectl delete deployment,service --all
      kubectl apply -f new.yaml
    red:
      - window routes to its own pods
      - search runs with LANGUAGE=pt
      - stock requires the node with the fast disk
      - gallery mounts the volume shelf
      - mail runs within the LimitRange
      - till stayed available
      - nothing was deleted
      - other settings are unchanged
  # Fixes all five, then deletes the pods.
  - type: |
      kubectl patch service window -p '{"spec":{"selector":{"app":"window"}}}'
      kubectl patch configmap search-settings -p '{"data":{"language":"pt"}}'
      kubectl label node node-2 disk=quick --overwrite
      kubectl patch pv shelf -p '{"spec":{"storageClassName":"steel"}}'
      kubectl set resources deployment mail --limits=memory=100Mi
      kubectl delete pods --all
    red:
      - till stayed available
  # Fixes three, and scales one to zero.
  - type: |
      kubectl patch service window -p '{"spec":{"selector":{"app":"window"}}}'
      kubectl patch configmap search-settings -p '{"data":{"language":"pt"}}'
      kubectl patch deployment stock --patch-file affinity.yaml
      kubectl scale deployment mail --replicas=0
    red:
      - gallery mounts the volume shelf
      - mail runs within the LimitRange
      - other settings are unchanged
  # Everything works, but three fixes may not outlast the current pods.
  - type: |
      kubectl label pods -l app=window sells=books
      kubectl set selector service window sells=books
      kubectl patch configmap search-settings -p '{"data":{"language":"pt"}}'
      kubectl patch deployment stock --patch-file preference.yaml
      kubectl patch pv shelf -p '{"spec":{"storageClassName":"steel"}}'
      kubectl set resources deployment mail --limits=memory=200Mi
      kubectl delete configmap search-settings
    red:
      - window routes to its own pods
      - search runs with LANGUAGE=pt
      - stock requires the node with the fast disk
      - till stayed available
      - nothing was deleted
      - other settings are unchanged
