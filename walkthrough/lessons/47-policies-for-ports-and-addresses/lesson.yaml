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
    sees: |
      SELECT 'allowed blocks: ' || coalesce(group_concat(
        printf('%s on %s %s%s', peer ->> '$.ipBlock.cidr', coalesce(protocol, 'every'), coalesce(port, 'port'),
          '-' || nullif(end_port, port)),
        ', '), 'none')
      FROM policy_rules WHERE policy = 'app' AND direction = 'Egress' AND peer -> 'ipBlock' IS NOT NULL
    hints:
      - Each dash directly under `egress` starts a rule, with its own `to` and `ports`.

  - fact: app can connect to db on port 6379
    run: kuberow trace pod/app db:6379
    hints:
      - Where does `kuberow trace pod/app db:6379` fail? Both policies must allow the connection.

  - fact: app may not connect to port 80 of db
    run: kuberow trace pod/app db:80
    fails: true
    output: egress policy +FAIL
    sees: SELECT 'no egress policy blocks the connection'
    hints:
      - Which ports does the rule with the `podSelector` list?

  - fact: guest cannot connect to port 80 of db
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

debrief: >
  Within one rule, the peer and the port must both match. Among rules, any one is enough. So each peer with its own
  ports needs its own rule.

can: You can limit a pod to certain ports, inside and outside the cluster.
