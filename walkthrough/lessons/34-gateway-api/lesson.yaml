# The format is described in docs/writing-lessons.md.
version: 2
podSimulation: full
names:
  heron: [heron, otter, raven, ibex]

setup:
  - kuberow install gateway-api
  - kubectl create namespace shop
  - kubectl create namespace labs
  - kubectl label namespace default edge=allowed
  - kubectl apply -f apps.yaml -f heron.yaml
  - kubectl run client --image=busybox -- sleep infinity

checks:
  - fact: requests for heron.example reach the Service heron
    run: kubectl exec client -- wget -qO- -T 5 --header Host:heron.example edge-kuberow
    output: (?m)^heron$
    hints:
      - Why is the route not `Accepted`? Which namespaces does the listener in `gateway.yaml` select?
      - Compare its selector with `kubectl get namespaces --show-labels`, and use `kubectl label`.

  - fact: requests with the beta header reach heron-beta in labs
    sql: |
      SELECT 1 FROM live JOIN kv USING (id), json_tree(kv.value, '$.spec.rules') AS field
      WHERE resource = 'httproutes' AND namespace = 'shop' AND field.key = 'namespace' AND field.atom = 'labs'
    run: kubectl exec client -- wget -qO- -T 5 --header Host:heron.example --header X-Beta:on edge-kuberow
    output: heron-beta
    sees: |
      SELECT 'backends: ' || coalesce(group_concat(
        coalesce(b.value ->> 'namespace', namespace) || '/' || (b.value ->> 'name'),
        ', '), 'none')
      FROM all_objects AS o, json_each(o.json, '$.spec.rules') AS rule, json_each(rule.value, '$.backendRefs') AS b
      WHERE resource = 'httproutes' AND namespace = 'shop'
    hints:
      - Why is `ResolvedRefs` false? Whose consent is missing, that of the route's team or of the Service's?
      - A ReferenceGrant belongs in the namespace of the object that it exposes. Correct `grant.yaml`, and apply it.

  # A selector excludes labs if any one of its requirements does not hold for labs.
  - fact: the Gateway does not allow routes from labs
    sql: |
      WITH allowed AS (
        SELECT json_extract(l.value, '$.allowedRoutes.namespaces') AS namespaces
        FROM live JOIN kv USING (id), json_each(kv.value, '$.spec.listeners') AS l WHERE resource = 'gateways'),
      labs AS (SELECT name, value FROM label WHERE key = '/registry/namespaces/labs')
      SELECT 1 WHERE NOT EXISTS (
        SELECT 1 FROM allowed WHERE json_extract(namespaces, '$.from') <> 'Same'
          AND NOT (json_extract(namespaces, '$.from') = 'Selector' AND (
            EXISTS (SELECT 1 FROM json_each(namespaces, '$.selector.matchLabels')
                    WHERE (key, value) NOT IN labs)
            OR EXISTS (SELECT 1 FROM json_each(namespaces, '$.selector.matchExpressions') AS e
                       WHERE (json_extract(e.value, '$.operator') IN ('In', 'Exists')) <> EXISTS (
                         SELECT 1 FROM labs WHERE labs.name = json_extract(e.value, '$.key')
                           AND (json_extract(e.value, '$.operator') LIKE '%Exist%'
                             OR labs.value IN (SELECT v.value FROM json_each(e.value, '$.values') AS v)))))))
    sees: |
      SELECT iif(max(l.value ->> '$.allowedRoutes.namespaces.from' = 'All'), 'a listener allows all namespaces',
        'the selector of a listener matches the labels of labs')
      FROM all_objects AS o, json_each(o.json, '$.spec.listeners') AS l WHERE resource = 'gateways'
    hints:
      - Which namespaces does `allowedRoutes` select now? The namespace `labs` needs a grant, not access to the Gateway.

solution: >
  The listener selects namespaces by label, so `shop` needs that label. The ReferenceGrant belongs in `labs`, beside
  the Service that it exposes.

solve:
  - |
    kubectl label namespace shop edge=allowed
    edit grant.yaml 'name: beta, namespace: shop' 'name: beta, namespace: labs'
    kubectl apply -f grant.yaml
  - |
    edit gateway.yaml 'matchLabels: {edge: allowed}' 'matchExpressions: [{key: kubernetes.io/metadata.name, operator: In, values: [default, shop]}]'
    edit grant.yaml 'name: beta, namespace: shop' 'name: all, namespace: labs'
    edit grant.yaml ', name: heron-beta' ''
    kubectl apply -f gateway.yaml -f grant.yaml
  # A selector can also name the namespace that it excludes.
  - |
    edit gateway.yaml 'matchLabels: {edge: allowed}' 'matchExpressions: [{key: kubernetes.io/metadata.name, operator: NotIn, values: [labs]}]'
    edit grant.yaml 'name: beta, namespace: shop' 'name: beta, namespace: labs'
    kubectl apply -f gateway.yaml -f grant.yaml

wrong:
  # The start of the exercise.
  - red:
      - requests for heron.example reach the Service heron
      - requests with the beta header reach heron-beta in labs
  - type: |
      kubectl label namespace shop edge=allowed
      kubectl apply -f grant.yaml
    red: requests with the beta header reach heron-beta in labs
  - type: |
      edit gateway.yaml 'from: Selector' 'from: All'
      edit grant.yaml 'name: beta, namespace: shop' 'name: beta, namespace: labs'
      kubectl apply -f gateway.yaml -f grant.yaml
    red: the Gateway does not allow routes from labs
  - type: |
      kubectl label namespace shop labs edge=allowed
      edit grant.yaml 'name: beta, namespace: shop' 'name: beta, namespace: labs'
      kubectl apply -f grant.yaml
    red: the Gateway does not allow routes from labs
  # Every namespace has this label.
  - type: |
      edit gateway.yaml 'matchLabels: {edge: allowed}' 'matchExpressions: [{key: kubernetes.io/metadata.name, operator: Exists}]'
      edit grant.yaml 'name: beta, namespace: shop' 'name: beta, namespace: labs'
      kubectl apply -f gateway.yaml -f grant.yaml
    red: the Gateway does not allow routes from labs
  - type: kubectl label namespace shop labs edge=allowed
    red:
      - requests with the beta header reach heron-beta in labs
      - the Gateway does not allow routes from labs
  - type: |
      kubectl delete service heron -n shop
      kubectl label namespace shop labs edge=allowed
      edit grant.yaml 'name: beta, namespace: shop' 'name: beta, namespace: labs'
      kubectl apply -f grant.yaml
    red:
      - requests for heron.example reach the Service heron
      - the Gateway does not allow routes from labs

debrief: >
  A reference across namespaces needs consent from the side that it points to. The Gateway had to allow `shop`, and
  `labs` had to offer its Service. Otherwise, anyone could publish another team's internal Service.

can: You can publish Services through a Gateway, split traffic by weight, and diagnose a route from its status.
