# The format is described in docs/writing-lessons.md.
version: 2
podSimulation: full
names:
  heron: [heron, otter, raven]

setup:
  - kubectl create namespace tools
  - kubectl create configmap menu --from-literal=monday=soup
  - kubectl create deployment web --image=nginx
  - kubectl create clusterrole ops --aggregation-rule=part-of=ops
  - kubectl apply -f heron.yaml

checks:
  - fact: heron can scale web
    run: kubectl auth can-i patch deployments/web --subresource=scale --as=system:serviceaccount:tools:heron
    hints:
      - Keep the verb `patch` on `deployments/scale`, in the group `apps`.

  - fact: heron cannot scale other Deployments
    sql: |
      -- Not regraded:
      -- The command tries only one name.
      SELECT 1 WHERE NOT EXISTS (
        SELECT * FROM rbac_permissions
        WHERE subject IN ('system:serviceaccount:tools:heron', 'system:serviceaccounts:tools',
            'system:serviceaccounts', 'system:authenticated')
          AND namespace IN ('default', '*') AND verb IN ('patch', '*') AND api_group IN ('apps', '*')
          AND resource IN ('deployments/scale', '*/scale', '*') AND resource_name IS NOT 'web')
    run: kubectl auth can-i patch deployments/other --subresource=scale --as=system:serviceaccount:tools:heron
    fails: true
    output: ^no
    sees: SELECT 'its permission is not limited to web'
    hints:
      - Which field limits the rule in `reader.yaml` to one object?

  - fact: heron cannot list pods
    run: kubectl auth can-i list pods --as=system:serviceaccount:tools:heron
    fails: true
    output: ^no
    sees: SELECT 'a binding still allows it'
    hints:
      - No binding grants that to the account by name. Which groups is it in?

  - fact: olga can list pods
    run: kubectl auth can-i list pods --as=olga
    hints:
      - Keep the binding `viewers`, and remove only one of its subjects.

solve:
  - |
    edit heron.yaml 'verbs: [patch]' 'verbs: [patch]
        resourceNames: [web]'
    edit heron.yaml '- {kind: Group, name: system:serviceaccounts:tools}' ''
    kubectl apply -f heron.yaml
  - |
    kubectl patch clusterrole scaler --type=json -p '[{op: add, path: /rules/0/resourceNames, value: [web]}]'
    kubectl patch clusterrolebinding viewers --type=json -p '[{op: remove, path: /subjects/1}]'

wrong:
  # The start of the exercise.
  - red:
      - heron cannot scale other Deployments
      - heron cannot list pods
  - type: |
      kubectl patch clusterrole scaler --type=json -p '[{op: add, path: /rules/0/resourceNames, value: [web]}]'
      kubectl delete clusterrolebinding viewers
    red: olga can list pods
  - type: |
      kubectl patch clusterrolebinding viewers --type=json -p '[{op: remove, path: /subjects/0}]'
    red:
      - heron cannot scale other Deployments
      - heron cannot list pods
      - olga can list pods
  - type: |
      kubectl patch clusterrolebinding viewers --type=json -p '[{op: remove, path: /subjects/0}]'
      kubectl delete rolebinding scaler
    red:
      - heron can scale web
      - heron cannot list pods
      - olga can list pods
  # Names the wrong Deployment.
  - type: |
      kubectl patch clusterrole scaler --type=json -p '[{op: add, path: /rules/0/resourceNames, value: [api]}]'
      kubectl delete clusterrolebinding viewers
    red:
      - heron can scale web
      - heron cannot scale other Deployments
      - olga can list pods
  - type: |
      kubectl patch clusterrole scaler --type=json -p '[{op: add, path: /rules/0/resourceNames, value: [other]}]'
    red:
      - heron can scale web
      - heron cannot scale other Deployments
      - heron cannot list pods

debrief: >
  An account also gets whatever its groups are granted. Searching the bindings for `heron` would have missed
  `viewers`, but `kubectl auth can-i` includes groups.

can: You can turn a request into the narrowest rule that allows it, and extend an aggregated role.
