# The format is described in docs/writing-lessons.md.
version: 2
names:
  # An exercise's commands cannot redirect output to a file.
  CERTIFICATE: |
    SELECT value ->> '$.status.certificate' AS certificate FROM kv
    WHERE key = '/registry/certificatesigningrequests/ana' AND certificate IS NOT NULL ORDER BY id DESC

setup:
  - kubectl create clusterrolebinding operators --clusterrole=cluster-admin --group=operators
  - kubectl apply -f ben.yaml

checks:
  # A controller deletes old requests, so these two checks read the history.
  - fact: the request for only the group auditors has a certificate
    sql: |
      SELECT 1 FROM kv WHERE key = '/registry/certificatesigningrequests/ben-desktop'
        AND value ->> '$.status.certificate' IS NOT NULL
    sees: |
      SELECT 'requests: ' || coalesce(group_concat(name || ' is ' || condition, ', '), 'none')
      FROM certificatesigningrequests
    hints:
      - "`kubectl get csr` lists the requests; if they have expired, apply `ben.yaml`. What would the CA sign?"
      - "`kubectl describe csr` shows the subject of each. Approve the one with a single organization."

  - fact: the other request is denied, and was never approved
    sql: |
      SELECT 1 FROM kv WHERE key = '/registry/certificatesigningrequests/ben-laptop'
      GROUP BY key HAVING max(value LIKE '%"type":"Denied"%') AND NOT max(value LIKE '%"type":"Approved"%')
    sees: |
      SELECT iif(max(value LIKE '%"type":"Approved"%'),
        'its certificate cannot be revoked; kuberow lesson back undoes the approval', 'it has not been denied')
      FROM kv WHERE key = '/registry/certificatesigningrequests/ben-laptop'
    hints:
      - Which groups does it ask for? Look them up in `kubectl get clusterrolebindings -o wide`.
      - "`kubectl certificate deny` records the decision. Deleting the request does not."

  - fact: a binding names the group auditors, which can list the pods in default
    sql: SELECT 1 FROM live JOIN kv USING (id) WHERE resource LIKE '%rolebindings' AND value LIKE '%"auditors"%'
    run: kubectl auth can-i list pods -n default --as=someone --as-group=auditors
    sees: |
      SELECT 'roles of auditors: ' || coalesce(group_concat(role || ' in ' || namespace, ', '), 'none')
      FROM role_subjects WHERE subject = 'auditors'
    hints:
      - A binding for the user `ben` does not cover the next auditor. What else can a RoleBinding name?
      - Bind the ClusterRole `view` as you bound `edit`.

  - fact: auditors cannot read the Secrets in default
    sql: |
      -- Not regraded:
      -- The verbs list and watch return a Secret's data too.
      SELECT 1 WHERE NOT EXISTS (
        SELECT * FROM rbac_permissions
        WHERE subject_kind = 'Group' AND subject IN ('auditors', 'system:authenticated') AND namespace IN ('default', '*')
          AND verb IN ('get', 'list', 'watch', '*') AND api_group IN ('', '*') AND resource IN ('secrets', '*'))
    run: kubectl auth can-i get secrets -n default --as=someone --as-group=auditors
    fails: true
    sees: SELECT 'an auditor may get, list or watch them'
    hints:
      - Which role did you bind? Compare `edit` with `view`.
      - The role of a binding cannot change. Delete the binding, and create it again.

  - fact: auditors cannot list the pods in kube-system
    run: kubectl auth can-i list pods -n kube-system --as=someone --as-group=auditors
    fails: true
    sees: SELECT 'an auditor may list them'
    hints:
      - In which namespaces does a ClusterRoleBinding apply?
      - Delete it, and create a RoleBinding in `default`.

solve:
  - |
    kubectl describe csr ben-desktop ben-laptop
    kubectl certificate approve ben-desktop
    kubectl certificate deny ben-laptop
    kubectl create rolebinding auditors --clusterrole=view --group=auditors
  - |
    kubectl create role list-pods --verb=list --resource=pods
    kubectl create rolebinding auditors --role=list-pods --group=auditors
    kubectl certificate deny ben-laptop
    kubectl delete csr ben-laptop
    kubectl certificate approve ben-desktop

wrong:
  # The start of the exercise.
  - red:
      - the request for only the group auditors has a certificate
      - the other request is denied, and was never approved
      - a binding names the group auditors, which can list the pods in default
  # Deleting an approved request does not take its certificate back.
  - type: |
      kubectl certificate approve ben-desktop ben-laptop
      kubectl delete csr ben-laptop
      kubectl apply -f ben.yaml
      kubectl certificate deny ben-laptop
      kubectl create rolebinding auditors --clusterrole=view --group=auditors
    red: the other request is denied, and was never approved
  - type: |
      kubectl certificate approve ben-desktop
      kubectl certificate deny ben-laptop
      kubectl create rolebinding auditors --clusterrole=view --user=ben
    red: a binding names the group auditors, which can list the pods in default
  - type: |
      kubectl create clusterrolebinding auditors --clusterrole=view --group=auditors
      kubectl certificate approve ben-desktop
      kubectl certificate deny ben-laptop
    red: auditors cannot list the pods in kube-system
  - type: |
      kubectl create role secrets --verb=get --resource=secrets
      kubectl create rolebinding secrets --role=secrets --group=auditors
      kubectl create rolebinding system -n kube-system --clusterrole=view --group=auditors
      kubectl certificate approve ben-desktop
    red:
      - the other request is denied, and was never approved
      - a binding names the group auditors, which can list the pods in default
      - auditors cannot read the Secrets in default
      - auditors cannot list the pods in kube-system
  - type: |
      kubectl create role secrets --verb=list --resource=secrets
      kubectl create rolebinding secrets --role=secrets --group=auditors
      kubectl create rolebinding system -n kube-system --clusterrole=view --group=auditors
      kubectl certificate deny ben-laptop
    red:
      - the request for only the group auditors has a certificate
      - a binding names the group auditors, which can list the pods in default
      - auditors cannot read the Secrets in default
      - auditors cannot list the pods in kube-system
  - type: kubectl create clusterrolebinding auditors --clusterrole=edit --group=auditors
    red:
      - the request for only the group auditors has a certificate
      - the other request is denied, and was never approved
      - auditors cannot read the Secrets in default
      - auditors cannot list the pods in kube-system
  - type: kubectl create rolebinding system -n kube-system --clusterrole=edit --group=auditors
    red:
      - the request for only the group auditors has a certificate
      - the other request is denied, and was never approved
      - a binding names the group auditors, which can list the pods in default
      - auditors cannot list the pods in kube-system
  - type: |
      kubectl create role secrets --verb=watch --resource=secrets
      kubectl create rolebinding secrets --role=secrets --group=auditors
    red:
      - the request for only the group auditors has a certificate
      - the other request is denied, and was never approved
      - a binding names the group auditors, which can list the pods in default
      - auditors cannot read the Secrets in default

debrief: >
  Approving a request grants every group that it names. The one that you denied also asked for `operators`, which is
  bound to `cluster-admin`. You could not have taken that back.

can: You can issue a certificate for a user, add it to a kubeconfig, and grant the user's group access.
