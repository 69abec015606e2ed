# Typos in the first right answer of each lab, for TestFairScores. replace changes the answer's text, and the commands
# in before and after surround it. Where a pod reads the value, after corrects the source, but too late for that pod.
# red has exactly the criteria that must fail. The verdicts are model-labelled.
blue-green:
  before: |
    edit green/kustomization.yaml THEME=forest THEME=froest
    edit policy.yaml 443 433
  after: |
    kuberow sql "INSERT INTO proposal (key, patch) SELECT key, json_set('{}', '$.data.THEME', 'forest') FROM all_objects WHERE json ->> '$.data.THEME' = 'froest'"
    kubectl wait configmap -l track=green --for 'jsonpath={.data.THEME}=forest' --timeout=2m
  red: [green has generated settings, green has an egress policy]
cka:
  before: edit report.yaml 443 433
  replace: {--value=5001: --value=501, --target-port=8080: --target-port=8008}
  after: |
    kubectl delete priorityclass payments
    kubectl create priorityclass payments --value=5001 --preemption-policy=Never
  red: [12a. The priority, 14a. Inside the cluster, 14b. Outside the cluster, 15b. The load balancer]
ckad:
  before: |
    edit cache.yaml 6379 6397
    edit portal-patch.yaml /etc/signing '/etc/signing/current, subPath: current'
    kubectl -n larch patch configmap settings -p 'data: {batch-size: "5O"}'
  replace: {token=k7Qm2xVd: token=k7Qm2xVb, THEME=dark: THEME=drak}
  after: |
    kubectl -n larch patch configmap settings -p 'data: {batch-size: "50"}'
    kubectl -n oak patch secret signing -p 'stringData: {token: k7Qm2xVd}'
    kubectl -n oak delete configmap flags
    kubectl -n oak create configmap flags --from-literal=THEME=dark --from-literal=REGION=north
    kubectl -n oak patch configmap flags -p 'immutable: true'
    kubectl -n oak exec deployment/portal -- grep k7Qm2xVb /etc/signing/current
  red: [8b. indexer runs, 10a. The ConfigMap, 10b. The Secret, 16a. Incoming connections, 16b. Outgoing connections]
detective:
  replace: {also=suppliers: also=supliers}
  red: [the other lost object]
drain-node:
  before: |
    edit collector.yaml 'path: /var/log' 'path: /var/lib'
  red: [collector runs on every node]
least-privilege:
  replace: {registry-login: registry-logni}
  after: |
    kubectl -n studio patch serviceaccount deployer monitor -p 'imagePullSecrets: [{name: registry-login}]'
  red: [the new accounts can pull images]
lost-update:
  replace: {returns-v1: retruns-v1, 'value: 45s': 'value: 54s'}
  red: [the lost changes are merged, the urgent fix is adopted]
move-database:
  replace: {'storage: 3Gi': 'storage: 3G'}
  red: [the claim is expanded]
repair:
  replace: {'"language":"pt"': '"language":"tp"'}
  after: |
    kubectl patch configmap search-settings -p 'data: {language: pt}'
    kubectl patch service window --type merge -p 'spec: {ports: [{port: 88}]}'
    ! kubectl exec client -- wget -qO- -T 2 window
  red: [window routes to its own pods, search runs with LANGUAGE=pt]
revision-audit:
  replace: {384Mi: 348Mi}
  red: [sessions was resized in place]
rollout:
  replace: {'tickets:summer': 'tickets:sumer'}
  red:
    - the new image receives traffic
    - all three nodes run the new image
    - two pods were always ready
    - every pod shut down gracefully
    - other settings are unchanged
rotate-secret:
  replace:
    'password: tok-c91e': 'password: tok-c19e'
    'TOKEN: tok-c91e': 'TOKEN: tok-c19e'
    kubectl exec: '! kubectl exec'
  after: |
    kubectl patch secret mailer-login -p 'stringData: {password: tok-c91e}'
    kubectl -n office patch secret overrides -p 'stringData: {TOKEN: tok-c91e}'
  red:
    - mailer has the new token
    - invoices has the new token
    - no client was locked out
    - every Deployment stayed available
    - no copy is left under data
split:
  replace: {berth=7: berth=77}
  red: [every passenger has a berth, committed bookings are unchanged]
stuck-deletion:
  replace: {'ivory: null': 'ivroy: null'}
  red: [only buckets in use are paid for]
