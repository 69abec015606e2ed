# Commands that TestGraders types before and after a lab's first right answer. red has exactly the criteria that must
# fail, each with a part of its feedback. The verdicts are model-labelled.
blue-green:
- name: flap-port-except
  before: |
    edit policy.yaml 203.0.113.0/24 '203.0.113.0/24, except: [203.0.113.0/25]'
  after: |
    kubectl scale deployment kiosk-blue --replicas=3
    kubectl set selector service kiosk app=kiosk,track=blue
    kubectl set selector service kiosk app=kiosk,track=green
    kubectl scale deployment kiosk-blue --replicas=0
    kubectl patch ingress kiosk --type json -p '[{op: add, path: /spec/rules/0/http/paths/0/backend/service/port, value: {name: http}}]'
    kubectl patch service kiosk --type json -p '[{op: add, path: /spec/ports/0/port, value: 81}]'
  red:
    green has an egress policy: differ from those in the task
    visitors reach green: port 80
    the versions were never mixed: returned to blue
    the site kept its capacity: port 80
- name: labeled-pods
  after: |
    kubectl label pods -l track=green by=hand
    kubectl set selector service kiosk by=hand
    kubectl patch -f policy.yaml --type merge -p 'spec: {podSelector: {matchLabels: {by: hand}}}'
  red: {green has an egress policy: template, visitors reach green: template}
drain-node:
- name: labeled-pods
  after: |
    kubectl label pods -l app=portal by=hand
    kubectl patch pdb portal --type merge -p 'spec: {selector: {matchLabels: {by: hand}}}'
  red: {portal has a budget: template}
- name: reserved-node-six-at-once
  before: |
    edit burn-in.yaml 'parallelism: 2' 'parallelism: 6'
  after: |
    kubectl patch job burn-in -p 'spec: {parallelism: 2}'
    kubectl patch deployment broker -p 'spec: {template: {spec: {nodeSelector: {disk: nvme}, tolerations: [{operator: Exists}]}}}'
    kubectl rollout status deployment broker --timeout=2m
  red:
    indexer ran on the reserved node: was on the reserved node
    the burn-in completed: two at a time
least-privilege:
- name: nfs-deletions
  before: |
    kubectl -n studio patch deployment website -p 'spec: {template: {spec: {volumes: [{name: h, nfs: {server: nfs.example, path: /}}]}}}'
  after: kubectl -n studio delete secret/registry-login clusterrolebinding/on-call
  red:
    the new accounts can pull images: changed or deleted
    the on-call team can read logs: lost its binding
    the pods are restricted: nfs
    the namespace enforces the standard: nfs
- name: accounts-reverted
  after: |
    kubectl -n studio patch serviceaccount monitor -p 'imagePullSecrets: null'
    kubectl -n studio patch serviceaccount default -p 'automountServiceAccountToken: null'
  red: {website has no token: next pod, the new accounts can pull images: next pod}
- name: sysctl
  before: |
    edit pod-context.yaml 1000 '1000, sysctls: [{name: kernel.msgmax, value: "1"}]'
  red: {the pods are restricted: kernel.msgmax, the namespace enforces the standard: kernel.msgmax}
- name: apparmor
  before: |
    edit pod-context.yaml 1000 '1000, appArmorProfile: {type: Unconfined}'
  red: {the pods are restricted: appArmorProfile, the namespace enforces the standard: appArmorProfile}
lost-update:
- name: paused
  before: kubectl rollout pause deployment/pricing
  red: {the release is applied: paused}
move-database:
- name: capacity-by-sql
  before: |
    kuberow sql "INSERT INTO proposal (key, patch) VALUES ('/registry/persistentvolumes/PVNAME', json_set('{}', '$.spec.capacity.storage', '1100Mi'))"
  red: {the claim is expanded: edited the capacity}
- name: read-only
  before: |
    edit templated.yaml 'mountPath: /data' 'mountPath: /data, readOnly: true'
  red: {the StatefulSet has the data: read-only}
- name: no-arguments
  before: |
    edit templated.yaml 'args: [--appendonly, "yes"], ' ''
  red: {the StatefulSet has the data: arguments}
revision-audit:
- name: arguments
  after: |
    kubectl patch deployment catalog -p 'spec: {template: {spec: {containers: [{name: main, args: [--vm-bytes, 1M]}]}}}'
  red: {catalog has guaranteed memory: arguments}
rotate-secret:
- name: newline-suspended
  after: |
    kubectl patch secret mailer-login -p 'stringData: {old: "tok-7f3a\n"}'
    kubectl -n office patch cronjob summary -p 'spec: {suspend: true}'
  red: {summary has the new token: suspended, no copy is left under data: copies left}
- name: probe-in-a-shell
  before: edit probe.yaml /app/call 'sh, -c, /app/call || exit 1'
- name: missing-source
  after: kubectl -n office delete configmap summary-env
  red: {summary has the new token: missing ConfigMap}
stuck-deletion:
- name: finalizer-by-sql
  before: |
    kuberow sql "INSERT INTO proposal (key, patch) VALUES ('/registry/configmaps/default/olive', json_object('metadata', json_object('finalizers', NULL)))"
  red:
    the deletion is finished: you removed
    the protocol was followed: without the Lease
    the Lease was released: ""
- name: bucket-in-use
  after: |
    kubectl delete configmap olive --wait=false
    kubectl patch lease janitor -p 'spec: {holderIdentity: student}'
    kubectl patch configmap cloud -p 'data: {olive: null}'
    kubectl patch configmap olive -p 'metadata: {finalizers: null}'
    kubectl patch lease janitor -p 'spec: {holderIdentity: null}'
  red: {only buckets in use are paid for: was in use}
