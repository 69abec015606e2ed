# The format is described in docs/lessons.md.
version: 2

setup:
  - kubectl create secret generic bank --from-literal=pin=4711
  - kubectl create rolebinding ana-edits --clusterrole=edit --user=ana
  - kubectl create deployment shop --image=nginx --replicas=2
  - kubectl create configmap monitor --from-file=list-pods
  - kubectl apply -f monitor.yaml
  - kubectl rollout status deployment monitor

checks:
  - fact: monitor runs as the service account monitor
    sql: |
      SELECT name FROM pods JOIN live USING (namespace, name) JOIN kv USING (id)
      WHERE live.key LIKE '/registry/pods/default/monitor-%' AND status = 'Running'
        AND value ->> '$.spec.serviceAccountName' = 'monitor'
    sees: |
      SELECT iif(count(*), 'no running pod uses that account', 'that service account does not exist')
      FROM serviceaccounts WHERE namespace = 'default' AND name = 'monitor'
    hints:
      - Create the service account first. The API server rejects a pod that names a missing one.
      - In `monitor.yaml`, set `serviceAccountName` next to `containers`, and apply the file.

  - fact: its pod can list pods
    sql: |
      SELECT name FROM live JOIN kv USING (id), json_each(kv.value, '$.subjects') AS subject
      WHERE resource IN ('rolebindings', 'clusterrolebindings') AND name NOT LIKE 'system:%'
        AND subject.value LIKE '%serviceaccount%'
      -- Not regraded:
      AND EXISTS ( -- or the student would see the script's JSON
        SELECT * FROM rbac_permissions AS p, all_containers AS c WHERE c.key = '/registry/deployments/default/monitor'
          AND subject IN ('system:serviceaccount:default:' || coalesce(service_account, 'default'),
            'system:serviceaccounts', 'system:serviceaccounts:default', 'system:authenticated')
          AND verb IN ('list', '*') AND p.resource IN ('pods', '*') AND p.namespace IN ('default', '*'))
    run: kubectl exec deployment/monitor -- sh /app/list-pods
    sees: |
      SELECT 'its account, ' || coalesce(service_account, 'default') || ', needs the verb list on pods'
      FROM all_containers WHERE key = '/registry/deployments/default/monitor'
    hints:
      - A permission takes two objects. Which one says what is allowed, and which says for whom?
      - See `kubectl create role --help`, and `--serviceaccount` in `kubectl create rolebinding --help`.

  # excess covers grants to the account and its groups, except the built-in ones. get and watch add nothing to list.
  - fact: the service account is granted nothing but reading pods in default
    sql: |
      WITH bound(namespace, kind, role) AS (
        SELECT live.namespace, kv.value ->> '$.roleRef.kind', kv.value ->> '$.roleRef.name'
        FROM live JOIN kv USING (id), json_each(kv.value, '$.subjects') AS subject
        WHERE resource IN ('rolebindings', 'clusterrolebindings') AND live.name NOT LIKE 'system:%'
          AND (subject.value ->> 'kind' = 'ServiceAccount' AND subject.value ->> 'name' = 'monitor'
            OR subject.value ->> 'name' IN ('system:serviceaccount:default:monitor', 'system:authenticated',
              'system:serviceaccounts', 'system:serviceaccounts:default'))
      ), excess(namespace, verb, resource) AS (
        SELECT bound.namespace, verb.value, target.value
        FROM bound JOIN live ON live.name = role AND live.resource = lower(kind) || 's'
          AND live.namespace IN ('', bound.namespace)
        JOIN kv USING (id), json_each(kv.value, '$.rules') AS rule,
          json_each(rule.value, '$.verbs') AS verb, json_each(rule.value, '$.resources') AS target
        WHERE NOT (bound.namespace = 'default' AND target.value = 'pods' AND verb.value IN ('get', 'list', 'watch'))
      )
      SELECT 1 WHERE NOT EXISTS (SELECT * FROM excess)
    sees: |
      SELECT 'it can ' || verb || ' ' || resource || ' in ' || replace(namespace, '*', 'all namespaces')
      FROM rbac_permissions
      WHERE subject IN ('system:serviceaccount:default:monitor', 'system:authenticated', 'system:serviceaccounts',
          'system:serviceaccounts:default') AND binding NOT LIKE 'system:%'
        AND NOT (namespace = 'default' AND resource = 'pods' AND verb IN ('get', 'list', 'watch'))
    hints:
      - Run `kubectl auth can-i --list --as=system:serviceaccount:default:monitor`. What doesn't it need?
      - A ClusterRoleBinding applies in every namespace, and `view` covers far more than pods. Delete the excess.

  - fact: the container is non-root, cannot escalate privileges and is read-only
    sql: |
      SELECT name FROM live JOIN kv USING (id) WHERE live.key LIKE '/registry/pods/default/monitor-%'
        AND value ->> '$.spec.containers[0].securityContext.readOnlyRootFilesystem'
        AND NOT value ->> '$.spec.containers[0].securityContext.allowPrivilegeEscalation'
    run: kubectl exec deployment/monitor -- id
    output: uid=[1-9]
    sees: |
      SELECT CASE WHEN coalesce(run_as_user, 0) = 0 THEN 'it has no user other than root'
        WHEN allow_privilege_escalation THEN 'it can escalate privileges'
        WHEN NOT read_only_root_filesystem THEN 'its root filesystem is writable' END
      FROM all_containers WHERE key = '/registry/deployments/default/monitor'
    hints:
      - The `securityContext` belongs in the container, next to `image`. This lesson showed two of the three fields.
      - "`kubectl explain pod.spec.containers.securityContext` lists the third."

solve:
  - |
    kubectl create serviceaccount monitor
    kubectl create role read-pods --verb=list --resource=pods
    kubectl create rolebinding monitor --role=read-pods --serviceaccount=default:monitor
    edit monitor.yaml '      containers:' '      serviceAccountName: monitor
          containers:'
    edit monitor.yaml '        volumeMounts:' '        securityContext:
              runAsUser: 1000
              allowPrivilegeEscalation: false
              readOnlyRootFilesystem: true
            volumeMounts:'
    kubectl apply -f monitor.yaml
    kubectl rollout status deployment monitor
  # A RoleBinding limits a ClusterRole to one namespace.
  - |
    kubectl create serviceaccount monitor
    kubectl create clusterrole read-pods --verb=get,list,watch --resource=pods
    kubectl create rolebinding monitor --clusterrole=read-pods --serviceaccount=default:monitor
    edit monitor.yaml '      containers:' '      serviceAccountName: monitor
          containers:'
    edit monitor.yaml '        volumeMounts:' '        securityContext:
              runAsUser: 1000
              allowPrivilegeEscalation: false
              readOnlyRootFilesystem: true
            volumeMounts:'
    kubectl apply -f monitor.yaml
    kubectl rollout status deployment monitor

wrong:
  # The start of the exercise.
  - red:
      - monitor runs as the service account monitor
      - its pod can list pods
      - the container is non-root, cannot escalate privileges and is read-only
  # Grants access to every pod that uses the default account.
  - type: |
      kubectl create role read-pods --verb=list --resource=pods
      kubectl create rolebinding monitor --role=read-pods --serviceaccount=default:default
      edit monitor.yaml '        volumeMounts:' '        securityContext:
                runAsUser: 1000
                allowPrivilegeEscalation: false
                readOnlyRootFilesystem: true
              volumeMounts:'
      kubectl apply -f monitor.yaml
      kubectl rollout status deployment monitor
    red: monitor runs as the service account monitor
  - type: |
      kubectl create serviceaccount monitor
      kubectl create clusterrole read-pods --verb=get,list,watch --resource=pods
      kubectl create clusterrolebinding monitor --clusterrole=read-pods --serviceaccount=default:monitor
      edit monitor.yaml '      containers:' '      serviceAccountName: monitor
            containers:'
      edit monitor.yaml '        volumeMounts:' '        securityContext:
                runAsUser: 1000
                allowPrivilegeEscalation: false
                readOnlyRootFilesystem: true
              volumeMounts:'
      kubectl apply -f monitor.yaml
      kubectl rollout status deployment monitor
    red: the service account is granted nothing but reading pods in default
  - type: |
      kubectl create serviceaccount monitor
      kubectl create role read-pods --verb=get --resource=pods
      kubectl create rolebinding monitor --role=read-pods --serviceaccount=default:monitor
      edit monitor.yaml '      containers:' '      serviceAccountName: monitor
            containers:'
      edit monitor.yaml '        volumeMounts:' '        securityContext:
                runAsUser: 1000
                allowPrivilegeEscalation: false
                readOnlyRootFilesystem: true
              volumeMounts:'
      kubectl apply -f monitor.yaml
      kubectl rollout status deployment monitor
    red: its pod can list pods
  - type: |
      kubectl create serviceaccount monitor
      kubectl create role read-pods --verb=list --resource=pods
      kubectl create rolebinding monitor --role=read-pods --serviceaccount=default:monitor
      edit monitor.yaml '      containers:' '      serviceAccountName: monitor
            containers:'
      kubectl apply -f monitor.yaml
      kubectl rollout status deployment monitor
    red: the container is non-root, cannot escalate privileges and is read-only
  - type: |
      kubectl create serviceaccount monitor
      kubectl create role secrets --verb=get --resource=secrets
      kubectl create rolebinding monitor --role=secrets --serviceaccount=default:monitor
      kubectl set serviceaccount deployment monitor monitor
      kubectl rollout status deployment monitor
    red:
      - its pod can list pods
      - the service account is granted nothing but reading pods in default
      - the container is non-root, cannot escalate privileges and is read-only
  - type: kubectl create rolebinding all --clusterrole=view --group=system:serviceaccounts
    red:
      - monitor runs as the service account monitor
      - the service account is granted nothing but reading pods in default
      - the container is non-root, cannot escalate privileges and is read-only
  - type: |
      kubectl create rolebinding monitor --clusterrole=view --serviceaccount=default:monitor
      kubectl patch deployment monitor -p 'spec: {template: {spec: {containers: [{name: monitor, securityContext: {
        runAsUser: 1000, allowPrivilegeEscalation: false, readOnlyRootFilesystem: true}}]}}}'
      kubectl rollout status deployment monitor
    red:
      - monitor runs as the service account monitor
      - its pod can list pods
      - the service account is granted nothing but reading pods in default

debrief: >-
  A workload needs two limits: RBAC for what it may ask of the API, and a security context for what it may do in its
  container. An intruder in `monitor` could now read pods, and little else.

can: You can now give a workload its own identity, minimal permissions and a restricted container.
