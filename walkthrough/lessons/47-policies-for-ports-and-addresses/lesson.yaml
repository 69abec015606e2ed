# The format is described in docs/writing-lessons.md.
version: 2
podSimulation: full

setup:
  - kubectl apply -f db.yaml
  - kubectl create service clusterip db --tcp=80,6379
  - kubectl run app --image=busybox -- sleep infinity
  - kubectl run guest --image=busybox -- sleep infinity

checks:
  - fact: the block is allowed on TCP port 80 only
    sql: |
      SELECT 1 WHERE (SELECT min(json_array_length(rule.value, '$.ports') IS 1
          AND rule.value ->> '$.ports[0].port' = 80 AND rule.value ->> '$.ports[0].protocol' = 'TCP'
          AND coalesce(rule.value ->> '$.ports[0].endPort', 80) = 80)
        FROM all_objects AS p, json_each(p.json, '$.spec.egress') AS rule, json_each(rule.value, '$.to') AS peer
        WHERE p.name = 'app' AND peer.value ->> '$.ipBlock.cidr' = '203.0.113.0/24')
      -- Not regraded:
      -- A rule without a destination allows the block too.
      AND NOT EXISTS (SELECT * FROM policy_rules
        WHERE policy = 'app' AND direction = 'Egress' AND rule NOT NULL AND peer IS NULL AND port IS NOT 53)
    sees: |
      SELECT 'it allows ' || coalesce(group_concat(
        printf('%s on %s %s%s', coalesce(peer ->> '$.ipBlock.cidr', 'every address'), coalesce(protocol, 'every'),
          coalesce(port, 'port'), '-' || nullif(end_port, port)),
        ', '), 'no block')
      FROM policy_rules WHERE policy = 'app' AND direction = 'Egress' AND rule NOT NULL
        AND (peer -> 'ipBlock' IS NOT NULL OR peer IS NULL AND port IS NOT 53)
    hints:
      - Each dash directly under `egress` starts a rule, with its own `to` and `ports`.

  - fact: app can connect to db on port 6379, and no rule allows a second ipBlock except for DNS
    sql: |
      -- Not regraded:
      SELECT 1 WHERE NOT EXISTS (
        SELECT * FROM policy_rules WHERE peer ->> '$.ipBlock.cidr' <> '203.0.113.0/24' AND port IS NOT 53)
    run: kuberow trace pod/app db:6379
    sees: |
      SELECT 'the policy ' || policy || ' has the block ' || (peer ->> '$.ipBlock.cidr') || '; select pods by label'
      FROM policy_rules WHERE peer ->> '$.ipBlock.cidr' <> '203.0.113.0/24' AND port IS NOT 53
    hints:
      - Where does `kuberow trace pod/app db:6379` fail? Both policies must allow the connection.

  - fact: an egress policy stops app from connecting to port 80 of db
    run: kuberow trace pod/app db:80
    fails: true
    output: egress policy +FAIL
    sees: SELECT 'no egress policy blocks the connection'
    hints:
      - Which ports does the rule with the `podSelector` list?

  - fact: an ingress policy stops guest from connecting to port 80 of db
    run: kuberow trace pod/guest db:80
    fails: true
    output: ingress policy +FAIL
    sees: SELECT 'no ingress policy blocks the connection'
    hints:
      - A rule without `ports` allows all of them. Add that field next to `from`, without a dash.

solve:
  - |
    edit app-policy.yaml '{port: 80}, ' ''
    edit app-policy.yaml '0/24}' '0/24}
          ports: [{port: 80}]
        - to:'
    edit db-policy.yaml '- from:' '- ports: [{port: 6379}]
          from:'
    kubectl apply -f app-policy.yaml -f db-policy.yaml
  - |
    kubectl patch networkpolicy app -p 'spec: {egress: [{ports: [{port: 53, protocol: UDP}]},
      {to: [{podSelector: {}}], ports: [{port: 6379}]},
      {to: [{ipBlock: {cidr: 203.0.113.0/24}}], ports: [{port: 80}]}]}'
    edit db-policy.yaml '{}' '{matchLabels: {run: app}}'
    kubectl apply -f db-policy.yaml

wrong:
  # The start of the exercise.
  - red:
      - the block is allowed on TCP port 80 only
      - an egress policy stops app from connecting to port 80 of db
      - an ingress policy stops guest from connecting to port 80 of db
  - type: |
      edit app-policy.yaml '{port: 80}, ' ''
      edit db-policy.yaml 'from: [{podSelector: {}}]' 'ports: [{port: 6379}]'
      kubectl apply -f app-policy.yaml -f db-policy.yaml
    red: the block is allowed on TCP port 80 only
  - type: |
      kubectl patch networkpolicy app -p 'spec: {egress: [{ports: [{port: 53, protocol: UDP}]},
        {to: [{podSelector: {}}], ports: [{port: 6379}]},
        {to: [{ipBlock: {cidr: 203.0.113.0/24}}], ports: [{port: 80, endPort: 90}]}]}'
      edit db-policy.yaml '{}' '{matchLabels: {run: app}}'
      kubectl apply -f db-policy.yaml
    red: the block is allowed on TCP port 80 only
  # Opens port 6379 of every address.
  - type: |
      kubectl patch networkpolicy app -p 'spec: {egress: [{ports: [{port: 53, protocol: UDP}]},
        {ports: [{port: 6379}]},
        {to: [{ipBlock: {cidr: 203.0.113.0/24}}], ports: [{port: 80}]}]}'
      edit db-policy.yaml '{}' '{matchLabels: {run: app}}'
      kubectl apply -f db-policy.yaml
    red: the block is allowed on TCP port 80 only
  # Selects db by its address.
  - type: |
      kubectl patch networkpolicy app -p 'spec: {egress: [{ports: [{port: 53, protocol: UDP}]},
        {to: [{ipBlock: {cidr: 10.0.0.0/8}}], ports: [{port: 6379}]},
        {to: [{ipBlock: {cidr: 203.0.113.0/24}}], ports: [{port: 80}]}]}'
      edit db-policy.yaml '{}' '{matchLabels: {run: app}}'
      kubectl apply -f db-policy.yaml
    red: app can connect to db on port 6379, and no rule allows a second ipBlock except for DNS
  - type: |
      kubectl patch networkpolicy app -p 'spec: {egress: [{ports: [{port: 53, protocol: UDP}]},
        {to: [{podSelector: {}}, {ipBlock: {cidr: 203.0.113.0/24}}], ports: [{port: 80}]}]}'
    red:
      - app can connect to db on port 6379, and no rule allows a second ipBlock except for DNS
      - an egress policy stops app from connecting to port 80 of db
      - an ingress policy stops guest from connecting to port 80 of db
  - type: |
      kubectl patch networkpolicy app -p 'spec: {egress: [{ports: [{port: 53, protocol: UDP}]}]}'
    red:
      - the block is allowed on TCP port 80 only
      - app can connect to db on port 6379, and no rule allows a second ipBlock except for DNS
      - an ingress policy stops guest from connecting to port 80 of db
  - type: |
      kubectl patch networkpolicy app -p 'spec: {egress: [{ports: [{port: 53, protocol: UDP}]},
        {to: [{podSelector: {}}], ports: [{port: 80}]}]}'
      edit db-policy.yaml '{}' '{matchLabels: {run: app}}'
      kubectl apply -f db-policy.yaml
    red:
      - the block is allowed on TCP port 80 only
      - app can connect to db on port 6379, and no rule allows a second ipBlock except for DNS
      - an egress policy stops app from connecting to port 80 of db

debrief: >
  Within one rule, the peer and the port must both match. Among rules, any one is enough. So each peer with its own
  ports needs its own rule.

can: You can limit a pod to certain ports, inside and outside the cluster.
