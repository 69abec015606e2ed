# The format is described in docs/lessons.md.
version: 2
podSimulation: full

names:
  otter-6bf9db4dc6-bn5tq: SELECT name FROM pods WHERE name LIKE 'otter-%' AND status = 'Pending'
  heron: [heron, ibex]
  otter: [otter, lynx]
  raven: [raven, kite]

# Each mistake is made before the first pod exists, so no healthy pod is left over.
setup:
  - kubectl create deployment heron --image=nginx:1.29-typo
  - kubectl create deployment otter --image=httpd --replicas=0
  - kubectl set resources deployment otter --requests=cpu=64
  - kubectl scale deployment otter --replicas=1
  - |
    kubectl create deployment raven --image=busybox -- sh -c '
    [ -n "$QUEUE" ] || { echo "fatal: the environment variable QUEUE is not set"; exit 1; }
    echo "waiting for work on $QUEUE"; trap exit TERM; sleep infinity & wait'

checks:
  - fact: heron has 1 of 1 replicas ready, and runs nginx:1.29
    sql: |
      SELECT name FROM deployments WHERE name = 'heron' AND ready = '1/1'
        AND images IN ('nginx:1.29', 'docker.io/nginx:1.29', 'docker.io/library/nginx:1.29')
    sees: SELECT ready || ' ready, with the image ' || images FROM deployments WHERE name = 'heron'
    hints:
      - "`kubectl describe pod -l app=heron` ends with the events. Which image is the kubelet trying to pull?"
      - See `kubectl set image --help`. The container is named `nginx`.

  - fact: otter has 1 of 1 replicas ready
    sql: SELECT name FROM deployments WHERE name = 'otter' AND ready = '1/1'
    sees: SELECT 'its pod has the status ' || status FROM pods WHERE name LIKE 'otter-%'
    hints:
      - Compare Requests in `kubectl describe deployment otter` with Allocatable in `kubectl describe node node-1`.
      - See `kubectl set resources --help`.

  - fact: raven has 1 of 1 replicas ready, and has its setting
    sql: SELECT name FROM deployments WHERE name = 'raven' AND ready = '1/1'
    # A crashing container can be ready for an instant.
    run: kubectl exec deployment/raven -- sh -c 'test -n "$QUEUE"'
    sees: SELECT 'its pod has the status ' || status FROM pods WHERE name LIKE 'raven-%'
    hints:
      - According to its log, what is missing?
      - "`kubectl set env --help` shows how to add an environment variable to a pod template."

  - fact: otter requests at least 1 CPU
    sql: |
      SELECT request FROM (
        SELECT coalesce(json_extract(value, '$.spec.template.spec.containers[0].resources.requests.cpu'),
          json_extract(value, '$.spec.template.spec.containers[0].resources.limits.cpu')) AS request -- the request defaults to the limit
        FROM kv JOIN live USING (id) WHERE live.key = '/registry/deployments/default/otter')
      WHERE CASE WHEN request LIKE '%m' THEN CAST(request AS REAL) / 1000 ELSE CAST(request AS REAL) END >= 1
    sees: |
      SELECT printf('it requests %g CPU', coalesce(cpu_request_millicores, cpu_limit_millicores, 0) / 1000.0)
      FROM all_containers WHERE key = '/registry/deployments/default/otter'
    hints:
      - With a smaller request, the pod could be starved on a busy node. `1` is one CPU, and `100m` is a tenth.

  - fact: none of the Deployments was deleted
    sql: |
      SELECT 'kept' WHERE NOT EXISTS (
        SELECT * FROM history WHERE change = 'deleted'
          AND object IN ('deployments/default/heron', 'deployments/default/otter', 'deployments/default/raven'))
    sees: |
      SELECT 'you deleted ' || object FROM history
      WHERE object LIKE 'deployments/default/%' AND change = 'deleted' ORDER BY revision DESC LIMIT 1
    hints:
      - Recreating a Deployment loses its other settings. Run `kuberow lesson back`, and use `kubectl set`.

solve:
  - |
    kubectl set image deployment heron nginx=nginx:1.29
    kubectl set resources deployment otter --requests=cpu=2
    kubectl set env deployment raven QUEUE=orders
    kubectl rollout status deployment
  - |
    kubectl set image deployment heron nginx=nginx:1.29
    kubectl set resources deployment otter --requests=cpu=1500m
    kubectl create configmap worker --from-literal=QUEUE=mail
    kubectl set env deployment raven --from=configmap/worker
    kubectl rollout status deployment

wrong:
  # The start of the exercise.
  - red:
      - heron has 1 of 1 replicas ready, and runs nginx:1.29
      - otter has 1 of 1 replicas ready
      - raven has 1 of 1 replicas ready, and has its setting
  - type: |
      kubectl set image deployment heron nginx=nginx:1.28
      kubectl set resources deployment otter --requests=cpu=2
      kubectl set env deployment raven QUEUE=orders
      kubectl rollout status deployment
    red: heron has 1 of 1 replicas ready, and runs nginx:1.29
  - type: |
      kubectl set image deployment heron nginx=nginx:1.29
      kubectl set resources deployment otter --requests=cpu=0
      kubectl set env deployment raven QUEUE=orders
      kubectl rollout status deployment
    red: otter requests at least 1 CPU
  - type: |
      kubectl set image deployment heron nginx=nginx:1.29
      kubectl set resources deployment otter --requests=cpu=2
      kubectl delete deployment raven
      kubectl create deployment raven --image=nginx
      kubectl set env deployment raven QUEUE=orders
      kubectl rollout status deployment
    red: none of the Deployments was deleted
  - type: |
      kubectl delete deployment otter
      kubectl set image deployment heron nginx=nginx:1.29
      kubectl rollout status deployment heron
    red:
      - otter has 1 of 1 replicas ready
      - raven has 1 of 1 replicas ready, and has its setting
      - otter requests at least 1 CPU
      - none of the Deployments was deleted
  - type: |
      kubectl delete deployment raven
      kubectl set resources deployment otter --requests=cpu=500m
      kubectl rollout status deployment otter
    red:
      - heron has 1 of 1 replicas ready, and runs nginx:1.29
      - raven has 1 of 1 replicas ready, and has its setting
      - otter requests at least 1 CPU
      - none of the Deployments was deleted
  - type: |
      kubectl delete deployment otter
      kubectl set env deployment raven QUEUE=orders
      kubectl rollout status deployment raven
    red:
      - heron has 1 of 1 replicas ready, and runs nginx:1.29
      - otter has 1 of 1 replicas ready
      - otter requests at least 1 CPU
      - none of the Deployments was deleted
  - type: kubectl delete deployment raven
    red:
      - heron has 1 of 1 replicas ready, and runs nginx:1.29
      - otter has 1 of 1 replicas ready
      - raven has 1 of 1 replicas ready, and has its setting
      - none of the Deployments was deleted
  - type: |
      kubectl scale deployment otter --replicas=0
      kubectl set resources deployment otter --requests=cpu=500m
    red:
      - heron has 1 of 1 replicas ready, and runs nginx:1.29
      - otter has 1 of 1 replicas ready
      - raven has 1 of 1 replicas ready, and has its setting
      - otter requests at least 1 CPU

debrief: >-
  The status tells you where to look: events if the container never started, and the log if it did. The fix goes in the
  pod template, and the Deployment then replaces the broken pod.

can: You can now diagnose Pending, ImagePullBackOff and CrashLoopBackOff from events and logs.
