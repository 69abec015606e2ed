# The format is described in docs/lessons.md.
version: 2
podSimulation: full
names:
  heron: [heron, otter, raven, ibex]

setup:
  - kubectl create namespace monitoring
  - kubectl run db --image=hashicorp/http-echo -l app=db --port=80 --expose -- -listen=:80 '-text=customer records'
  - kubectl run web --image=nginx -l app=web,role=backend --port=80 --expose
  - kubectl run heron --image=nginx -l app=heron,role=backend --port=80 --expose
  - kubectl run guest --image=busybox -l app=scraper -- sleep infinity
  - kubectl run scraper -n monitoring --image=busybox -l app=scraper -- sleep infinity
  - kubectl run intern -n monitoring --image=busybox -l app=intern -- sleep infinity
  - kubectl apply -f heron.yaml

# The checks use kuberow trace, because a blocked request would have to time out.
checks:
  - fact: the pods have their original labels
    sql: |
      SELECT 1 FROM (
        SELECT count(*) AS total, sum(CASE label
          WHEN 'app' THEN value = iif(name = 'guest', 'scraper', name)
          WHEN 'role' THEN value = 'backend' AND name IN ('web', 'heron') END) AS original
        FROM labels WHERE resource = 'pods' AND label NOT LIKE 'topology.kubernetes.io/%'
          AND name IN ('db', 'web', 'heron', 'guest', 'scraper', 'intern'))
      WHERE total = 8 AND original = 8
    sees: |
      SELECT 'a pod was relabeled or deleted'
    hints:
      - If you relabel or delete one pod, what stops the next pod with the same label?
      - Run `kuberow lesson back`, and change only policies.

  - fact: heron can connect to db by name
    run: kuberow trace pod/heron db:80
    sees: SELECT 'kuberow trace pod/heron db:80 fails'
    hints:
      - Which server must `heron` contact before it can connect to a name?
      - >
        DNS queries are egress too. Allow port 53, for UDP and TCP, to the namespace `kube-system`.
        See `kubectl explain networkpolicy.spec.egress`.

  - fact: an egress policy stops heron from connecting to web
    run: kuberow trace pod/heron pod/web:80
    fails: true
    output: egress policy +FAIL
    sees: SELECT 'no egress policy blocks the connection'
    hints:
      - Which egress rule allows the connection in `kuberow trace pod/heron web:80`?
      - Keep `Egress` in `policyTypes`. A rule with neither `to` nor `ports` allows everything.

  - fact: scraper can connect to heron
    run: kuberow trace -n monitoring pod/scraper heron.default:80
    sees: SELECT 'kuberow trace -n monitoring pod/scraper heron.default:80 fails'
    hints:
      - In which namespace does a `podSelector` look if it stands alone?
      - To match a pod in another namespace, the same entry of `from` needs a `namespaceSelector` too.

  - fact: an ingress policy stops intern from connecting to heron
    run: kuberow trace -n monitoring pod/intern heron.default:80
    fails: true
    output: ingress policy +FAIL
    sees: SELECT 'no ingress policy blocks the connection'
    hints:
      - How many sources does `kubectl describe networkpolicy heron` list? How many did the author intend?
      - Each dash under `from` starts an alternative. Two selectors in the same entry must both match.

  - fact: an ingress policy stops guest from connecting to heron
    run: kuberow trace pod/guest heron:80
    fails: true
    output: ingress policy +FAIL
    sees: SELECT 'no ingress policy blocks the connection'
    hints:
      - The pods `guest` and `scraper` have the same label. What tells them apart?
      - Require both the namespace and the pod's label in a single entry of `from`.

solution: >
  Replace the dash before the second selector with a space, so that both must match. Then allow DNS.

solve:
  - |
    edit heron.yaml '- podSelector: {matchLabels: {app: scraper}}' '  podSelector: {matchLabels: {app: scraper}}'
    edit heron.yaml '  egress:' '  egress:
        - to:
            - namespaceSelector:
                matchLabels: {kubernetes.io/metadata.name: kube-system}
          ports:
            - {protocol: UDP, port: 53}
            - {protocol: TCP, port: 53}'
    kubectl apply -f heron.yaml
  # Policies add up, so DNS can have one of its own.
  - |
    edit heron.yaml '- podSelector: {matchLabels: {app: scraper}}' '  podSelector: {matchLabels: {app: scraper}}'
    write dns.yaml '{apiVersion: networking.k8s.io/v1, kind: NetworkPolicy, metadata: {name: dns}, spec: {
      podSelector: {matchLabels: {app: heron}}, policyTypes: [Egress], egress: [{ports: [{protocol: UDP, port: 53}]}]}}'
    kubectl apply -f heron.yaml -f dns.yaml

wrong:
  # The start of the exercise.
  - red:
      - heron can connect to db by name
      - an ingress policy stops intern from connecting to heron
      - an ingress policy stops guest from connecting to heron
  - type: |
      edit heron.yaml '- podSelector: {matchLabels: {app: scraper}}' '  podSelector: {matchLabels: {app: scraper}}'
      edit heron.yaml '[Ingress, Egress]' '[Ingress]'
      kubectl apply -f heron.yaml
    red: an egress policy stops heron from connecting to web
  - type: |
      edit heron.yaml '- podSelector: {matchLabels: {app: scraper}}' ''
      edit heron.yaml '  egress:' '  egress:
          - ports: [{protocol: UDP, port: 53}]'
      kubectl apply -f heron.yaml
    red: an ingress policy stops intern from connecting to heron
  # This answer and the next five each get only one check right.
  - type: |
      kubectl patch networkpolicy heron -p 'spec: {egress: [{to: [{podSelector: {matchLabels: {app: web}}}]}],
        ingress: [{from: [{podSelector: {}}, {namespaceSelector: {}, podSelector: {matchLabels: {app: intern}}}]}]}'
    red:
      - heron can connect to db by name
      - an egress policy stops heron from connecting to web
      - scraper can connect to heron
      - an ingress policy stops intern from connecting to heron
      - an ingress policy stops guest from connecting to heron
  - type: |
      kubectl label pod db extra=label
      kubectl patch networkpolicy heron -p 'spec: {egress: [{}],
        ingress: [{from: [{podSelector: {}}, {namespaceSelector: {}, podSelector: {matchLabels: {app: intern}}}]}]}'
    red:
      - the pods have their original labels
      - an egress policy stops heron from connecting to web
      - scraper can connect to heron
      - an ingress policy stops intern from connecting to heron
      - an ingress policy stops guest from connecting to heron
  - type: |
      kubectl label pod db extra=label
      kubectl patch networkpolicy heron -p 'spec: {egress: [],
        ingress: [{from: [{podSelector: {}}, {namespaceSelector: {}, podSelector: {matchLabels: {app: intern}}}]}]}'
    red:
      - the pods have their original labels
      - heron can connect to db by name
      - scraper can connect to heron
      - an ingress policy stops intern from connecting to heron
      - an ingress policy stops guest from connecting to heron
  - type: |
      kubectl label pod db app=other --overwrite
      kubectl delete networkpolicy heron
    red:
      - the pods have their original labels
      - heron can connect to db by name
      - an egress policy stops heron from connecting to web
      - an ingress policy stops intern from connecting to heron
      - an ingress policy stops guest from connecting to heron
  - type: |
      kubectl label pod db app=other --overwrite
      kubectl patch networkpolicy heron -p 'spec: {egress: [{}], ingress: [{from: [{podSelector: {}}]}]}'
    red:
      - the pods have their original labels
      - heron can connect to db by name
      - an egress policy stops heron from connecting to web
      - scraper can connect to heron
      - an ingress policy stops guest from connecting to heron
  - type: |
      kubectl label pod db app=other --overwrite
      kubectl patch networkpolicy heron -p 'spec: {egress: [{}],
        ingress: [{from: [{namespaceSelector: {}, podSelector: {matchLabels: {app: intern}}}]}]}'
    red:
      - the pods have their original labels
      - heron can connect to db by name
      - an egress policy stops heron from connecting to web
      - scraper can connect to heron
      - an ingress policy stops intern from connecting to heron

debrief: >
  An egress policy blocks DNS too, unless you allow it. And each dash under `from` starts an alternative, so one extra
  dash turns "this namespace and this label" into "this namespace or this label".

can: You can allow only the connections that a pod needs, and find the policy that blocks one.
