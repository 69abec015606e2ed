# The format is described in docs/writing-lessons.md.
version: 2
podSimulation: full
names:
  heron: [heron, otter, raven]

setup:
  - kubectl run quiet --image=hashicorp/http-echo -l tier=api -- -text=hello
  - kubectl run client --image=nginx -l tier=api
  - kubectl create configmap heron --from-literal=PORT=7070
  - kubectl apply -f heron.yaml
  - |
    kubectl patch configmap heron -p "data: {PORT: '8080'}"
  - kuberow clock +1m

checks:
  - fact: an ephemeral container can see the process of heron
    sql: |
      SELECT 1 FROM all_objects AS pod, json_each(pod.json, '$.spec.ephemeralContainers') AS c
      WHERE pod.key = '/registry/pods/default/heron' AND c.value ->> 'targetContainerName' = 'server'
    sees: |
      SELECT 'ephemeral containers: ' || coalesce(group_concat(
        container || ' targets ' || coalesce(json ->> 'targetContainerName', 'no container'),
        ', '), 'none')
      FROM container_specs WHERE key = '/registry/pods/default/heron' AND type = 'ephemeral'
    hints:
      - What is the container's name in `heron.yaml`? Pass it as `--target`.

  - fact: the Service heron responds, and the pod heron was never deleted
    sql: |
      -- Not regraded:
      SELECT 1 WHERE NOT EXISTS (SELECT * FROM kv WHERE key = '/registry/pods/default/heron' AND version = 0)
    run: kubectl exec client -- curl -sS -m 3 heron
    output: found
    sees: |
      SELECT 'the pod that you had to examine was deleted' FROM kv
      WHERE key = '/registry/pods/default/heron' AND version = 0
    hints:
      - What follows `-listen` in the output of `ps`?
      - Change `targetPort` in `heron.yaml`, and apply it. If you deleted the pod, run `kuberow lesson back`.

solve:
  - |
    kubectl debug heron --image=busybox -c look --target=server -- ps
    kubectl logs heron -c look
    kubectl patch service heron -p 'spec: {ports: [{port: 80, targetPort: 7070}]}'
  - |
    kubectl debug heron --image=alpine --target=server -- ps
    edit heron.yaml 8080 7070
    kubectl apply -f heron.yaml

wrong:
  # The start of the exercise.
  - red:
      - an ephemeral container can see the process of heron
      - the Service heron responds, and the pod heron was never deleted
  - type: kubectl debug heron --image=busybox --target=server -- ps
    red: the Service heron responds, and the pod heron was never deleted
  # A new pod reads the new port, which hides the problem instead of finding it.
  - type: |
      kubectl delete pod heron --now
      kubectl apply -f heron.yaml
      kubectl debug heron --image=busybox --target=server -- ps
    red: the Service heron responds, and the pod heron was never deleted
  # Without a target, the container sees only its own processes.
  - type: |
      kubectl debug heron --image=busybox -- ps
      kubectl patch service heron -p 'spec: {ports: [{port: 80, targetPort: 7070}]}'
    red: an ephemeral container can see the process of heron

debrief: >
  Objects say what a container would get if it started now. Only the process shows what it did get: the ConfigMap says
  8080, but `heron` started with 7070.

can: You can examine a running container whose image has no tools.
