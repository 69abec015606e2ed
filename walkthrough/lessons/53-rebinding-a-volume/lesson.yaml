# The format is described in docs/writing-lessons.md.
version: 2
podSimulation: full
names:
  heron: [heron, otter, raven]
  ORIGINAL: SELECT value ->> '$.metadata.name' FROM kv WHERE key LIKE '/registry/persistentvolumes/pvc-%' ORDER BY id

setup:
  - kubectl create namespace shop
  - kubectl apply -f old.yaml -f notes.yaml
  - kubectl wait pod/old --for=condition=Ready
  - kubectl exec old -- sh -c 'echo 42 bicycles >/data/orders'

checks:
  - fact: the pod old and its claim are gone
    sql: SELECT 1 WHERE NOT EXISTS (SELECT 1 FROM live WHERE name = 'old')
    sees: |
      SELECT 'left: ' || coalesce(group_concat(resource || '/' || name, ', '), 'none')
      FROM live WHERE name = 'old'
    hints:
      - What does `kubectl get pv` say will happen to the volume? Change that, and then delete the pod and the claim.

  - fact: heron-0 has the orders on the original volume
    sql: SELECT 1 FROM persistentvolumeclaims WHERE namespace = 'shop' AND volume = 'ORIGINAL' AND status = 'Bound'
    run: kubectl exec -n shop heron-0 -- cat /data/orders
    output: 42 bicycles
    sees: |
      SELECT 'claims in shop: ' || coalesce(group_concat(
        name || ' is ' || status || iif(volume = 'ORIGINAL', ' to', ', without') || ' the original volume',
        ', '), 'none')
      FROM persistentvolumeclaims WHERE namespace = 'shop'
    hints:
      - The StatefulSet will create the claim `data-heron-0`. Reserve the volume for it before you apply the file.
      - Is the volume large enough for that claim? If it got another volume, delete the StatefulSet and its claim.

solve:
  - |
    kubectl patch pv ORIGINAL -p 'spec: {persistentVolumeReclaimPolicy: Retain}'
    kubectl delete pod/old pvc/old
    kubectl patch pv ORIGINAL -p 'spec: {claimRef: {namespace: shop, name: data-heron-0, uid: null}}'
    edit heron.yaml 5Gi 1Gi
    kubectl apply -f heron.yaml
  - |
    kubectl patch pv ORIGINAL -p 'spec: {persistentVolumeReclaimPolicy: Retain}'
    kubectl delete pod/old pvc/old
    kubectl patch pv ORIGINAL -p 'spec: {claimRef: null}'
    edit heron.yaml 5Gi 1Gi
    kubectl apply -f heron.yaml

wrong:
  # The start of the exercise.
  - red:
      - the pod old and its claim are gone
      - heron-0 has the orders on the original volume
  - type: |
      kubectl delete pod/old pvc/old
      edit heron.yaml 5Gi 1Gi
      kubectl apply -f heron.yaml
    red: heron-0 has the orders on the original volume
  # Takes the volume from a claim that still exists.
  - type: |
      kubectl delete pod old
      kubectl patch pv ORIGINAL -p 'spec: {persistentVolumeReclaimPolicy: Retain,
        claimRef: {namespace: shop, name: data-heron-0, uid: null}}'
      edit heron.yaml 5Gi 1Gi
      kubectl apply -f heron.yaml
    red: the pod old and its claim are gone

debrief: >
  The order matters: retain the volume, delete the old claim, reserve the volume, and only then create the new claim.
  A database that starts too early gets an empty volume.

can: You can move a volume to another claim without copying its data.
