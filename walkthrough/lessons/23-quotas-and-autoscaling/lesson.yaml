# The format is described in docs/lessons.md.
version: 2
podSimulation: full
names:
  heron: [heron, otter, raven, ibex]

# The requests run in the background, so that a low CPU limit does not slow the client down.
setup:
  - kubectl apply -f cluster.yaml
  - kubectl apply -f web.yaml -f heron.yaml
  - |
    kubectl run load -n clients --image=busybox -- sh -c 'while sleep 1; do
      wget -qO- -T 9 web.default & wget -qO- -T 9 heron.shop & done >/dev/null 2>&1'
  - kuberow clock +45s

checks:
  - fact: heron has four ready replicas that each request at least 25m
    sql: |
      WITH ready AS (
        SELECT json_extract(value, '$.spec.containers[0].resources.requests.cpu') AS cpu FROM live JOIN kv USING (id)
        WHERE live.key GLOB '/registry/pods/shop/heron-*' AND json_extract(value, '$.status.containerStatuses[0].ready'))
      SELECT 1 WHERE 4 <= (SELECT count(*) FROM ready WHERE cast(cpu AS real) * iif(cpu LIKE '%m', 1, 1000) >= 25)
    sees: |
      SELECT ready || ' replicas are ready; kuberow clock +2m gives the HPA time'
      FROM deployments WHERE namespace = 'shop' AND name = 'heron'
    hints:
      - What do the events in `kubectl describe replicaset -n shop` say that each container must specify?
      - >
        `kubectl describe quota -n shop` shows what four pods have to share, and `web.yaml` shows the syntax.
        After you apply the change, run `kuberow clock +2m`.

  - fact: the HPA has measured the load, wants at least four replicas, and can scale down to one
    sql: |
      SELECT 1 FROM live JOIN kv USING (id)
      WHERE resource = 'horizontalpodautoscalers' AND namespace = 'shop'
        AND json_extract(value, '$.spec.scaleTargetRef.name') = 'heron' AND json_extract(value, '$.spec.minReplicas') = 1
        AND json_extract(value, '$.status.desiredReplicas') >= 4
        AND json_extract(value, '$.status.currentMetrics[0].resource.current') IS NOT NULL
    sees: |
      SELECT iif(count(*), printf('it wants %d replicas, and its minimum is %d',
        json_extract(json, '$.status.desiredReplicas'), json_extract(json, '$.spec.minReplicas')), 'shop has no HPA')
      FROM all_objects WHERE key GLOB '/registry/horizontalpodautoscalers/shop/*'
    hints:
      - What does `kubectl describe hpa -n shop` report? How many replicas would run on a quiet night?
      - Keep the HPA with a minimum of one, and let it measure the load with `kuberow clock +2m`.

  # A quota that was raised and lowered again leaves the pods running, so the usage is checked too.
  - fact: the quota has its original limits, and the pods fit in it
    sql: |
      WITH quota AS (
        SELECT value, json_extract(value, '$.status.used."requests.cpu"') AS cpu,
          json_extract(value, '$.status.used."limits.memory"') AS memory
        FROM live JOIN kv USING (id) WHERE live.key = '/registry/resourcequotas/shop/team')
      SELECT 1 FROM quota
      WHERE json_extract(value, '$.spec.hard."requests.cpu"') = '180m'
        AND json_extract(value, '$.spec.hard."limits.memory"') = '512Mi'
        AND cast(cpu AS real) * iif(cpu LIKE '%m', 1, 1000) <= 180
        AND cast(memory AS real) * CASE ltrim(memory, '0123456789')
          WHEN 'Gi' THEN 1 << 30 WHEN 'G' THEN 1e9 WHEN 'Mi' THEN 1 << 20 WHEN 'M' THEN 1e6 ELSE 1 END <= 512 << 20
    sees: |
      SELECT coalesce('the quota shows ' || max(request || ' and ' || "limit"), 'the quota was deleted')
      FROM resourcequotas WHERE namespace = 'shop' AND name = 'team'
    hints:
      - The quota is your team's share of the cluster. How much of it can each of four pods have?
      - Restore the quota from `cluster.yaml`, and make the pods smaller.

solution: >
  The quota counts CPU requests and memory limits, so every container must set both, to at most a quarter of the
  quota.

solve:
  - |
    edit heron.yaml '          resources: {}' '          resources:
                requests: {cpu: 40m}
                limits: {memory: 128Mi}'
    kubectl apply -f heron.yaml
    kuberow clock +2m
  # A LimitRange fills in the values during admission. The request defaults to the limit.
  - |
    write defaults.yaml '{apiVersion: v1, kind: LimitRange, metadata: {name: defaults}, spec: {limits: [
      {type: Container, default: {cpu: "0.045", memory: 100M}}]}}'
    kubectl apply -n shop -f defaults.yaml
    kubectl rollout restart -n shop deployment/heron
    kuberow clock +2m

wrong:
  # The start of the exercise.
  - red:
      - heron has four ready replicas that each request at least 25m
      - the HPA has measured the load, wants at least four replicas, and can scale down to one
  - type: |
      edit heron.yaml 'resources: {}' 'resources: {requests: {cpu: 40m}, limits: {memory: 128Mi}}'
      edit heron.yaml 'minReplicas: 1' 'minReplicas: 4'
      kubectl apply -f heron.yaml
    red: the HPA has measured the load, wants at least four replicas, and can scale down to one
  - type: |
      kubectl delete quota team -n shop
      kubectl set resources -n shop deployment/heron --requests=cpu=50m
      kuberow clock +2m
      kubectl apply -f cluster.yaml
    red: the quota has its original limits, and the pods fit in it
  - type: |
      kubectl delete -n shop quota/team hpa/heron
      kubectl set resources -n shop deployment/heron --requests=cpu=50m
      kubectl scale -n shop deployment/heron --replicas=4
    red:
      - the HPA has measured the load, wants at least four replicas, and can scale down to one
      - the quota has its original limits, and the pods fit in it
  - type: |
      kubectl delete quota team -n shop
      kubectl set resources -n shop deployment/heron --requests=cpu=20m
      kuberow clock +2m
    red:
      - heron has four ready replicas that each request at least 25m
      - the quota has its original limits, and the pods fit in it

debrief: >
  A quota rejects any pod that doesn't declare what the quota counts: here, a CPU request and a memory limit. The
  request then decides both how many pods the HPA wants and how many fit.

can: You can size a container for a quota and an autoscaler, and find out why pods were never created.
