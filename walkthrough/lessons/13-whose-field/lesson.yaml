# The format is described in docs/lessons.md.
version: 2

setup:
  - kubectl apply --server-side --field-manager=ana -f shop.yaml

checks:
  - fact: shop has 5 of 5 replicas ready
    sql: SELECT name FROM deployments WHERE name = 'shop' AND ready = '5/5'
    sees: SELECT 'it has ' || ready FROM deployments WHERE name = 'shop'
    hints:
      - Ana manages `spec.replicas`. Which of the three ways to resolve a conflict transfers ownership?
      - Reduce `five.yaml` to the kind, API version, name and replica count, and apply it under your own name.

  - fact: you manage spec.replicas, and ana does not
    sql: |
      SELECT 'yours' FROM live JOIN kv USING (id), json_each(managed_fields) AS who
      WHERE live.key = '/registry/deployments/default/shop' AND json_extract(who.value, '$.fieldsV1."f:spec"."f:replicas"') IS NOT NULL
      GROUP BY live.key HAVING sum(json_extract(who.value, '$.manager') = 'ana') = 0
    sees: |
      SELECT 'it is managed by ' || group_concat(json_extract(who.value, '$.manager'), ' and ')
      FROM live JOIN kv USING (id), json_each(managed_fields) AS who
      WHERE live.key = '/registry/deployments/default/shop' AND json_extract(who.value, '$.fieldsV1."f:spec"."f:replicas"') IS NOT NULL
    hints:
      - Run the `managed_fields` query for `shop`. Which field manager did you use?
      - Applying Ana's value only shares the field. Run `kuberow lesson back`, and use your own manager name.

  - fact: only ana manages the image
    sql: |
      SELECT 'hers' FROM live JOIN kv USING (id), json_each(managed_fields) AS who
      WHERE live.key = '/registry/deployments/default/shop' AND who.value LIKE '%"f:image"%'
      GROUP BY live.key HAVING min(json_extract(who.value, '$.manager')) = 'ana' AND max(json_extract(who.value, '$.manager')) = 'ana'
    sees: |
      SELECT 'it is managed by ' || group_concat(json_extract(who.value, '$.manager'), ' and ')
      FROM live JOIN kv USING (id), json_each(managed_fields) AS who
      WHERE live.key = '/registry/deployments/default/shop' AND who.value LIKE '%"f:image"%'
    hints:
      - You claim every field in the manifest that you apply. Which ones do you need?
      - Remove the selector and the template from `five.yaml`, and apply it again to release them.

solve:
  - |
    write five.yaml 'apiVersion: apps/v1
    kind: Deployment
    metadata:
      name: shop
    spec:
      replicas: 5
    '
    kubectl apply --server-side --field-manager=me --force-conflicts -f five.yaml
  - kubectl scale deployment shop --replicas=5

wrong:
  # The start of the exercise.
  - red:
      - shop has 5 of 5 replicas ready
      - you manage spec.replicas, and ana does not
  # Also claims the image.
  - type: kubectl apply --server-side --force-conflicts -f five.yaml
    red: only ana manages the image
  - type: kubectl apply --server-side --field-manager=ana -f five.yaml
    red: you manage spec.replicas, and ana does not
  - type: |
      kubectl apply --server-side --field-manager=ana -f five.yaml
      kubectl set image deployment shop web=nginx:1.28
    red:
      - you manage spec.replicas, and ana does not
      - only ana manages the image
  - type: |
      kubectl scale deployment shop --replicas=3
      kubectl set image deployment shop web=nginx:1.28
    red:
      - shop has 5 of 5 replicas ready
      - only ana manages the image

debrief: >-
  Ownership is per field, so send only the fields that you want to own. If Ana applies `shop.yaml` again, she gets a
  conflict instead of silently scaling back to two replicas.

can: You can now share an object between field managers, and resolve an apply conflict.
