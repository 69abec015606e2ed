# The format is described in docs/lessons.md.
version: 2
names:
  heron: [heron, otter, raven, ibex]
  banners: [banners, coupons, holidays, sizes]

setup:
  - kubectl create secret generic db-login --from-literal=PASSWORD=example
  - kubectl create configmap prices --from-literal=CURRENCY=EUR
  - kubectl create configmap colors --from-literal=accent=teal
  - kubectl create configmap taxes --from-literal=rate=19
  - kubectl create configmap banners --from-literal=enabled=true
  - kubectl create configmap heron --from-literal=enabled=true
  - kubectl create serviceaccount reports
  - kubectl create role viewer --verb=get,list '--resource=*'
  - kubectl create rolebinding viewer --role=viewer --serviceaccount=default:reports
  - kubectl create clusterrole inventory --verb=list --resource=nodes,secrets
  - kubectl create clusterrolebinding inventory-heron --clusterrole=inventory --serviceaccount=default:reports
  - kubectl apply -f shop.yaml

checks:
  - fact: the unused ConfigMaps are gone
    sql: |
      SELECT 1 WHERE NOT EXISTS (
        SELECT * FROM all_objects WHERE kind = 'ConfigMap' AND namespace = 'default' AND name IN ('banners', 'heron'))
    sees: |
      SELECT 'unused ConfigMaps left: ' || count(*) FROM configmaps
      WHERE namespace = 'default' AND name IN ('banners', 'heron')
    hints:
      - Which names in `kubectl get configmaps` are never a `target_name` in `object_references`?
      - >
        Run `kuberow sql "SELECT DISTINCT target_name FROM object_references WHERE target_kind = 'ConfigMap'"`,
        and delete the others.

  - fact: the ConfigMaps that workloads use still exist
    sql: |
      SELECT 1 FROM all_objects WHERE kind = 'ConfigMap' AND namespace = 'default'
        AND name IN ('prices', 'colors', 'taxes') GROUP BY kind HAVING count(*) = 3
    sees: |
      SELECT 'a workload needs ' || value FROM json_each('["prices", "colors", "taxes"]')
      WHERE value NOT IN (SELECT name FROM configmaps WHERE namespace = 'default')
    hints:
      - Can a workload need a ConfigMap while it has no pod?
      - Run `kuberow lesson back`, and include the rows whose `kind` is `CronJob`.

  - fact: reports cannot read Secrets
    sql: |
      SELECT 1 WHERE NOT EXISTS (
        SELECT * FROM rbac_permissions
        WHERE subject IN ('system:serviceaccount:default:reports', 'system:serviceaccounts:default',
            'system:serviceaccounts', 'system:authenticated')
          AND verb IN ('get', 'list', 'watch', '*') AND api_group IN ('', '*') AND resource IN ('secrets', '*'))
    sees: |
      SELECT 'these roles still allow it: ' || group_concat(DISTINCT role) FROM rbac_permissions
      WHERE subject IN ('system:serviceaccount:default:reports', 'system:serviceaccounts:default',
          'system:serviceaccounts', 'system:authenticated')
        AND verb IN ('get', 'list', 'watch', '*') AND api_group IN ('', '*') AND resource IN ('secrets', '*')
    hints:
      - The query in the lesson looked only for `get`. Which other verbs return a Secret's contents?
      - >
        Select `binding_kind`, `binding` and `role` from `rbac_permissions` for this subject, with any verb,
        where `resource IN ('secrets', '*')`. There are two bindings.

  - fact: reports can still list pods and nodes
    sql: |
      WITH listed AS (
        SELECT namespace, resource FROM rbac_permissions
        WHERE subject IN ('system:serviceaccount:default:reports', 'system:serviceaccounts:default',
            'system:serviceaccounts', 'system:authenticated')
          AND verb IN ('list', '*') AND api_group IN ('', '*') AND resource_name IS NULL)
      SELECT 1 FROM listed AS pods, listed AS nodes
      WHERE pods.resource IN ('pods', '*') AND pods.namespace IN ('default', '*')
        AND nodes.resource IN ('nodes', '*') AND nodes.namespace = '*'
    sees: |
      SELECT 'its own bindings let it list ' || coalesce(group_concat(
        resource || ' in ' || replace(namespace, '*', 'the cluster'),
        ', '), 'nothing')
      FROM rbac_permissions WHERE subject = 'system:serviceaccount:default:reports' AND verb IN ('list', '*')
    hints:
      - What else did the binding that you removed allow?
      - Keep both bindings, and narrow the `resources` of their roles with `kubectl edit`.

solution: >
  Delete the two ConfigMaps that no row of `object_references` names. Then narrow both roles.

solve:
  - |
    kubectl delete configmap banners heron
    kubectl patch role viewer --type=json -p '[{op: replace, path: /rules/0/resources, value: [pods]}]'
    kubectl patch clusterrole inventory --type=json -p '[{op: replace, path: /rules/0/resources, value: [nodes]}]'
  - |
    kuberow sql "DELETE FROM configmaps WHERE namespace = 'default' AND name NOT IN (SELECT target_name FROM object_references WHERE target_kind = 'ConfigMap')"
    kubectl delete rolebinding/viewer clusterrolebinding/inventory-heron
    kubectl create clusterrole lister --verb=list --resource=pods,nodes
    kubectl create clusterrolebinding lister --clusterrole=lister --serviceaccount=default:reports

wrong:
  # The start of the exercise.
  - red:
      - the unused ConfigMaps are gone
      - reports cannot read Secrets
  # No pod uses taxes, but the CronJob's next one will.
  - type: |
      kubectl delete configmap banners heron taxes
      kubectl patch role viewer --type=json -p '[{op: replace, path: /rules/0/resources, value: [pods]}]'
      kubectl patch clusterrole inventory --type=json -p '[{op: replace, path: /rules/0/resources, value: [nodes]}]'
    red: the ConfigMaps that workloads use still exist
  - type: |
      kubectl delete configmap banners heron
      kubectl patch role viewer --type=json -p '[{op: replace, path: /rules/0/resources, value: [pods]}]'
    red: reports cannot read Secrets
  - type: |
      kubectl delete configmap banners heron
      kubectl delete rolebinding/viewer clusterrolebinding/inventory-heron
    red: reports can still list pods and nodes
  - type: |
      kubectl delete configmap banners heron taxes
      kubectl delete rolebinding viewer
    red:
      - the ConfigMaps that workloads use still exist
      - reports cannot read Secrets
      - reports can still list pods and nodes
  - type: kubectl delete clusterrolebinding inventory-heron
    red:
      - the unused ConfigMaps are gone
      - reports cannot read Secrets
      - reports can still list pods and nodes
  - type: kubectl delete configmap/taxes rolebinding/viewer clusterrolebinding/inventory-heron
    red:
      - the unused ConfigMaps are gone
      - the ConfigMaps that workloads use still exist
      - reports can still list pods and nodes
  - type: kubectl delete configmap banners colors
    red:
      - the unused ConfigMaps are gone
      - the ConfigMaps that workloads use still exist
      - reports cannot read Secrets

debrief: >
  To audit an object, search for what points to it. A ConfigMap doesn't record who uses it, and a service account
  doesn't record what it may do. Both answers came from joining objects by name.

can: You can find out what uses an object, who may read it and which pods can connect to it.
