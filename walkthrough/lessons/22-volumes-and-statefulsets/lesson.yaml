# The format is described in docs/lessons.md.
version: 2
podSimulation: full
names:
  heron: [heron, otter, raven, ibex]
  vol1: [vol1, disk1, store1]
  ORIGINAL: SELECT volume FROM volume_file WHERE path = 'orders'

# The orders are written while the claim template has an earlier name.
setup:
  - |
    edit heron.yaml 'name: data' 'name: vol1'
    kubectl apply -f heron.yaml
    kubectl exec heron-0 -- sh -c 'echo order 1042: two loaves >/data/orders'
    kubectl delete statefulset heron
    edit heron.yaml 'name: vol1' 'name: data'
    kubectl apply -f heron.yaml -f db.yaml

checks:
  - fact: heron-0 has the orders in /data/orders
    run: kubectl exec heron-0 -- cat /data/orders
    output: order 1042
    hints:
      - Adapt the lesson's query to find `orders`. Which claim has the file, and which does `heron-0` mount?
      - >
        The claim's name comes from the template, and the mount refers to the same name. You cannot rename the template
        of an existing StatefulSet, but you can delete and recreate the StatefulSet. Do not delete the claims.

  - fact: heron-0 mounts the original volume at /data or /data/orders
    sql: |
      SELECT 1 FROM live JOIN kv USING (id), json_each(kv.value, '$.spec.volumes') AS v, persistentvolumeclaims AS c
      WHERE live.key = '/registry/pods/default/heron-0'
        AND c.name = json_extract(v.value, '$.persistentVolumeClaim.claimName') AND c.volume = 'ORIGINAL' AND EXISTS (
          SELECT 1 FROM json_each(kv.value, '$.spec.containers[0].volumeMounts') AS m
          WHERE m.value ->> 'name' = v.value ->> 'name'
            AND rtrim(m.value ->> 'mountPath', '/') IN ('/data', '/data/orders'))
    sees: |
      SELECT iif(EXISTS (SELECT * FROM persistentvolumes WHERE name = 'ORIGINAL'),
        'it mounts ' || coalesce(group_concat('the claim ' || source || ' at ' || mount_path, ', '), 'no claim'),
        'that volume was deleted; kuberow lesson back restores it')
      FROM pod_volumes JOIN volume_mounts USING (key, volume)
      WHERE key = '/registry/pods/default/heron-0' AND type = 'persistentVolumeClaim'
    hints:
      - Compare `kubectl get pvc` with the claim in `kubectl describe pod heron-0`. Which claim is older?
      - Make the StatefulSet generate the old claim's name again.

  - fact: the StatefulSet manages heron-0
    sql: |
      SELECT 1 FROM owner JOIN live USING (uid)
      WHERE owner.key = '/registry/pods/default/heron-0' AND live.resource = 'statefulsets'
    sees: |
      SELECT 'its owner is ' || coalesce(max(json ->> '$.metadata.ownerReferences[0].kind'), 'missing')
      FROM all_objects WHERE key = '/registry/pods/default/heron-0'
    hints:
      - If `heron-0` were deleted, what would recreate it?
      - Delete the standalone pod, and make the change in `heron.yaml` instead.

solution: >
  The orders are in the claim `vol1-heron-0`. Restore the old name in both the template and the mount, and recreate
  the StatefulSet.

solve:
  - |
    edit heron.yaml 'name: data' 'name: vol1'
    kubectl delete statefulset heron
    kubectl apply -f heron.yaml
  # With one replica, the pod template can name the claim directly.
  - |
    edit heron.yaml '{name: data, mountPath: /data}' '{name: old, mountPath: /data}
          volumes:
            - {name: old, persistentVolumeClaim: {claimName: vol1-heron-0}}'
    kubectl apply -f heron.yaml

wrong:
  # The start of the exercise.
  - red:
      - heron-0 has the orders in /data/orders
      - heron-0 mounts the original volume at /data or /data/orders
  - type: |
      kubectl exec heron-0 -- sh -c 'echo order 1042: two loaves >/data/orders'
    red: heron-0 mounts the original volume at /data or /data/orders
  # The original is mounted, but the application uses a copy.
  - type: |
      edit heron.yaml '{name: data, mountPath: /data}' '{name: data, mountPath: /data}
                  - {name: old, mountPath: /old}
            volumes:
              - {name: old, persistentVolumeClaim: {claimName: vol1-heron-0}}'
      kubectl apply -f heron.yaml
      kubectl exec heron-0 -- cp /old/orders /data/orders
    red: heron-0 mounts the original volume at /data or /data/orders
  - type: |
      kubectl delete statefulset heron
      kubectl run heron-0 --image=nginx --overrides='{"spec":{
        "containers":[{"name":"app","image":"nginx","volumeMounts":[{"name":"old","mountPath":"/data"}]}],
        "volumes":[{"name":"old","persistentVolumeClaim":{"claimName":"vol1-heron-0"}}]}}'
    red: the StatefulSet manages heron-0
  - type: |
      kubectl delete statefulset heron --cascade=orphan
      kubectl exec heron-0 -- sh -c 'echo order 1042: two loaves >/data/orders'
    red:
      - heron-0 mounts the original volume at /data or /data/orders
      - the StatefulSet manages heron-0
  - type: |
      kubectl delete statefulset heron
      kubectl run heron-0 --image=nginx --overrides='{"spec":{
        "containers":[{"name":"app","image":"nginx","volumeMounts":[{"name":"old","mountPath":"/data"}]}],
        "volumes":[{"name":"old","persistentVolumeClaim":{"claimName":"vol1-heron-0"}}]}}'
      kubectl exec heron-0 -- rm /data/orders
    red:
      - heron-0 has the orders in /data/orders
      - the StatefulSet manages heron-0

debrief: >
  A StatefulSet finds its data by the claim's name. Renaming the template gave the pod a new, empty claim, while the
  orders stayed in the old one.

can: You can keep data across pod replacements, and reconnect a pod to its volume.
