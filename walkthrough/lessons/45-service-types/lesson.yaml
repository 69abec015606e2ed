# The format is described in docs/writing-lessons.md.
version: 2
podSimulation: full
names:
  heron: [heron, otter, raven]

setup:
  - kubectl create deployment web --image=nginx --replicas=2 --port=80
  - kubectl run client --image=busybox -- sleep infinity
  - kubectl create namespace shop
  - kubectl run heron -n shop --image=hashicorp/http-echo --port=80 --expose -- -listen=:80 -text=moved

checks:
  - fact: the Service in shop publishes its port 80 on node port 30500
    sql: |
      SELECT 1 FROM services WHERE namespace = 'shop' AND name = 'heron' AND ports LIKE '%80:30500/TCP%'
      -- Not regraded:
      AND ports NOT GLOB '*[0-9]80:30500/TCP*'
    sees: |
      SELECT 'it is ' || coalesce(group_concat(
        'of the type ' || type || ', with the ports ' || ports,
        ', '), 'missing')
      FROM services WHERE namespace = 'shop' AND name = 'heron'
    hints:
      - Set both the Service's `type` and the port's `nodePort`.

  - fact: client reaches it as heron
    run: kubectl exec client -- wget -qO- -T 3 heron
    output: moved
    hints:
      - A selector cannot reach into another namespace. Which type needs no selector?
      - Search domains do not apply to an alias, so its target must end in `.svc.cluster.local`.

solve:
  - |
    kubectl patch -n shop service heron -p 'spec: {type: NodePort, ports: [{port: 80, nodePort: 30500}]}'
    kubectl create service externalname heron --external-name=heron.shop.svc.cluster.local
  - |
    kubectl create service externalname heron --external-name=heron.shop.svc.cluster.local
    kubectl patch -n shop service heron -p 'spec: {type: LoadBalancer, ports: [{port: 80, nodePort: 30500}]}'

wrong:
  # The start of the exercise.
  - red:
      - the Service in shop publishes its port 80 on node port 30500
      - client reaches it as heron
  - type: |
      kubectl patch -n shop service heron -p 'spec: {type: NodePort, ports: [{port: 80, nodePort: 30500}]}'
      kubectl create service externalname heron --external-name=heron.shop
    red: client reaches it as heron
  - type: kubectl create service externalname heron --external-name=heron.shop.svc.cluster.local
    red: the Service in shop publishes its port 80 on node port 30500
  # Changes the Service's own port too.
  - type: |
      kubectl patch -n shop service heron --type=merge -p 'spec: {type: NodePort,
        ports: [{port: 8080, targetPort: 80, nodePort: 30500}]}'
    red:
      - the Service in shop publishes its port 80 on node port 30500
      - client reaches it as heron

debrief: >
  A node port serves clients outside the cluster. Inside, an alias lets you move a Service first, and update its
  clients later.

can: You can choose a Service's type, and keep an old name working.
