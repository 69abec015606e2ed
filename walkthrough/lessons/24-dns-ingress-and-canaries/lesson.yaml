# The format is described in docs/lessons.md.
version: 2
podSimulation: full
names:
  heron: [heron, otter, raven, ibex]

setup:
  - kubectl create namespace shop
  - kubectl apply -f web.yaml -f heron.yaml
  - kubectl run client --image=busybox -- sleep infinity

checks:
  - fact: the Ingress sends every path of heron.example to the Service, which responds
    sql: |
      SELECT 1 FROM live JOIN kv USING (id), json_tree(kv.value, '$.spec') AS backend
      WHERE resource = 'ingresses' AND backend.fullkey LIKE '%.service.name' AND backend.atom = 'heron'
    run: |
      kubectl exec client -- sh -ec 'for path in / /cart /help/returns; do
        wget -qO- -T 5 --header Host:heron.example 10.96.0.9$path; done'
    output: heron
    sees: |
      SELECT coalesce(group_concat(printf('%s%s (%s) goes to %s:%s', host, path, path_type, service, port), ', '),
        'no Ingress has such a rule')
      FROM ingress_rules WHERE host = 'heron.example' OR service = 'heron'
    hints:
      - At which step does `kuberow trace pod/client ingress/heron/cart` fail? Run it again after each fix.
      - >
        404 means that no rule matches; see `kubectl explain ingress.spec.rules.http.paths.pathType`.
        503 means that the rule leads to no pod; compare its port with the Service's.

  # The share is computed from the endpoints, because a sample of requests would vary.
  - fact: one request in five reaches the canary and the rest heron-stable, even after pods are replaced
    sql: |
      WITH ready AS (
        SELECT DISTINCT json_extract(e.value, '$.targetRef.name') AS pod
        FROM label JOIN live USING (key) JOIN kv USING (id), json_each(kv.value, '$.endpoints') AS e
        WHERE label.name = 'kubernetes.io/service-name' AND label.value = 'heron'
          AND json_extract(e.value, '$.conditions.ready'))
      SELECT 1 FROM (
        SELECT count(*) AS total, sum(pod LIKE 'heron-canary-%') AS canary, sum(pod LIKE 'heron-stable-%') AS stable
        FROM ready)
      WHERE total = 5 * canary AND stable = 4 * canary
      -- Not regraded:
      AND 2 <= (SELECT count(*)
        FROM all_objects AS s, (SELECT name, json -> '$.spec.template.metadata.labels' AS labels FROM all_objects
          WHERE key GLOB '/registry/deployments/default/heron-*') AS d
        WHERE s.key = '/registry/services/specs/default/heron'
          AND json_patch(labels, s.json -> '$.spec.selector') = labels)
    sees: |
      SELECT (SELECT printf('%d of %d endpoints are canaries', total(pod LIKE 'heron-canary-%'), count(*))
          FROM service_backends WHERE service = 'heron' AND ready)
        || coalesce('; new pods of ' || group_concat(d.name, ' and ') || ' would not match the selector', '')
      FROM all_objects AS s, (SELECT name, json_extract(json, '$.spec.template.metadata.labels') AS labels
        FROM all_objects WHERE key GLOB '/registry/deployments/default/heron-*') AS d
      WHERE s.key = '/registry/services/specs/default/heron'
        AND json_patch(labels, json_extract(s.json, '$.spec.selector')) IS NOT labels
    hints:
      - Compare the Service's selector with `kubectl get pods --show-labels`. Which pods does it match?
      - Select only the label that both versions share. Then scale so that one pod in five is a canary.

solution: >
  The rule must match a prefix and name the Service's port. The Service must select both tracks, and one canary needs
  four stable pods.

solve:
  - |
    edit heron.yaml 'pathType: Exact' 'pathType: Prefix'
    edit heron.yaml 'number: 8080' 'number: 80'
    edit heron.yaml 'selector: {app: heron, track: stable}' 'selector: {app: heron}'
    edit heron.yaml 'replicas: 2' 'replicas: 4'
    kubectl apply -f heron.yaml
  - |
    kubectl delete ingress heron
    kubectl create ingress public --rule='heron.example/*=heron:80'
    kubectl set selector service heron app=heron
    kubectl scale deployment heron-canary --replicas=2
    kubectl scale deployment heron-stable --replicas=8

wrong:
  # The start of the exercise.
  - red:
      - the Ingress sends every path of heron.example to the Service, which responds
      - one request in five reaches the canary and the rest heron-stable, even after pods are replaced
  - type: |
      edit heron.yaml Exact Prefix
      edit heron.yaml 8080 80
      edit heron.yaml 'replicas: 2' 'replicas: 4'
      kubectl apply -f heron.yaml
    red: one request in five reaches the canary and the rest heron-stable, even after pods are replaced
  - type: |
      edit heron.yaml 'path: /' 'path: /cart'
      edit heron.yaml 8080 80
      edit heron.yaml 'selector: {app: heron, track: stable}' 'selector: {app: heron}'
      edit heron.yaml 'replicas: 2' 'replicas: 4'
      kubectl apply -f heron.yaml
    red: the Ingress sends every path of heron.example to the Service, which responds

debrief: >
  A request arrives only if the Ingress, the Service and the pods' labels all agree. The API server does not check
  that, so follow the route one step at a time.

can: You can reach a Service by name, publish it with an Ingress, and give a new version a share of its traffic.
